// A client of Nova KMS in one file, as docs/design/protocol.md describes it. It needs Node.js 26 or newer,
// and two small packages for what Node.js does not have: keccak256, and
// signatures over a hash that is already made
// (npm install @noble/curves@2.5.2 @noble/hashes@2.5.1).
//
//   import { NovaKms } from './client.mjs';
//   const kms = new NovaKms(nodes, app);   // as in devnet.json: "nodes", or one of them, and one of "apps"
//   const key = await kms.derive('wallet/0');
//
// or, against the devnet (NODE_EXTRA_CA_CERTS=target/devnet/ca.pem):
//
//   node client.mjs target/devnet/devnet.json node-1 2 derive wallet/0
//
// In a TEE the two private keys stay with the Capsule API; `sign`, `seal` and `open` ask it then.

import crypto from 'node:crypto';
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { secp256k1 } from '@noble/curves/secp256k1.js';
import { keccak_256 } from '@noble/hashes/sha3.js';

const bytes = (hex) => Buffer.from(hex.replace(/^0x/i, ''), 'hex');

// Wallets: secp256k1 and EIP-191.

const personalHash = (text) => {
  const message = Buffer.from(text, 'utf8');
  return keccak_256(Buffer.concat([Buffer.from(`\x19Ethereum Signed Message:\n${message.length}`), message]));
};

/** The address of an uncompressed public key. */
const address = (point) => '0x' + keccak_256(point.subarray(1)).subarray(12).toHex();

export const walletOf = (privateKey) => address(secp256k1.getPublicKey(bytes(privateKey), false));

/** Signs `text`: 0x, r, s, v 0 or 1. */
export function sign(text, privateKey) {
  const [v, ...rs] = secp256k1.sign(personalHash(text), bytes(privateKey), { prehash: false, format: 'recovered' });
  return '0x' + Uint8Array.of(...rs, v).toHex();
}

/** The wallet that signed `text`. */
export function signer(text, signature) {
  const raw = bytes(signature);
  const v = raw[64] < 27 ? raw[64] : raw[64] - 27;
  const rs = secp256k1.Signature.fromBytes(raw.subarray(0, 64), 'compact');
  if (raw.length !== 65 || v > 1) throw new Error('that is no signature');
  return address(rs.addRecoveryBit(v).recoverPublicKey(personalHash(text)).toBytes(false));
}

// Envelopes: P-384, HKDF-SHA256 and AES-256-GCM.

const publicKey = (spki) => crypto.createPublicKey({ key: bytes(spki), format: 'der', type: 'spki' });
const privateKey = (pkcs8) => crypto.createPrivateKey({ key: bytes(pkcs8), format: 'der', type: 'pkcs8' });
const spkiOf = (key) => crypto.createPublicKey(key).export({ format: 'der', type: 'spki' });

/** The key of one envelope; both sides and both directions get the same. */
export function envelopeKey(own, theirs, nonce) {
  const points = [spkiOf(own), bytes(theirs)].map((spki) => spki.subarray(-97)).sort(Buffer.compare);
  const shared = crypto.diffieHellman({ privateKey: own, publicKey: publicKey(theirs) });
  const salt = Buffer.concat([...points, nonce]);
  return Buffer.from(crypto.hkdfSync('sha256', shared, salt, 'capsule-ecdh-aes256gcm-v1', 32));
}

export function seal(own, theirs, body, nonce = crypto.randomBytes(12)) {
  const cipher = crypto.createCipheriv('aes-256-gcm', envelopeKey(own, theirs, nonce), nonce);
  const sealed = Buffer.concat([cipher.update(JSON.stringify(body), 'utf8'), cipher.final(), cipher.getAuthTag()]);
  return {
    sender_tee_pubkey: spkiOf(own).toString('hex'),
    nonce: nonce.toString('hex'),
    encrypted_data: sealed.toString('hex'),
  };
}

/** The text in `envelope`; throws where `theirs` and `own` are not its two parties. */
export function open(own, theirs, envelope) {
  const [nonce, sealed] = [bytes(envelope.nonce), bytes(envelope.encrypted_data)];
  const cipher = crypto.createDecipheriv('aes-256-gcm', envelopeKey(own, theirs, nonce), nonce, { authTagLength: 16 });
  cipher.setAuthTag(sealed.subarray(-16));
  return Buffer.concat([cipher.update(sealed.subarray(0, -16)), cipher.final()]).toString('utf8');
}

