// The cluster as a table: one row per node, this one first.

import { $, attr, icon, make, reicon, show, text } from './dom.js';
import { ago, bounded, consoleOf, count, place, shortWallet, some, took } from './format.js';
import { causes } from './verdict.js';

/** Symbol and word for each state of a node. */
const STATES = {
  open: ['s-ok', 'Open'],
  limited: ['s-failed', 'Limited'],
  refusing: ['s-stopped', 'Refusing'],
  closed: ['s-stopped', 'Closed'],
  faulty: ['s-failed', 'Faulty'],
  unreachable: ['s-unreachable', 'Unreachable'],
  unusable: ['s-unreachable', 'Unusable record'],
  unknown: ['s-none', 'Unknown'],
};

/** A longer list is cut by the node. */
const MOST_SHOWN = 199;

/** The picture names this many nodes by host. More are numbered, as rows of the table. */
export const MAX_NAMED = 8;

const rows = new Map();

/**
 * Returns how a member is shown. Releases before 2.0.0 report no verdict, but only their gate.
 *
 * @param {{state: string, verdict: ?import('./verdict.js').Verdict}} member
 * @returns {{kind: string, symbol: string, word: string}}
 */
export function standingOf({ state, verdict }) {
  const kind = (state === 'open' && { limited: 'limited', none: 'refusing' }[verdict?.service]) || state;
  const [symbol, word] = STATES[kind] ?? STATES.unknown;
  return { kind, symbol, word: verdict?.headline ?? word };
}

/** Whether a node says that it holds a master secret; null where it does not say. */
export const holdsSecret = (member) =>
  member.secret === null || member.secret === 'unknown' ? null : member.secret !== 'uninitialized';

/**
 * Says whether pushes to a member are overdue. A write that is on its way does not count.
 *
 * @param {{state: string, push: ?{lag: number, overdue: boolean}}} member
 * @returns {?string} null if that is not known
 */
export function progressOf({ state, push }) {
  if (push?.overdue) return `${count(push.lag)} behind`;
  return push && state === 'open' ? 'in step' : null;
}

/**
 * Says whether the member at place `i` sees another at `j`.
 *
 * @returns {?boolean} null if it does not say, or if it is this node and has not asked
 */
export function sightOf(members, i, j) {
  const isUnasked = members[i].self && members[j].state === 'unknown';
  return i === j || isUnasked ? null : members[i].sees?.includes(j) ?? null;
}

/** Shows the members of `state`. */
export function renderCluster(state) {
  const { members, total, total_rejected: rejected } = state.cluster;
  const body = $('members');
  const wanted = new Set(members.map(keyOf));
  for (const [key, row] of rows) {
    if (!wanted.has(key)) {
      row.line.remove();
      rows.delete(key);
    }
  }
  members.forEach((member, i) => {
    let row = rows.get(keyOf(member));
    if (!row) {
      row = layOut();
      rows.set(keyOf(member), row);
    }
    if (body.children[i] !== row.line) body.insertBefore(row.line, body.children[i] ?? null);
    fill(row, member, i, state);
  });
  attr(body.parentElement, 'data-numbered', members.length > MAX_NAMED ? '' : null);
  const shown = members.length - (state.node.is_operator ? 0 : 1);
  text($('cluster-line'), state.chain.block === null ? 'The registry was not read yet' : `${some(total, 'member')}${state.node.is_operator ? '' : ', without this node'}${rejected ? `, and ${some(rejected, 'rejected instance')}` : ''}${isStale(state) ? ', as last read. The present members are unknown' : ''}`);
  show($('cut'), shown < total);
  text($('cut'), members.length > MOST_SHOWN ? `${count(shown)} of ${count(total)} are shown, those in trouble first.`
    : `${some(total - shown, 'more node')} can’t be contacted; the reasons are below.`);
  renderReasons('rejected', state.cluster.rejected, rejected);
  renderReasons('unusable', state.cluster.unusable, state.cluster.total_unusable);
}

/** What changes by itself: how long ago each member was asked, and last accepted changes. */
export function renderClusterClock(state, now) {
  for (const member of state.cluster.members) {
    const row = rows.get(keyOf(member));
    text(row.asked, member.probe ? ago(now - Date.parse(member.probe.checked_at)) : '');
    text(row.pushed, lastPush(member.push, now));
  }
}

/**
 * @param {?{last_success: ?string}} push
 * @param {number} now the node's time in milliseconds
 * @returns {string}
 */
function lastPush(push, now) {
  if (!push) return '';
  return push.last_success ? `last ${ago(now - Date.parse(push.last_success))}` : 'none yet';
}

