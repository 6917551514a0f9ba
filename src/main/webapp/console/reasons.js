// Why a gate is closed, and what an operator does about it. docs/reference/errors.md has the same table.

/** By reason code: what it means, and what to do. */
export const REASONS = {
  starting: {
    means: 'no tick has finished yet',
    todo: 'wait a moment; if the reason stays, read the log',
  },
  not_registered: {
    means: 'the registry doesn\'t list this node as ACTIVE and verified, on a version that is not REVOKED',
    todo: 'if this node had another key store, start it with that one (KMS_NODE_DIR or KMS_KEYSTORE_FILE); if the detail names a setting, correct it; an enclave has a new wallet at every start, so remove its former record first; otherwise enroll its version if needed, and register it',
  },
  tee_key_mismatch: {
    means: 'this node\'s wallet is registered, but with a teePubkey that is not this node\'s',
    todo: 'register its current key',
  },
  awaiting_bootstrap: {
    means: 'the chain has no hash of a master secret, and this node may not set one',
    todo: 'wait for another node to set it; if this stays, start the members that the detail names; in a new cluster, start one node with KMS_BOOTSTRAP=generate on an ENROLLED version',
  },
  awaiting_holder: {
    means: 'another node holds a secret, and does not or can\'t set its hash',
    todo: 'the detail names that node: let it set the hash, or name its hash at this node with nova-kms node use-secret; remove it only if nobody needs its secret',
  },
  awaiting_chain: {
    means: 'this node or another one has sent a hash, which isn\'t on the chain yet or still lacks its confirmations',
    todo: 'wait some blocks; if it stays, see whether the chain makes blocks',
  },
  awaiting_secret: {
    means: 'the chain has a hash, and a member that holds a secret has not yet accepted that hash or read this node\'s registration',
    todo: 'wait for that member\'s next ticks; if this stays, look up its reason, and check its provider',
  },
  hash_refused: {
    means: 'the contract refused this node\'s hash, or the wallet can\'t pay for the transaction',
    todo: 'check that the wallet has funds and that its version is ENROLLED; the detail names the error',
  },
  secret_unavailable: {
    means: 'no member supplied the secret with the chain\'s hash, but a member that is unreachable or reports a secret may have it',
    todo: 'the detail says why: bring those members back, or seed one node; if they are gone for good, have the custodians give their shares',
  },
  secret_refused: {
    means: 'other members have the master secret, but they don\'t allow this node\'s image, or this node doesn\'t allow theirs',
    todo: 'start an image that is signed with the certificate of their KMS_PEER_SIGNER, and that has the same signer or names their image in KMS_PEER_PREDECESSORS; or have the custodians give this node their shares while the others serve',
  },
  secret_rolled_back: {
    means: 'the chain shows the hash of an earlier generation of the master secret, or of a cancelled rotation, for example after a reorganization; this node keeps its secret and data',
    todo: 'do not restart it; have the owner reset the hash: see \'A wrong hash on the chain\' in docs/guide/rotate.md',
  },
  secret_needs_consent: {
    means: 'the chain names a master secret unrelated to the one that this node served, or it has no hash while a data directory shows an earlier secret',
    todo: 'do not restart the node; start a member that has the former secret, or see \'An unrelated secret is on the chain\' in docs/guide/recover.md; to give the former secret up, run the command in the detail',
  },
  secret_wrong_origin: {
    means: 'the chain names a master secret that does not match KMS_SECRET_ORIGIN',
    todo: 'correct the setting if it is wrong; otherwise see \'An unrelated secret is on the chain\' in docs/guide/recover.md',
  },
  secret_unreadable: {
    means: 'this node can\'t read a .secrets file beside its keystore, which may hold the master secret or a later generation',
    todo: 'repair or restore the file that the detail names; move it away only if another member has the secret; the node then continues',
  },
  peers_not_allowed: {
    means: 'all other members have private addresses, and KMS_ALLOW_PRIVATE_PEERS is false',
    todo: 'if the network belongs to the cluster, set KMS_ALLOW_PRIVATE_PEERS=true on every node; otherwise register URLs with public addresses',
  },
  secret_lost: {
    means: 'all other members responded, and none has the secret with the chain\'s hash',
    todo: 'start a node that has the secret, or have the custodians give their shares; the detail says how many shares have arrived and how many are needed',
  },
  disk_stalled: {
    means: 'this node needs its disk before it can serve, and an operation on the disk hangs',
    todo: 'repair the volume; the node then continues',
  },
  journal_loading: {
    means: 'this node is reading its journal',
    todo: 'wait; the detail shows the progress',
  },
  journal_unusable: {
    means: 'this node can\'t use the journal in KMS_DATA_DIR: it belongs to another user, lacks permissions, is read-only, is open in another process, is from a later release or is damaged, or its disk is full or failing',
    todo: 'do what the detail says; see \'A journal that can\'t be used\' in docs/guide/recover.md',
  },
  journal_needs_consent: {
    means: 'this node has only a journal from before a rotation, which could be forged, and too few members have caught up to give it the data',
    todo: 'start the other members; if that does not help, see \'A journal from before a rotation\' in docs/guide/rotate.md',
  },
  journal_lost: {
    means: 'this node has lost its journal, has an old copy of it, or started empty, and no member has sent it the data',
    todo: 'mount the volume, start another member, or restore a complete backup; see \'The journal is lost\' in docs/guide/recover.md',
  },
  journal_damaged: {
    means: 'this node\'s journal is damaged, and too few members can replace it',
    todo: 'do what the detail says; see \'A damaged journal\' in docs/guide/recover.md',
  },
  duplicate_node: {
    means: 'another process with this node\'s keys answers at the registered URL',
    todo: 'stop this copy; see \'A copy of a node\' in docs/guide/members.md',
  },
  awaiting_copy: {
    means: 'this node generated the master secret, and no other member has a copy yet',
    todo: 'wait for the other members\' next tick; if this stays, make sure that they can reach this node, and remove a member that responds but will never get the secret from the registry',
  },
  awaiting_snapshot: {
    means: 'this node has the secret, but no member has sent it the data yet',
    todo: 'wait until another member serves; if this stays, start one, or see \'Most nodes are lost\' in docs/guide/recover.md',
  },
  awaiting_locks: {
    means: 'this node may lack a lock on a key, and members that may have it are still starting',
    todo: 'wait; the node opens after five minutes at the latest',
  },
  snapshot_too_large: {
    means: 'the members send their data only in one piece, which is larger than this node or its TEE accepts',
    todo: 'see \'A snapshot is too large\' in docs/guide/recover.md',
  },
  warming_up: {
    means: 'this node is sending requests to itself, so that the first app gets quick responses',
    todo: 'wait; it opens after KMS_WARM_UP_SECONDS at the latest',
  },
  chain_unreachable: {
    means: 'the chain could not be read for a whole lease',
    todo: 'the detail names the cause; check NODE_URL, and the proxy if there is one, from the node\'s machine',
  },
  tee_unreachable: {
    means: 'the TEE did not respond for a whole lease',
    todo: 'check CAPSULE_API_URL; if the runtime keeps refusing connections, replace the enclave once another member holds the master secret',
  },
  clock_skew: {
    means: 'this node\'s clock differs from the chain\'s blocks or from its peers\' clocks by more than MAX_CLOCK_SKEW_MS',
    todo: 'correct the clock (NTP); if the clock is right and the detail names the chain, the provider at NODE_URL lags',
  },
  registry_behind: {
    means: 'another member has read a membership change that this node\'s provider has not shown for a whole lease',
    todo: 'repair or replace the provider at NODE_URL; the node opens once it has read the change',
  },
  lease_expired: {
    means: 'no tick finished for a whole lease',
    todo: 'the machine or a call hangs: read the log, and see last_tick in /status',
  },
  drained: {
    means: 'an operator drained this node, and nothing else keeps it closed, unless it also reports lost data',
    todo: 'set KMS_DRAIN to false if that drained it; otherwise resume it',
  },
  stopping: {
    means: 'the node is shutting down',
    todo: 'nothing',
  },
  internal_error: {
    means: 'the node has a bug',
    todo: 'report it, together with the stack trace in the log',
  },
};

