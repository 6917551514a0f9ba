import { Refused, type NovaKmsError } from '../errors.js';
import type { Json } from '../json.js';
import { BATCH, extensionsOf, NoBatches, type Request, type Way } from '../request.js';
import { Keyring, notEvaluated, type DeriveFields, type KeyFields } from './keyring.js';
import type { Caller } from './rules.js';
import { Store, type PageFields, type WriteFields } from './store.js';

const MAX_KEY_BYTES = 2048;

/** Answers the client's requests in memory, as one node does. */
export class FakeNode implements Way {
  readonly store: Store;
  readonly faults: { error: NovaKmsError; afterEffect: boolean }[] = [];
  caller: Caller = { version: 1n, enrolledAt: 1n, measurement: `0x${'00'.repeat(32)}` };
  readonly keyring: Keyring;

  constructor(masterSecret: Uint8Array, appId: bigint, nowMs: number) {
    this.store = new Store(nowMs);
    this.keyring = new Keyring(masterSecret, appId);
  }

  ask(request: Request): Promise<Json | undefined> {
    return Promise.try(() => {
      if (request.path === BATCH) throw new NoBatches();
      const fault = this.faults.shift();
      const response = !fault || fault.afterEffect ? this.#perform(request) : undefined;
      if (fault) throw fault.error;
      return response;
    });
  }

  close(): Promise<void> {
    return Promise.resolve();
  }

  /** The client has built the fields, so they have the types that the operation needs. */
  #perform(request: Request): Json | undefined {
    const { op, fields } = request;
    if (fields.usage) throw notEvaluated('budgets');
    if (op !== 'public_key' && extensionsOf(request).includes('attested_callers'))
      throw notEvaluated('attested_callers');
    const { key } = fields;
    if (typeof key === 'string' && (!key || Buffer.byteLength(key) > MAX_KEY_BYTES)) {
      throw new Refused(`'key' must have 1 to ${MAX_KEY_BYTES} bytes`);
    }
    const now = BigInt(Math.floor(this.store.nowMs / 1000));
    switch (op) {
      case 'get':
        return this.store.get(key as string);
      case 'put':
      case 'delete':
        return this.store.write(fields as WriteFields);
      case 'derive':
        return {
          ...this.keyring.derive(fields as DeriveFields, this.caller, now),
          ...this.keyring.generations(fields),
        };
      case 'public_key':
        if (fields.default_generation) this.keyring.locks.checkGeneration(0);
        return this.keyring.publicKey(fields as KeyFields);
      case 'sign':
        return {
          ...this.keyring.sign(fields as KeyFields, this.caller, now),
          ...this.keyring.generations(fields),
        };
      default:
        return this.store.page(fields as PageFields);
    }
  }
}
