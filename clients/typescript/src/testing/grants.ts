// The fake's grants, and what their rights allow.
import { GrantRefused, NotGranted, Refused } from '../errors.js';
import { Grant, GRANT_FORMAT } from '../grants.js';
import { isObject, type Json } from '../json.js';
import { PROBE_PATH, type Request } from '../request.js';
import { ADMINS, SECRETS } from '../secrets.js';

const NAME = /^\w[\w.-]{0,127}$/;
const RIGHT = /^((read|write|derive|sign):(?=.)[^*]*\*?|(set-)?secret:(?=.)(\w[\w.-]*)?\*?|encrypt|decrypt|inspect)$/s;
const RESERVED = /^(nova-kms|wallet\/eth\/app)\//;
const KINDS: Json = { put: 'write', delete: 'write', derive: 'derive', sign: 'sign', public_key: 'sign' };
const MAX_RIGHTS = 64;
const MAX_SECONDS = 366 * 86_400;
const NOBODY = `0x${'00'.repeat(20)}`;

export type IssueFields = { name: string; holder: Json; allow: string[]; valid_seconds: number };

/** The grants of one app that have not been revoked. */
export class Grants {
  readonly #issued = new Map<string, Grant | undefined>();

  constructor(private readonly appId: bigint) {}

  /** Returns the fields of a new grant. Its token is valid only in this fake. */
  issue({ valid_seconds: valid, ...terms }: IssueFields, now: number): Json {
    const { name, allow } = terms;
    if (!NAME.test(name)) throw new Refused("'name' must have the form of a secret's name");
    const isValid = (right: string) => RIGHT.test(right) && !RESERVED.test(right.replace(/^.*?:/, ''));
    if (allow.length < 1 || allow.length > MAX_RIGHTS || !allow.every(isValid)) {
      throw new Refused(`'allow' must have 1 to ${MAX_RIGHTS} rights such as 'read:orders/*'`);
    }
    if (valid < 1 || valid > MAX_SECONDS) throw new Refused('a grant must be valid for 1 second to 366 days');
    const token = `${this.appId}.${this.#issued.size}.0x${'00'.repeat(65)}`;
    const origin = { app_id: String(this.appId), issuer: NOBODY, cluster_key: NOBODY };
    const fields = { format: GRANT_FORMAT, ...terms, ...origin, issued_at: now, expires_at: now + valid, token };
    this.#issued.set(token, new Grant(fields));
    return fields;
  }

  /** Ends all grants of this name so far. */
  revoke(name: string): void {
    for (const [token, grant] of this.#issued) if (grant?.name === name) this.#issued.set(token, undefined);
  }

  /** Returns the rights of a grant, unless it has ended. */
  rights(token: string, nowMs: number): Rights {
    if (!this.#issued.has(token)) throw new GrantRefused('this fake did not issue the grant', 'grant_invalid');
    const grant = this.#issued.get(token);
    if (!grant || grant.expiresAtMs <= nowMs) throw new GrantRefused('the grant has expired or was revoked');
    return new Rights(grant.allow);
  }
}

/** The rights of one grant. */
export class Rights {
  constructor(private readonly allow: readonly string[]) {}

  /** Throws `NotGranted` unless a right allows the request. */
  check({ op = '', fields }: Request): void {
    const name = [fields.key, fields.path, fields.context].filter(Boolean).join(':');
    const kind = KINDS[op];
    const need = (right: string, isAllowed: boolean) => {
      if (!isAllowed) throw new NotGranted(`the grant lacks the right '${right}'`);
    };
    if (isObject(fields.policy) && 'callers' in fields.policy) {
      throw new NotGranted("no grant allows a key whose policy has 'callers'");
    }
    if (name === PROBE_PATH && (op === 'get' || op === 'derive')) return;
    if (op === 'get') {
      need(name.startsWith(SECRETS) ? name.replace(SECRETS, 'secret:') : `read:${name}`, this.canGet(name));
    } else if (op === 'message_key') {
      const right = 'salt' in fields ? 'decrypt' : 'encrypt';
      need(right, this.allow.includes(right) || this.allow.includes('decrypt'));
    } else if (typeof kind === 'string') {
      need(`${kind}:${name}`, this.covers(kind, name));
    } else {
      throw new NotGranted('no grant allows this call');
    }
  }

  /** Returns whether the holder may read and list a key. */
  canGet(key: string): boolean {
    if (key.startsWith(SECRETS)) return this.covers('secret', key.slice(SECRETS.length));
    return key === ADMINS ? this.allow.includes('inspect') : this.covers('read', key);
  }

  /** Returns whether a right of this kind covers the name. */
  covers(kind: string, name: string): boolean {
    const wanted = `${kind}:${name}`;
    const hasContexts = kind === 'derive' || kind === 'sign';
    const matches = (right: string) =>
      right.endsWith('*')
        ? wanted.startsWith(right.slice(0, -1))
        : wanted === right || (hasContexts && wanted.startsWith(`${right}:`));
    return !RESERVED.test(name) && this.allow.some(matches);
  }
}
