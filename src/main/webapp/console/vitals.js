// What an operator asks first: requests, the last backup, the certificate and the wallet.

import { $, attr, show, text } from './dom.js';
import { ago, count, hostOf, some, span } from './format.js';

const DAY = 24 * 60 * 60 * 1000;
const WEI_PER_ETHER = 1e18;
const HIDDEN = 'an enclave shows this only to addresses that may read its metrics';

/**
 * Shows the first row of cards, and marks a development node.
 *
 * @param {{now: string, node: object, cluster: object, vitals: object, findings?: {code: string}[]}} state the node's latest answer
 */
export function renderVitals({ now, node, cluster, vitals, findings = [] }) {
  show($('development'), vitals.development);
  card('requests', requests(vitals.requests));
  card('backup', backup(vitals.backup, Date.parse(now), node, cluster));
  card('certificate', {
    ...certificate(vitals.certificate, Date.parse(now)),
    isUrgent: findings.some(({ code }) => code.startsWith('certificate_')),
  });
  card('wallet', wallet(vitals.balance_wei));
}

/** @typedef {{value: string, note: string, isUrgent?: boolean}} Card */

/**
 * @param {string} name
 * @param {Card} content
 */
function card(name, { value, note, isUrgent }) {
  text($(`${name}-value`), value);
  text($(`${name}-note`), note);
  attr($(`${name}-value`).parentElement, 'data-urgent', isUrgent ? '' : null);
}

/** @returns {Card} */
function requests(recent) {
  if (recent === null) return { value: 'Not shown', note: HIDDEN };
  return {
    value: some(recent.answered, 'request'),
    note: `${count(recent.failed)} failed, ${count(recent.refused)} refused in the last ${span(recent.window_ms)}`,
    isUrgent: recent.failed > 0,
  };
}

/** @returns {Card} */
function backup(last, now, node, { members }) {
  if (last === null) return { value: 'Not shown', note: HIDDEN };
  const others = node.in_enclave ? '; enclaves do not report theirs to each other' : '';
  if (last.completed_at === null) {
    return { value: 'Not known', note: `none here since the start${others || ', and no member has reported one yet'}` };
  }
  const maker = members.find(({ wallet: address }) => address === last.member) ?? { wallet: last.member };
  return {
    value: ago(now - Date.parse(last.completed_at)),
    note: `made at ${last.member ? hostOf(maker, members) : 'this node'}${others}`,
  };
}

/** @returns {Card} */
function certificate({ expires_at: expiry, problem }, now) {
  if (expiry === null) return { value: 'Not known', note: 'this node sees no TLS certificate; a front may hold it' };
  const left = Date.parse(expiry) - now;
  const value = problem === 'certificate_not_yet_valid' ? 'Not valid yet'
    : left <= 0 ? 'Expired'
    : `${left < 2 * DAY ? span(left) : some(Math.floor(left / DAY), 'day')} left`;
  return { value, note: `valid until ${expiry.slice(0, 10)}` };
}

/** @returns {Card} */
function wallet(wei) {
  if (wei === null) return { value: 'Not known', note: 'the chain has not reported the balance' };
  const ether = (Number(wei) / WEI_PER_ETHER).toLocaleString('en', { maximumSignificantDigits: 4 });
  return { value: `${ether} ETH`, note: 'needed only to publish the master secret’s hash' };
}