/** Whether the registry was last read more than a lease ago. */
export const isStale = (state) => state.chain.age_ms > state.gate.lease_ms;

const keyOf = (member) => (member.self ? 'self' : member.wallet);

function layOut() {
  const row = {
    number: make('span', { class: 'number' }),
    link: make('a', { rel: 'noreferrer' }),
    plain: make('span'),
    self: make('span', { class: 'tag' }),
    program: make('span', { class: 'sub' }),
    wallet: make('span', { class: 'mono sub' }),
    mark: icon('s-none'),
    gate: make('span'),
    why: make('span', { class: 'sub' }),
    key: icon('s-keyless'),
    secret: make('span'),
    sees: make('span'),
    lag: make('span'),
    pushed: make('span', { class: 'sub' }),
    trouble: make('td', { role: 'cell', class: 'cause' }),
    block: make('span'),
    took: make('span'),
    asked: make('span', { class: 'sub' }),
  };
  const cell = (label, className, ...children) =>
    make('td', { role: 'cell', 'data-label': label, class: className }, ...children);
  row.line = make('tr', { role: 'row' },
    cell('', 'n', row.number),
    make('th', { role: 'rowheader', scope: 'row' }, row.link, row.plain, ' ', row.self, ' ', row.wallet, ' ', row.program),
    cell('Apps get', 'state apps', row.mark, row.gate, ' ', row.why),
    cell('Secret', 'state short', row.key, row.secret),
    cell('Sees', 'num', row.sees),
    cell('Push', 'num', row.lag, ' ', row.pushed),
    cell('Block', 'num', row.block),
    cell('Round trip', 'num', row.took, ' ', row.asked),
    row.trouble);
  return row;
}

function fill(row, member, i, { cluster: { members }, node, chain }) {
  const { kind, symbol, word } = standingOf(member);
  attr(row.line, 'data-state', kind);
  text(row.number, String(i + 1));
  show(row.number, members.length > MAX_NAMED);
  const target = member.self ? null : consoleOf(member.url);
  const shown = bounded(place(member.url)) || 'address unknown';
  show(row.link, target !== null);
  show(row.plain, target === null);
  attr(row.link, 'href', target ?? '#');
  text(row.link, target === null ? '' : shown);
  text(row.plain, target === null ? shown : '');
  show(row.self, member.self);
  text(row.self, node.is_operator || chain.block === null ? 'this node' : 'this node, not a member');
  const other = !member.self && member.version && member.version !== members[0].version;
  text(row.wallet, shortWallet(member.wallet) + (other ? ` · ${member.version}` : ''));
  attr(row.wallet, 'title', member.wallet);
  text(row.program, member.attestation ? `program: ${bounded(member.attestation)}` : '');
  reicon(row.mark, symbol, kind);
  text(row.gate, word);
  text(row.why, member.reason?.replaceAll('_', ' '));
  const holds = holdsSecret(member);
  reicon(row.key, holds ? 's-key' : 's-keyless', holds ? 'held' : 'none');
  text(row.secret, holds === null ? 'unknown' : holds ? member.secret : 'none');
  const sights = members.map((_, j) => sightOf(members, i, j)).filter((sees) => sees !== null);
  text(row.sees, member.sees && (sights.length > 0 || members.length === 1) ? `${sights.filter(Boolean).length} of ${sights.length}` : '–');
  attr(row.sees.parentElement, 'data-less', sights.includes(false) ? '' : null);
  const push = member.push;
  text(row.lag, progressOf(member) ?? '–');
  attr(row.lag.parentElement, 'data-less', push?.overdue ? '' : null);
  text(row.trouble, troubleOf(member));
  text(row.block, count(member.block));
  text(row.took, took(member.probe?.round_trip_ms));
}

/** Returns a peer's causes in full. This node's causes are under the headline. */
function troubleOf({ self, verdict, probe, push }) {
  const pushes = push?.failure && !probe?.fault && `Pushes to it fail: ${bounded(push.failure_detail)}.`;
  const silence = probe?.fault_detail && `No status: ${bounded(probe.fault_detail)}.`;
  return [verdict && !self && causes(verdict), silence, pushes].filter(Boolean).join(' ');
}

/** The first of `total` instances whose record has to be looked at, each with the reason. */
function renderReasons(id, first, total) {
  show($(id), total > 0);
  const lines = first.map(({ wallet, why }) => `${wallet}: ${bounded(why)}`);
  if (total > first.length) lines.push(`and ${count(total - first.length)} more`);
  const list = $(`${id}-list`);
  while (list.children.length > lines.length) list.lastElementChild.remove();
  lines.forEach((line, i) => {
    if (!list.children[i]) list.append(make('li'));
    text(list.children[i], line);
  });
}
