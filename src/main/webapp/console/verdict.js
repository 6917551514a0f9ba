// What apps get now. The node decides that, and the headline, the tab and screen readers show it.

import { $, attr, icon, make, reicon, show, text } from './dom.js';
import { place } from './format.js';

/** @typedef {{served: boolean, code: ?string, why: ?string}} Outcome */
/** @typedef {{service: string, headline: string, keys: Outcome, reads: Outcome, writes: Outcome, conditional_writes: ?Outcome, payments: ?Outcome, locks: ?Outcome, caution: ?string}} Verdict */

const KINDS = {
  keys: 'Keys',
  reads: 'Reads',
  writes: 'Writes',
  conditional_writes: 'Conditional writes',
  payments: 'Payments',
  locks: 'Locks',
};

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
 * Returns why requests fail, each cause once. A member of release 2.0.0 judges only three kinds.
 *
 * @param {Verdict} verdict
 * @returns {string}
 */
export const causes = (verdict) =>
  [...new Set(Object.keys(KINDS).map((kind) => verdict[kind]?.why).filter(Boolean))].join(' ');

/**
 * Shows the node's verdict.
 *
 * @param {{verdict: Verdict, node: {url: ?string}}} state the node's latest answer
 */
export function renderVerdict({ verdict, node }) {
  const [picture, bars] = PICTURES[verdict.service];
  headline(verdict.headline, verdict.service, `icon-${picture}.svg`, bars, place(node.url));
  const outcomes = Object.entries(KINDS).map(([kind, name]) => chip(kind, name, verdict[kind].served));
  show($('outcomes'), true);
  text($('causes'), causes(verdict));
  text($('caution'), verdict.caution);
  // The numbers in a cause change often, which must not interrupt a screen reader.
  const gist = [verdict.headline, ...Object.keys(KINDS).map((kind) => verdict[kind].code), verdict.caution !== null];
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
function chip(kind, name, isServed) {
  if (!chips.has(kind)) {
    chips.set(kind, { mark: icon('s-none'), words: make('span') });
    $('outcomes').append(make('li', {}, chips.get(kind).mark, chips.get(kind).words));
  }
  const { mark, words } = chips.get(kind);
  const outcome = `${name} ${isServed ? 'work' : 'fail'}`;
  reicon(mark, isServed ? 's-ok' : 's-stopped', isServed ? 'ok' : 'stopped');
  text(words, outcome);
  return `${outcome}.`;
}

function speak(gist, sentences) {
  if (gist === spokenLast) return;
  spokenLast = gist;
  text($('spoken'), sentences);
}
