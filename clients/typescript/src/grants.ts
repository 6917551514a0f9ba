// Grants, with which a key pair acts for an app, and the proof of a request under one.
import { createHash } from 'node:crypto';
import { malformed } from './answer.js';
import { readAddress, type Hex } from './ethereum.js';
import { isObject, parseObject, readText, type Json } from './json.js';
import type { Identity, Keys } from './keys.js';
import { checkOptions, milliseconds } from './options.js';
import { ISSUE, type Request } from './request.js';

export const GRANT_FORMAT = 'nova-kms-grant-1';
const TOKEN = /^(\d+)\.[\w=-]+\.0x[0-9a-fA-F]{130}$/;

/** The terms of a new grant. */
export interface GrantTerms {
  /** The holder's `identity.json`, or the `identity` of its `AppKeys`. */
  holder: Identity;
  /** The rights, such as `read:orders/*`. */
  allow: readonly string[];
  /** The grant's lifetime, of at most 366 days. */
  validMs: number;
  /** The app of a holder that is a registered instance. Its removal then also ends the grant. */
  holderAppId?: bigint | number;
}

/** The content of a `grant.json`. It is no secret, because it needs the holder's keys. */
export class Grant {
  /** The name under which it is audited and revoked. */
  readonly name: string;
  /** The app for which the holder acts. */
  readonly appId: bigint;
  readonly holder: Identity;
  readonly allow: readonly string[];
  readonly issuedAtMs: number;
  readonly expiresAtMs: number;
  /** The holder's pin, unless it has another. */
  readonly clusterKey: Hex;
  /** The part that a node checks. */
  readonly token: string;
  /** The SHA-256 of the token, in hex. */
  readonly id: string;
  readonly #json: string;

  /** @param content JSON or its object. Throws a `TypeError` if that is not a grant */
  constructor(content: string | object) {
    this.#json = typeof content === 'string' ? content.trim() : JSON.stringify(content);
    const { format, name, holder, allow, token, ...fields } = parseObject(this.#json) ?? {};
    const [whole, appId] = TOKEN.exec(String(token)) ?? [];
    this.issuedAtMs = 1000 * Number(fields.issued_at);
    this.expiresAtMs = 1000 * Number(fields.expires_at);
    const hasTerms = isObject(holder) && Array.isArray(allow) && this.issuedAtMs < this.expiresAtMs;
    if (format !== GRANT_FORMAT || !whole || !appId || !hasTerms) {
      throw new TypeError(
        `a grant must be JSON of the format ${GRANT_FORMAT}, as 'nova-kms grant issue' prints it`,
      );
    }
    this.name = readText('name', name);
    this.appId = BigInt(appId);
    this.holder = {
      wallet: readAddress('holder.wallet', holder.wallet),
      teePubkey: readText('holder.tee_pubkey', holder.tee_pubkey),
    };
    this.allow = allow.map(String);
    this.clusterKey = readAddress('cluster_key', fields.cluster_key);
    this.token = whole;
    this.id = sha256(whole);
  }

  /** Returns the object of a `grant.json`, so that `JSON.stringify` gives the file's text. */
  toJSON(): Json {
    return parseObject(this.#json) ?? {};
  }
}

/** Returns the request for a new grant. The node checks the name and the rights. */
export function issueRequest(name: string, terms: GrantTerms): Request {
  checkOptions(terms, 'holder', 'allow', 'validMs', 'holderAppId');
  const { holder, allow, validMs, holderAppId } = terms;
  if (!Array.isArray(allow)) throw new TypeError("'allow' must be an array of rights");
  const fields = {
    name: readText('name', name),
    holder: {
      wallet: readText('holder.wallet', holder?.wallet),
      tee_pubkey: readText('holder.teePubkey', holder.teePubkey),
      app_id: holderAppId?.toString(),
    },
    allow: allow.map((right) => readText('allow', right)),
    valid_seconds: Math.floor(milliseconds('validMs', validMs) / 1000),
  };
  return { op: 'grants', method: 'POST', path: ISSUE, fields, echo: 'name' };
}

/** Returns the grant in a node's response, with the issuer's signature in its token. */
export async function signed(keys: Keys, response: Json, signal: AbortSignal): Promise<Json> {
  const { unsigned_token: unsigned, ...fields } = response;
  if (typeof unsigned !== 'string') throw malformed('unsigned_token');
  const signature = await keys.sign(`NovaKMS:Grant:${sha256(unsigned)}`, signal);
  return { ...fields, bound: undefined, token: `${unsigned}.0x${signature.replace(/^0x/, '')}` };
}

/**
 * Returns the text that a caller signs as its proof. A front can remove the grant's header, but no
 * node takes a holder's text for the signer's own.
 */
export function proofText(text: string, grant?: Grant): string {
  return grant ? `NovaKMS:GrantAuth:${grant.id}:${text}` : text;
}

/** Returns whether a sealed response names the caller's grant, if it has one. */
export function namesGrant({ bound }: Json, grant?: Grant): boolean {
  return !grant || (isObject(bound) && bound.grant === grant.id);
}

function sha256(text: string): string {
  return createHash('sha256').update(text).digest('hex');
}
