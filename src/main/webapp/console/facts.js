// Chain, store, master secret and cluster at a glance, and what this node is.

import { $, attr, make, text } from './dom.js';
import { ago, bytes, count, place, shortWallet, some, span } from './format.js';

const SECRETS = {
  uninitialized: ['None yet', 'made here, or fetched from a peer'],
  generated: ['Generated', 'made by this node’s TEE'],
  seeded: ['Seeded', 'given by the operator'],
  synced: ['Synced', 'fetched from a peer'],
  recovered: ['Reloaded', 'from this node’s key store after a restart, or from custodians’ shares'],
};

const JOURNALS = {
  off: 'off: data is in memory only',
  not_open: 'not open',
  full: 'its disk is full',
  no_segment: 'its disk makes no files',
  failed: 'its disk failed; restart this node',
};

/** What is signed for apps, with the field that counts it. */
const SIGNED = [
  ['messages', 'message'],
  ['transactions', 'transaction'],
  ['typed_data', 'piece of typed data', 'pieces of typed data'],
  ['authorizations', 'authorization'],
  ['digests', 'digest'],
];

/** States of a node that says whether it is open. */
const TELLING = new Set(['open', 'closed', 'faulty']);

const entries = new Map();

/** Shows what only an answer changes. */
export function renderFacts(state) {
  const { chain, data_store: store, master_secret: secret, cluster, node } = state;
  text($('who'), place(node.url) || location.host);
  text($('chain-block'), chain.block === null ? 'Not read yet' : `Block ${count(chain.block)}`);

  text($('store-keys'), some(store.keys, 'value'));
  text($('store-size'), `${bytes(store.bytes)} of ${some(store.namespaces, 'app')}`);
  text($('store-more'), `${some(store.tombstones, 'delete')} remembered; ${percent(store)} of ${bytes(store.max_bytes)} used`
    + (store.set_aside_secrets === 0 ? '' : `, with ${bytes(store.set_aside_bytes)} of former secrets`));

  const [state1, origin] = SECRETS[secret.state] ?? [secret.state, ''];
  text($('secret-state'), state1);
  const giver = cluster.members.findIndex((member) => member.wallet === secret.synced_from_wallet);
  text($('secret-from'), secret.synced_from_wallet
    ? giver > 0 ? `from node ${giver + 1}, ${place(cluster.members[giver].url)}` : `from ${shortWallet(secret.synced_from_wallet)}`
    : origin);
  text($('secret-more'), !node.is_operator ? 'this node is not registered'
    : secret.state === 'uninitialized' ? 'without it the gate stays closed'
    : state.gate.open ? 'its hash is the chain’s' : 'not verified while closed');

  text($('cluster-open'), openLine(state));
  const behind = cluster.members.filter((member) => member.push?.lag > 0).length;
  text($('cluster-step'), cluster.total === 1 ? (chain.block === null ? 'the registry was not read yet' : 'no other member')
    : !cluster.members.some((member) => member.push) ? 'nothing pushed to peers yet'
    : behind === 0 ? 'all have this node’s changes' : `${some(behind, 'peer')} behind this node`);
  text($('cluster-more'), `writes pushed at once, copies compared every ${span(cluster.push_interval_ms)}`);
  renderReplication(state);
  renderAbout(state);
}

/** How many nodes are open, as far as that is known: of one that can't be asked it is not. */
function openLine({ cluster, chain }) {
  if (chain.block === null) return 'Not known yet';
  const open = cluster.members.filter((member) => member.state === 'open').length;
  const told = cluster.members.filter((member) => TELLING.has(member.state)).length;
  return told === cluster.total ? `${open} of ${cluster.total} open` : `${open} open, ${count(cluster.total - told)} not known`;
}

/** How apps depend on the other nodes, and whether all hold the same. */
function renderReplication({ replication: now, cluster }) {
  text($('writes-waiting'), now.waiting_writes === 0 ? 'None waits' : `${count(now.waiting_writes)} waiting`);
  text($('writes-refused'), now.not_replicated_writes === 0 ? 'all were held by enough nodes'
    : `${count(now.not_replicated_writes)} refused: too few nodes`);
  text($('reads-waiting'), now.waiting_reads === 0 ? 'None waits' : `${count(now.waiting_reads)} waiting`);
  text($('reads-undecided'), now.undecided_reads === 0 ? 'all were decided'
    : `${count(now.undecided_reads)} undecided`);
  const caughtUp = cluster.members.filter((member) => member.vouches).length;
  text($('caught-up'), `${count(caughtUp)} of ${count(cluster.total)} caught up`);
  text($('caught-up-awaited'), cluster.members[0].vouches ? 'this node has'
    : now.total_awaited === 0 ? 'this node has not'
    : `this node waits for ${now.total_awaited > 3 ? some(now.total_awaited, 'node') : now.awaited.map((wallet) => nameOf(wallet, cluster)).join(', ')}`);
  text($('copies'), cluster.total === 1 ? 'No other node'
    : now.differing_peers > 0 ? `${some(now.differing_peers, 'node')} ${now.differing_peers === 1 ? 'differs' : 'differ'}`
    : now.uncompared_peers > 0 ? `${count(now.uncompared_peers)} not compared` : 'None differs');
  text($('copies-repaired'), `${some(now.repaired_records, 'record')} repaired here`);
}

