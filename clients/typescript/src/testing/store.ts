import { Conflict, Expired, Refused } from '../errors.js';
import { byUtf8, type Json } from '../json.js';

const CREATE_ONLY = 'wallet/eth/app/';
const MAX_VALUE_BYTES = 784_632;
const MAX_ID_LENGTH = 64;
const ID_MS = 600_000;

/** A put, or a delete if it has no `value`. */
export type WriteFields = {
  key: string;
  value?: string;
  ttl_ms?: number;
  if_absent?: boolean;
  if_version?: string;
  id?: string;
};
export type PageFields = { prefix: string; limit: number; after?: string };
type Stored = {
  value: string;
  version: string;
  updated_at_ms: number;
  replicas: 1;
  expiresAtMs: number;
};

/** One app's values, with conditions, expiry, write ids and a node's default limits. */
export class Store {
  readonly #records = new Map<string, Stored>();
  readonly #lastWriteMs = new Map<string, number>();
  readonly #done = new Map<string, { request: string; response: Json | undefined; atMs: number }>();
  #versions = 0;

  constructor(public nowMs: number) {}

  get(key: string): Stored | undefined {
    const record = this.#records.get(key);
    return record && this.nowMs <= record.expiresAtMs ? record : undefined;
  }

  page({ prefix, limit, after = '' }: PageFields, isVisible: (key: string) => boolean = () => true): Json {
    const keys = [...this.#records.keys()]
      .filter((key) => key.startsWith(prefix) && byUtf8(key, after) > 0 && this.get(key))
      .filter(isVisible)
      .sort(byUtf8);
    const next = keys.length > limit ? keys[limit - 1] : undefined;
    return { keys: keys.slice(0, limit), prefix, next, complete: true };
  }

  write(fields: WriteFields): Json | undefined {
    const { key, id } = fields;
    if (id === undefined) return this.#apply(fields);
    if (!id || id.length > MAX_ID_LENGTH)
      throw new Refused(`'id' must have 1 to ${MAX_ID_LENGTH} characters`);
    const name = JSON.stringify([key, id]);
    const request = JSON.stringify(fields);
    const done = this.#done.get(name);
    if (!done || this.nowMs > done.atMs + ID_MS) {
      const response = this.#apply(fields);
      this.#done.set(name, { request, response, atMs: this.nowMs });
      return response;
    }
    if (done.request !== request)
      throw new Refused("this 'id' already names a different write", 'id_reused');
    const present = this.get(key);
    if (fields.ttl_ms && (fields.if_absent || fields.if_version) && present !== done.response) {
      throw new Expired(
        'the write took effect, but its value is gone',
        present?.version,
        present?.updated_at_ms,
      );
    }
    return done.response;
  }

  #apply({ key, value, ttl_ms, if_absent, if_version }: WriteFields): Json | undefined {
    const present = this.get(key);
    const conflict = (message: string) =>
      new Conflict(message, present?.version, present?.updated_at_ms);
    if (if_absent && if_version !== undefined)
      throw new Refused("'ifAbsent' and 'ifVersion' must not be given together");
    if (Buffer.byteLength(value ?? '', 'base64') > MAX_VALUE_BYTES) {
      throw new Refused(`a value must have at most ${MAX_VALUE_BYTES} bytes`, 'too_large');
    }
    if (if_version !== undefined && present?.version !== if_version)
      throw conflict('the key does not have that version');
    if (value === undefined) {
      this.#records.delete(key);
      return present && { deleted: true };
    }
    if (present && if_version === undefined && (if_absent || key.startsWith(CREATE_ONLY))) {
      if (if_absent || present.value !== value) throw conflict('the key already has a value');
      return present;
    }
    const at = Math.max(this.nowMs, (this.#lastWriteMs.get(key) ?? 0) + 1);
    const version = (++this.#versions).toString(16).padStart(32, '0');
    const record: Stored = {
      value,
      version,
      updated_at_ms: at,
      replicas: 1,
      expiresAtMs: this.nowMs + (ttl_ms || Infinity),
    };
    this.#lastWriteMs.set(key, at);
    this.#records.set(key, record);
    return record;
  }
}