/** Fresh keys of an app's instance outside a TEE; the registry is told the wallet and the teePubkey. */
export function newApp() {
  const walletPrivateKey = '0x' + secp256k1.utils.randomSecretKey().toHex();
  const pair = crypto.generateKeyPairSync('ec', { namedCurve: 'P-384' });
  return {
    wallet: walletOf(walletPrivateKey),
    teePubkey: spkiOf(pair.privateKey).toString('hex'),
    walletPrivateKey,
    teePrivateKeyPkcs8: pair.privateKey.export({ format: 'der', type: 'pkcs8' }).toString('hex'),
  };
}

/** What a node answered where it did not do what was asked. */
export class Refused extends Error {
  constructor(status, { code, message }, retryAfter = null, isSealed = false) {
    super(`${status} ${code}: ${message}`);
    Object.assign(this, { status, code, isSealed, retryAfterMs: 1000 * (Number(retryAfter) || 0) });
  }
}

/** No sealed response says whether a write took effect. It may have, or still may. */
export class OutcomeUnknown extends Error {
  constructor(cause) {
    super(`the outcome of the write is unknown; the likely cause is: ${cause.message}`, { cause });
  }
}

/** Nothing came from a node that can be read. */
class NoAnswer extends Error {}

/** Refusals that may come before a node knows the caller: they mean to try again, or elsewhere. */
const UNSEALED = [403, 429, 500, 502, 503, 504];

/** Whether the next node may answer what this one did not. */
const mayKnowMore = (e) => !(e instanceof Refused) || UNSEALED.includes(e.status);

/** Whether the same node may answer a moment later. */
const mayPass = (e) => e instanceof NoAnswer || (UNSEALED.includes(e.status) && e.status !== 403);

const LONGEST_ANSWER = 32 << 20;
const NONCE_LIFETIME_MS = 20_000;

const sha256 = (text) => crypto.createHash('sha256').update(text, 'utf8').digest('hex');

/** One app's instance that calls the nodes. Requests that run at once are fine. */
export class NovaKms {
  #nodes;
  #wallet;
  #walletKey;
  #teeKey;
  #isAdmitted = false;

  /** How long a call may take, with all that is tried for it. */
  deadlineMs = 30_000;

  /**
   * @param node {url, wallet, teePubkey}, or several of them, which are asked in turn: the wallet and
   *   the key are from the registry, not from the node
   * @param app {walletPrivateKey, teePrivateKeyPkcs8}
   */
  constructor(node, app) {
    this.#nodes = [node].flat().map(({ url, wallet, teePubkey }) => ({ url, wallet, teePubkey }));
    this.#walletKey = app.walletPrivateKey;
    this.#wallet = walletOf(app.walletPrivateKey);
    this.#teeKey = privateKey(app.teePrivateKeyPkcs8);
  }

  async derive(path, context = '', length = 32) {
    const answer = await this.#call('POST', '/kms/derive', { path, context, length });
    return Buffer.from(echoing(answer, 'path', path).key, 'base64');
  }

  /** The Ethereum address of a signing key, whose private half nobody is given. */
  async address(key) {
    const answer = await this.#call('POST', '/kms/public-key', { key, algorithm: 'secp256k1' });
    return echoing(answer, 'key', key).address;
  }

