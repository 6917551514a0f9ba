// The gate under the verdict: since when it is open or closed, why, what to do, and its lease.

import { $, attr, make, show, text } from './dom.js';
import { bounded, span, timeOfDay } from './format.js';
import { REASONS, commandFor } from './reasons.js';

/** A URL that a shell takes as one word. Any other is not put into a command. */
const PLAIN_URL = /^https?:\/\/[\w.:/-]+$/;
const WALLET = /^0x[0-9a-f]{40}$/i;

const isInGrace = (gate) => typeof gate.grace_left_ms === 'number';

/** Shows why the gate of `state` is closed or its lease was not renewed; nothing if `state` is null. */
export function renderReason(state) {
  const code = state?.gate.reason ?? null;
  show($('reason'), code !== null);
  if (code === null) return;
  const { gate, node } = state;
  const known = REASONS[code];
  const means = !gate.open ? known?.means ?? 'a reason that this page does not know, from another release'
    : isInGrace(gate) ? 'the gate closes when the grace period ends, or when the other members no longer confirm the outage'
    : 'the latest tick could not verify this node; the gate closes when the lease ends, unless a tick succeeds first';
  text($('reason-code'), code);
  text($('reason-means'), sentence(means));
  const awaitsChain = code === 'drained' && isInGrace(gate);
  text($('reason-do'), sentence(awaitsChain ? 'restore the providers in NODE_URL first, because resuming over HTTP needs the chain'
    : known?.todo ?? 'see the documentation of that version'));
  const url = PLAIN_URL.test(node.url) ? node.url : 'URL';
  const [label, command] = commandFor(code);
  const words = { URL: url, WALLET: WALLET.test(node.tee_wallet) ? node.tee_wallet : 'WALLET' };
  text($('reason-label'), awaitsChain ? 'Once the chain can be read:' : label);
  showCommand(command.replace(/URL|WALLET/g, (name) => words[name]));
  // The verdict has the same detail, but not the progress of a drain.
  const detail = sentence(bounded(gate.detail) ?? '');
  const isShown = [state.verdict.keys.why, state.verdict.caution].some((shown) => shown?.includes(detail));
  show($('reason-seen').parentElement, detail !== '' && !isShown);
  text($('reason-seen'), detail);
}

/** Gives each word a box, so that no line ends inside an option. */
function showCommand(command) {
  if ($('reason-command').textContent === command) return;
  $('reason-command').replaceChildren(...command.split(/( )/).map((part) => (part === ' ' ? part : make('span', {}, part))));
}

/** Shows what changes by itself between two answers: ages, and the lease that runs out. */
export function renderGateClock(state, now) {
  const { gate } = state;
  const since = Date.parse(gate.since);
  const lasted = `${gate.open ? 'Open' : 'Closed'} since ${timeOfDay(new Date(since))}, for ${span(now - since)}.`;
  const left = gate.open ? Math.max(0, gate.lease_left_ms - (now - state.saidAt)) : 0;
  ring(left / gate.lease_ms);
  const rest = isInGrace(gate) ? `Grace period: ${span(gate.grace_left_ms - (now - state.saidAt))} left.`
    : gate.open ? `Lease: ${(left / 1000).toFixed(1)} s left of ${gate.lease_ms / 1000} s${gate.reason ? '; the latest tick did not renew it' : ''}.`
    : '';
  text($('gate-since'), lasted);
  text($('gate-lease'), rest);
}

/** Shows how old the last answer `state` is, and `why` there is no later one. */
export function renderLastSeen(state, why) {
  text($('gate-since'), state
    ? `Last seen at ${timeOfDay(new Date(state.seenAt))}: ${state.verdict.headline}. Everything below is from that time.`
    : 'This node has not answered yet.');
  text($('gate-lease'), why);
  ring(0);
}

function ring(share) {
  attr($('lease-ring'), 'stroke-dasharray', `${(100 * Math.min(1, share)).toFixed(1)} 100`);
}

const sentence = (words) => words.charAt(0).toUpperCase() + words.slice(1);
