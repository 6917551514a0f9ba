import { dataKey, pathOf, type KeyInputs } from '../encryption.js';
import { PREFIX, seedOf } from '../erasable.js';
import { NotGranted, Refused, type NovaKmsError } from '../errors.js';
import type { Json } from '../json.js';
import { op } from '../operations.js';
import { freshBytes } from '../random.js';
import { BATCH, extensionsOf, isList, NoBatches, type Request, type Way } from '../request.js';
import { hasPolicy, SECRETS } from '../secrets.js';
import { Grants, type IssueFields } from './grants.js';
import { Keyring, notEvaluated, type DeriveFields, type KeyFields } from './keyring.js';
import type { Caller } from './rules.js';
import { Store, type PageFields, type WriteFields } from './store.js';

const MAX_KEY_BYTES = 2048;

type MessageFields = Pick<DeriveFields, 'policy'> & { generation: number; salt?: string; erasable_key?: string };

/** Answers the client's requests in memory, as one node does. */
export class FakeNode implements Way {
  readonly store: Store;
  readonly faults: { error: NovaKmsError; afterEffect: boolean }[] = [];
  caller: Caller = { version: 1n, enrolledAt: 1n, measurement: `0x${'00'.repeat(32)}` };
  readonly keyring: Keyring;
  readonly grants: Grants;

  constructor(masterSecret: Uint8Array, appId: bigint, nowMs: number) {
    this.store = new Store(nowMs);
    this.keyring = new Keyring(masterSecret, appId);
    this.grants = new Grants(appId);
  }

  /** Returns a way to this cluster for the holder of a grant. */
  holding(token: string): Way {
    const ask = (request: Request) => this.#answer(request, () => this.#asHolder(request, token));
    return { isHolder: true, ask, close: () => this.close() };
  }

  ask(request: Request): Promise<Json | undefined> {
    return this.#answer(request, () => this.#perform(request));
  }

  #answer(request: Request, perform: () => Json | undefined): Promise<Json | undefined> {
    return Promise.try(() => {
      if (request.path === BATCH) throw new NoBatches();
      const fault = this.faults.shift();
      const response = !fault || fault.afterEffect ? perform() : undefined;
      if (fault) throw fault.error;
      return response;
    });
  }

  close(): Promise<void> {
    return Promise.resolve();
  }

  #asHolder(request: Request, token: string): Json | undefined {
    const rights = this.grants.rights(token, this.store.nowMs);
    const { fields } = request;
    if (isList(request)) return this.store.page(fields as PageFields, (key) => rights.canGet(key));
    rights.check(request);
    if (request.op === 'message_key') return this.#messageKey(fields as MessageFields);
    const response = this.#perform(request);
    const isSecret = request.op === 'get' && String(fields.key).startsWith(SECRETS);
    if (isSecret && response && hasPolicy(Buffer.from(response.value as string, 'base64'))) {
      throw new NotGranted('no grant allows a secret that has a policy');
    }
    return response;
  }

  #messageKey({ salt: given, policy, erasable_key: erasableKey, ...fields }: MessageFields): Json {
    const salt = given ? Buffer.from(given, 'hex') : freshBytes(32);
    const latest = this.keyring.generations({}).latest_generation as number;
    const generation = given ? fields.generation : Math.max(fields.generation, latest);
    const inputs: KeyInputs = { format: 2, salt, erasableKey };
    const derive = op.derive(pathOf(inputs), { policy, generation });
    const response = this.#perform(derive.request());
    const stored = (name: string) => op.get(name).result(this.store.get(PREFIX + name));
    const seed = erasableKey === undefined ? [] : [seedOf(erasableKey, stored(erasableKey))];
    const key = Buffer.concat(dataKey(Buffer.concat([derive.result(response), ...seed]), inputs));
    return { ...response, key: key.toString('base64'), salt: salt.toString('hex') };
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
      case 'grants':
        return this.grants.issue(fields as IssueFields, Number(now));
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