/**
 * By reason code: the command that takes the next step, with the node's URL and WALLET to fill in.
 * None gives up data or a secret, because such a step needs its runbook's warning.
 */
const COMMANDS = {
  not_registered: 'nova-kms registry register --node URL',
  tee_key_mismatch: 'nova-kms registry update --node URL',
  awaiting_bootstrap: 'nova-kms cluster status',
  awaiting_holder: 'nova-kms cluster status',
  awaiting_secret: 'nova-kms cluster status',
  hash_refused: 'nova-kms registry fund WALLET 0.05',
  secret_unavailable: 'nova-kms cluster status',
  secret_rolled_back: 'nova-kms registry reset-hash',
  secret_needs_consent: 'nova-kms rotate status',
  secret_wrong_origin: 'nova-kms rotate status',
  secret_lost: 'nova-kms custodian give custody.json --key custodian.pem --node URL --rpc PROVIDER',
  journal_unusable: 'nova-kms node status --node URL --key operator.json',
  journal_needs_consent: 'nova-kms cluster status',
  journal_lost: 'nova-kms cluster status',
  journal_damaged: 'nova-kms cluster status',
  awaiting_copy: 'nova-kms cluster status',
  awaiting_snapshot: 'nova-kms cluster status',
  drained: 'nova-kms node resume --node URL --key operator.json',
};

/** The other reasons end by themselves, or by a repair of the machine or its settings. */
const CHECK = 'nova-kms cluster status --wait';

/**
 * Returns the one command for a reason, and the words that introduce it.
 *
 * @param {string} code
 * @returns {[string, string]}
 */
export const commandFor = (code) =>
  (Object.hasOwn(COMMANDS, code) ? ['Command:', COMMANDS[code]] : ['Then check:', CHECK]);
