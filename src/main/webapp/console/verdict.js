// What apps get now. The node decides that, and the headline, the tab and screen readers show it.

import { $, attr, icon, make, reicon, show, text } from './dom.js';
import { place } from './format.js';

/** @typedef {{served: boolean, partial: boolean, summary: string, code: ?string, why: ?string}} Outcome */
/** @typedef {{service: string, headline: string, keys: Outcome, reads: Outcome, writes: Outcome, conditional_writes: ?Outcome, payments: ?Outcome, locks: ?Outcome, caution: ?string}} Verdict */

const KINDS = ['keys', 'reads', 'writes', 'conditional_writes', 'payments', 'locks'];

/** The tab's icon and the gate's bars for each extent of service. */
const PICTURES = { full: ['open', 'up'], limited: ['limited', 'half'], none: ['closed', 'down'] };

const chips = new Map();
let spokenLast = null;

// A node that has died can't send the icon that says so. The page therefore keeps a copy.
let unknownIcon = 'icon-unknown.svg';
fetch(unknownIcon)
  .then((response) => (response.ok ? response.blob() : Promise.reject(new Error(response.statusText))))
  .then((picture) => { unknownIcon = URL.createObjectURL(picture); })
  .catch(() => { /* The icon's address remains. */ });

/**
 * Returns why requests fail, each sentence once. A member of release 2.0.0 judges only three kinds.
 *
 * @param {Verdict} verdict
 * @returns {string}
 */
export const causes = (verdict) =>
  [...new Set(KINDS.flatMap((kind) => verdict[kind]?.why?.split(/(?<=\.) /) ?? []))].join(' ');

/**
 * Shows the node's verdict.
 *
 * @param {{verdict: Verdict, node: {url: ?string}}} state the node's latest answer
 */
export function renderVerdict({ verdict, node }) {
  // A node with a caution is not shown in green.
  const service = verdict.service === 'full' && verdict.caution !== null ? 'limited' : verdict.service;
  const [picture, bars] = PICTURES[service];
  headline(verdict.headline, service, `icon-${picture}.svg`, bars, place(node.url));
  const outcomes = KINDS.map((kind) => chip(kind, verdict[kind]));
  show($('outcomes'), true);
  text($('causes'), causes(verdict));
  text($('caution'), verdict.caution);
  // The numbers in a cause change often, which must not interrupt a screen reader.
  const gist = [verdict.headline, ...KINDS.map((kind) => verdict[kind].code), verdict.caution !== null];
  speak(gist.join(), [`${verdict.headline}.`, ...outcomes, causes(verdict), verdict.caution].filter(Boolean).join(' '));
}

/**
 * Withdraws the verdict, because the page no longer knows it.
 *
 * @param {string} word the headline
 * @param {string} sentence the text for screen readers
 * @param {?{node: {url: ?string}}} state the node's last answer
 */
export function withdrawVerdict(word, sentence, state) {
  headline(word, 'unknown', unknownIcon, 'unknown', place(state?.node.url));
  show($('outcomes'), false);
  text($('causes'), '');
  speak(word, sentence);
}

function headline(word, service, picture, bars, host) {
  attr(document.body, 'data-service', service);
  text($('gate-word'), word);
  attr($('gate-bars'), 'href', `#s-bars-${bars}`);
  attr($('icon'), 'href', picture);
  const title = `${word} · ${host || location.host} · Nova KMS`;
  if (document.title !== title) document.title = title;
}

/** Shows whether one kind of request is served, and returns that as a sentence. */
function chip(kind, { served, partial, summary }) {
  if (!chips.has(kind)) {
    chips.set(kind, { mark: icon('s-none'), words: make('span') });
    $('outcomes').append(make('li', {}, chips.get(kind).mark, chips.get(kind).words));
  }
  const { mark, words } = chips.get(kind);
  const look = partial ? 'failed' : served ? 'ok' : 'stopped';
  reicon(mark, `s-${look}`, look);
  text(words, summary);
  return `${summary}.`;
}

function speak(gist, sentences) {
  if (gist === spokenLast) return;
  spokenLast = gist;
  text($('spoken'), sentences);
}