function nameOf(wallet, cluster) {
  const at = cluster.members.findIndex((member) => member.wallet === wallet);
  return at < 0 ? shortWallet(wallet) : `node ${at + 1}`;
}

/** How much of its memory the store uses, with what is set aside. */
function percent(store) {
  return `${Math.round((100 * (store.bytes + store.set_aside_bytes)) / store.max_bytes)} %`;
}

/** What changes by itself: the ages of blocks and readings. */
export function renderFactsClock(state, now) {
  const { chain } = state;
  text($('chain-made'), chain.block_time ? `made ${ago(now - Date.parse(chain.block_time))}` : 'no block seen');
  text($('chain-read'), chain.read_at ? `read ${ago(now - Date.parse(chain.read_at))}` : '');
}

function renderAbout(state) {
  const { node, cluster, ticks, gate, data_store: store, journal, replication, signatures } = state;
  put('Address', node.url ?? 'not known yet');
  put('Wallet', node.tee_wallet ?? 'the TEE has not said yet', 'mono');
  put('Version', node.version);
  put('Boot epoch', node.boot_epoch, 'mono');
  put('Runs', node.in_enclave ? 'in an enclave' : 'outside an enclave');
  put('Image', node.attestation.measurement ?? node.attestation.problem ?? 'not proven', 'mono');
  put('Secret goes to', allowed(node.attestation));
  put('Registered', node.is_operator ? 'yes' : 'no');
  put('KMS app', String(cluster.kms_app_id));
  put('NovaAppRegistry', cluster.registry_address, 'mono');
  put('KMSRegistry', cluster.kms_registry_address, 'mono');
  put('Ticks', `every ${span(ticks.interval_ms)}; a lease lasts ${span(gate.lease_ms)}`);
  put('Limit of an app', bytes(store.max_app_bytes));
  put('Conditional writes', `${some(replication.conflicts, 'conflict')}, ${count(replication.undecided_claims)} undecided; `
    + `claims for ${some(replication.claimed_keys, 'key')}`);
  put('Keys written once', replication.unprotected_by.length === 0 ? 'protected, where there are any'
    : `not protected: ${replication.unprotected_by.map((wallet) => nameOf(wallet, cluster)).join(', ')} can’t take part`);
  put('Journal', journal.state === 'open'
    ? `${bytes(journal.bytes)}, ${some(journal.queued_records, 'record')} waiting for the disk, ${journal.last_sync === null ? 'nothing written yet' : `last written ${ago(Date.parse(state.now) - Date.parse(journal.last_sync))}`}`
    : journal.problem ?? JOURNALS[journal.state] ?? journal.state);
  put('Signed for apps', signed(signatures));
  put('App secrets', `${count(state.secrets.set)} set, ${count(state.secrets.deleted)} deleted`);
  put('Batches', `${count(state.batches.requests)}, with ${some(state.batches.operations, 'operation')}`);
  put('Pages of key lists', count(state.batches.list_pages));
}

/** Which images may have the master secret. */
function allowed({ policy, allowed_measurements: images, allowed_signer: signer }) {
  if (policy === 'observe') return 'every registered node; what they prove is only looked at';
  const others = [images.length > 0 ? some(images.length, 'further image') : '',
    signer ? `images signed with ${signer.slice(0, 12)}…` : ''];
  return ['this image', ...others.filter(Boolean)].join(', ');
}

/** How much was signed: the node tells nobody what. */
function signed(counts) {
  const parts = SIGNED.filter(([field]) => counts[field] > 0).map(([field, ...words]) => some(counts[field], ...words));
  return `${parts.join(', ') || 'none'} since the start`;
}

function put(name, value, kind) {
  let entry = entries.get(name);
  if (!entry) {
    entry = make('dd');
    entries.set(name, entry);
    $('about').append(make('div', {}, make('dt', {}, name), entry));
  }
  attr(entry, 'class', kind);
  text(entry, value);
}
