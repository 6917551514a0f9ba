// The gate: open or closed, since when, why, what to do, and how long the lease lasts.

import { $, attr, show, text } from './dom.js';
import { bounded, place, shortWallet, span, timeOfDay } from './format.js';
import { REASONS } from './reasons.js';

const WORDS = { open: 'Open', doubt: 'Open, in doubt', grace: 'Open, without the chain', closed: 'Closed', lost: 'No answer' };
const BARS = { open: 'up', doubt: 'up', grace: 'up', closed: 'down', lost: 'unknown' };

const MAX_RECORDS = 8;

let spokenLast = null;

/** What the gate is for the eye: `open`, `doubt` (open, but not renewed), `grace`, `closed`. */
const kindOf = (gate) => (isInGrace(gate) ? 'grace' : gate.open ? (gate.reason ? 'doubt' : 'open') : 'closed');

const isInGrace = (gate) => typeof gate.grace_left_ms === 'number';

/** The findings under which an open node refuses writes. */
const REFUSING = ['no_majority', 'writes_blocked', 'disk_stalled'];

const failsWrites = ({ journal, replication, findings = [] }) =>
  noWrites(journal) !== '' || !replication.majority.available || findings.some(({ code }) => REFUSING.includes(code));

/** Shows the gate of `state`; `lost` where the node does not answer any more. */
export function renderGate(state, lost) {
  const kind = lost ? 'lost' : kindOf(state.gate);
  attr(document.body, 'data-gate', kind === 'grace' || (kind === 'open' && failsWrites(state)) ? 'doubt' : kind);
  text($('gate-word'), WORDS[kind]);
  attr($('gate-bars'), 'href', `#s-bars-${BARS[kind]}`);
  attr($('icon'), 'href', `icon-${lost ? 'unknown' : state.gate.open ? 'open' : 'closed'}.svg`);
  const name = state ? place(state.node.url) : location.host;
  const title = [WORDS[kind], name, 'Nova KMS'].filter(Boolean).join(' · ');
  if (document.title !== title) document.title = title;
  renderReason(lost ? null : state.gate);
  // The keyboard's focus is not left on a button that is gone.
  if (!lost && document.activeElement === $('retry')) $('main').focus({ preventScroll: true });
  show($('retry'), lost);
  speak(kind, state);
}

/** What changes by itself between two answers: ages, and the lease that runs out. */
export function renderGateClock(state, now, lost, next) {
  if (lost) {
    text($('gate-lead'), state
      ? `Last seen ${state.gate.open ? 'open' : 'closed'} at ${timeOfDay(new Date(state.seenAt))}; everything below is from that time.`
      : 'This node has not answered yet.');
    text($('gate-lease'), [lost, next].filter(Boolean).join(' '));
    ring(0);
    return;
  }
  const { gate } = state;
  const since = Date.parse(gate.since);
  const lasted = `since ${timeOfDay(new Date(since))}, for ${span(now - since)}`;
  const left = gate.open ? Math.max(0, gate.lease_left_ms - (now - state.saidAt)) : 0;
  ring(gate.open ? left / gate.lease_ms : 0);
  if (isInGrace(gate)) {
    text($('gate-lead'), 'No member can read the chain. Known apps get keys, signatures and stored values. Writes get 503.');
    text($('gate-lease'), `Grace period: ${span(Math.max(0, gate.grace_left_ms - (now - state.saidAt)))} left. Do not restart nodes.`);
    return;
  }
  text($('gate-lead'), gate.open ? `Serving apps ${lasted}.${noWrites(state.journal)}${noMajority(state.replication)}` : `Apps get 503 ${lasted}.`);
  text($('gate-lease'), gate.open
    ? `Lease: ${(left / 1000).toFixed(1)} s left of ${gate.lease_ms / 1000} s${gate.reason ? '; the latest tick did not renew it' : ''}`
    : gate.reason === 'drained' ? 'It stays closed until an operator resumes it.'
    : 'It opens at the tick that verifies everything.');
}

/** An open node whose disk is full or failed still answers reads. */
function noWrites(journal) {
  return journal.state === 'open' || journal.state === 'off'
    ? ''
    : ` It takes no writes: ${bounded(journal.problem) || 'its journal is not open'}.`;
}

/** Says that too few members respond, and which records of the registry are to blame. */
function noMajority({ majority, unreachable_members: silent, membership }) {
  if (majority.available) return '';
  if (majority.reachable >= majority.needed) {
    const awaited = membership.awaited.map(shortWallet).join(', ') || 'members of the former membership';
    return ` No majority is reachable: a membership change waits for ${awaited}.`;
  }
  const records = silent.slice(0, MAX_RECORDS).map(({ wallet, instance_id: id }) =>
    (id === null ? shortWallet(wallet) : `instance ${id} (${shortWallet(wallet)})`));
  if (silent.length > MAX_RECORDS) records.push(`${silent.length - MAX_RECORDS} more`);
  // Members that respond may not count either, for example after the loss of their data.
  const removalHelps = 2 * majority.reachable > majority.members - silent.length;
  const advice = silent.length === 0 ? '' : ` ${removalHelps ? 'Start, or remove from the registry' : 'Start'}: ${records.join(', ')}.`;
  return ` No majority is reachable: ${majority.reachable} of ${majority.members} members take part, and ${majority.needed} are needed.${advice}`;
}

function ring(share) {
  attr($('lease-ring'), 'stroke-dasharray', `${(100 * Math.min(1, share)).toFixed(1)} 100`);
}

function renderReason(gate) {
  const code = gate?.reason ?? null;
  show($('reason'), code !== null);
  if (code === null) return;
  const known = REASONS[code];
  const means = isInGrace(gate)
    ? 'the gate closes when the grace period ends, or when the other members no longer confirm the outage'
    : gate.open
    ? 'the latest tick could not verify this node; the gate closes when the lease ends, unless a tick succeeds first'
    : known?.means ?? 'a reason that this page does not know, from another release';
  text($('reason-code'), code);
  text($('reason-means'), sentence(means));
  text($('reason-do'), sentence(known?.todo ?? 'see the documentation of that version'));
  text($('reason-seen'), sentence(bounded(gate.detail) || 'no further details'));
}

const sentence = (words) => words.charAt(0).toUpperCase() + words.slice(1);

/** Tells a screen reader of a change of the gate, and of nothing else. */
function speak(kind, state) {
  const now = kind === 'closed' ? `closed ${state.gate.reason}` : kind === 'doubt' ? 'open' : kind;
  if (now === spokenLast) return;
  spokenLast = now;
  text($('spoken'), kind === 'lost'
    ? 'This node does not answer.'
    : kind === 'grace' ? 'The gate is open without the chain: this node takes no writes.'
    : state.gate.open
      ? 'The gate is open: this node serves.'
      : `The gate is closed: ${REASONS[state.gate.reason]?.means ?? state.gate.reason}.`);
}