  /**
   * Signs with that key.
   * @param what one of {message}, {message_base64}, {digest}, {typed_data}, {transaction}
   * @returns {signature, digest}, for a transaction also {raw_transaction, transaction_hash}
   */
  async sign(key, what) {
    return echoing(await this.#call('POST', '/kms/sign', { key, ...what }), 'key', key);
  }

  /** @param condition {if_absent: true} or {if_version}: where it does not hold, 409 `conflict` is thrown */
  async put(key, value, ttlMs = 0, condition = {}) {
    const body = { key, value: Buffer.from(value).toString('base64'), ttl_ms: ttlMs, ...once(condition) };
    return echoing(await this.#write('PUT', body), 'key', key).updated_at_ms;
  }

  /** The value, or undefined where there is none. */
  async get(key) {
    return (await this.read(key))?.value;
  }

  /** The same as {value, version}. `consistent` makes the read fresh in any cluster. */
  async read(key, { consistent = false } = {}) {
    const query = `?key=${encodeURIComponent(key)}${consistent ? '&consistent=true' : ''}`;
    const answer = await found(this.#call('GET', '/kms/data' + query));
    if (answer === undefined) return undefined;
    return { value: Buffer.from(echoing(answer, 'key', key).value, 'base64'), version: answer.version };
  }

  /** Whether there was a value to delete. */
  async delete(key, condition = {}) {
    const answer = await found(this.#write('DELETE', { key, ...once(condition) }));
    return answer !== undefined && echoing(answer, 'key', key).deleted === true;
  }

  async keys() {
    return (await this.#call('GET', '/kms/data')).keys;
  }

  /** Throws `Refused` only if nodes sealed a refusal of every attempt, or if none was sent. */
  async #write(method, body) {
    const call = { end: Date.now() + this.deadlineMs, unproven: 0 };
    // A node can't seal its refusal of an unknown app, so a read has to find that out.
    if (!this.#isAdmitted) await this.#call('GET', '/kms/data?prefix=nova-kms%2Fadmission&limit=1');
    try {
      return await this.#call(method, '/kms/data', body, call);
    } catch (e) {
      // By `once`, a node's 404, 409 and 503 also cover the earlier attempts.
      if (call.unproven === 0 || (e.isSealed && [404, 409, 503].includes(e.status))) throw e;
      this.#isAdmitted = false;
      throw new OutcomeUnknown(e);
    }
  }

  /** Asks the nodes in turn, again and again while that may help and there is time. To repeat a write is safe. */
  async #call(method, path, body, call = { end: Date.now() + this.deadlineMs, unproven: 0 }) {
    const { end } = call;
    let told;
    for (let pause = 100; ; pause = Math.min(2 * pause, 1000)) {
      const failures = [];
      for (const node of this.#nodes) {
        // A silent node gets its share of the time that is left, and no more.
        const share = (end - Date.now()) / (this.#nodes.length - failures.length);
        try {
          const signal = AbortSignal.timeout(Math.max(1, Math.ceil(share)));
          return await this.#ask(node, (nonce) => this.#send(node, method, path, body, nonce, signal, call), signal);
        } catch (e) {
          if (!mayKnowMore(e)) throw e;
          failures.push(e);
        }
      }
      const wait = Math.max(pause, ...failures.map((e) => e.retryAfterMs ?? 0));
      // What a node said tells the caller more than that the last one was cut short.
      told = failures.find((e) => e instanceof Refused && mayPass(e)) ?? told;
      if (!failures.some(mayPass) || Date.now() + wait >= end) throw told ?? failures[0];
      await sleep(wait);
    }
  }

  async #ask(node, send, signal) {
    const kept = node.nextNonce;
    node.nextNonce = undefined;
    // The refusal of an expired nonce is not sealed, and would leave a write in doubt.
    if (kept && Date.now() - node.nonceAtMs < NONCE_LIFETIME_MS) {
      try {
        return await send(kept);
      } catch (e) {
        // A nonce has its time, and a node that restarted knows none of those it gave before.
        if (!(e instanceof Refused && e.status === 403 && e.code === 'unauthorized')) throw e;
      }
    }
    const [response, answer] = await this.#fetch(node, '/nonce', { signal });
    if (response.status !== 200) throw new Refused(response.status, answer, response.headers.get('retry-after'));
    return send(answer.nonce);
  }

  /** An answer, and the JSON in it. */
  async #fetch(node, path, options) {
    try {
      const response = await fetch(node.url + path, { ...options, redirect: 'error' });
      return [response, JSON.parse(await text(response))];
    } catch (e) {
      throw new NoAnswer(`${node.url} gave no answer: ${e.cause?.message ?? e.message}`, { cause: e });
    }
  }

  async #send(node, method, path, body, nonce, signal, call) {
    // A front can hand out a nonce twice, so only `r` makes the attempt unique.
    const route = `${path}${path.includes('?') ? '&' : '?'}r=${crypto.randomBytes(16).toString('hex')}`;
    const timestamp = Math.floor(Date.now() / 1000);
    const signature = sign(`NovaKMS:AppAuth:${nonce}:${node.wallet}:${timestamp}`, this.#walletKey);
    // A node accepts the body only with this attempt's URL and headers, and only soon.
    const bound = { method, route, request: sha256(signature) };
    const sealed = body && { ...body, bound: { ...bound, at_ms: Date.now() } };
    const envelope = sealed && JSON.stringify(seal(this.#teeKey, node.teePubkey, sealed));
    // This attempt may reach the node, so every further one is a retry.
    if (body?.once) body.once.retry = true;
    call.unproven++;
    const [response, answer] = await this.#fetch(node, route, {
      method,
      signal,
      headers: {
        accept: 'application/json',
        ...(body && { 'content-type': 'application/json' }),
        'x-app-signature': signature,
        'x-app-nonce': nonce,
        'x-app-timestamp': String(timestamp),
        'x-app-wallet': this.#wallet,
      },
      body: envelope,
    });
    const signed = isSigned(node, response, signature);
    if (signed) Object.assign(node, { nextNonce: response.headers.get('x-kms-next-nonce'), nonceAtMs: Date.now() });
    const asked = { ...bound, status: response.status };
    if (response.status !== 200) {
      const refusal = this.#refusal(node, response, answer, asked);
      if (refusal.isSealed && (response.status < 500 || response.status === 507)) call.unproven--;
      throw refusal;
    }
    if (!signed) throw new Error('the answer is not from this node: it is not signed by its wallet');
    return this.#read(node, answer, asked);
  }

  /** A node seals what it refuses once it knows the caller; anyone can write the plain words. */
  #refusal(node, { status, headers }, answer, asked) {
    const retryAfter = headers.get('retry-after');
    if (answer.sealed) return new Refused(status, this.#read(node, answer.sealed, asked), retryAfter, true);
    if (UNSEALED.includes(status)) return new Refused(status, answer, retryAfter);
    return new Error(`nothing proves that the node answered ${status}`);
  }

  /** What is in `envelope`, if the node sealed it as the answer to just this request. */
  #read(node, envelope, asked) {
    const answer = JSON.parse(open(this.#teeKey, node.teePubkey, envelope));
    for (const [field, value] of Object.entries(asked)) {
      if (answer.bound?.[field] !== value) throw new Error('that is the answer to another request');
    }
    this.#isAdmitted = true;
    return answer;
  }
}

/** The result of `call`, or undefined if a node proved that there is no value. */
const found = (call) =>
  call.catch((e) => {
    if (!(e.isSealed && e.status === 404 && e.code === 'not_found')) throw e;
  });

/** The body of `response`, unless it is longer than any node's answer. */
async function text(response) {
  const pieces = [];
  let length = 0;
  for await (const piece of response.body ?? []) {
    pieces.push(piece);
    if ((length += piece.length) > LONGEST_ANSWER) throw new Error('it is too long');
  }
  return Buffer.concat(pieces).toString('utf8');
}

/** Whether the node's wallet signed this answer to the request with `requestSignature`. */
function isSigned(node, response, requestSignature) {
  const signature = response.headers.get('x-kms-response-signature');
  const message = `NovaKMS:Response:${requestSignature}:${node.wallet}`;
  return signature !== null && signer(message, signature) === node.wallet;
}

/** The fields by which a write takes effect once, however often it is sent. */
function once(condition) {
  const id = crypto.randomUUID();
  return { ...condition, ...(Object.keys(condition).length > 0 && { id }), once: { id, sent_at_ms: Date.now() } };
}

function echoing(answer, field, asked) {
  if (answer[field] !== asked) throw new Error('that is the answer to another request');
  return answer;
}

/** node client.mjs new-app, or devnet.json <node> <app id> derive|address|sign|put|get|delete|keys [argument...] */
async function main([file, nodeName, appId, command, ...args]) {
  if (file === 'new-app') {
    console.log(JSON.stringify(newApp()));
    return;
  }
  const devnet = JSON.parse(readFileSync(file, 'utf8'));
  const node = devnet.nodes.find((n) => n.name === nodeName);
  const app = devnet.apps.find((a) => String(a.appId) === appId);
  const kms = new NovaKms(node, app);
  const commands = {
    derive: async (path, context) => (await kms.derive(path, context)).toString('hex'),
    address: (key) => kms.address(key),
    sign: async (key, message) => (await kms.sign(key, { message })).signature,
    put: (key, value, ttlMs) => kms.put(key, value, Number(ttlMs ?? 0)),
    get: async (key) => (await kms.get(key))?.toString('utf8') ?? '(none)',
    delete: (key) => kms.delete(key),
    keys: async () => JSON.stringify(await kms.keys()),
  };
  console.log(String(await commands[command](...args)));
}

if (import.meta.main) {
  main(process.argv.slice(2)).catch((e) => {
    console.error(e.message);
    process.exitCode = 1;
  });
}
