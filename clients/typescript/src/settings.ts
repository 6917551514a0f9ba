// Reads the NOVA_KMS_CLIENT_* variables, which all clients of Nova KMS share.
import { readFileSync } from 'node:fs';
import { Capsule } from './capsule.js';
import { Cluster } from './cluster.js';
import { prefixed, readAddress, readUnsigned, type Hex } from './ethereum.js';
import { Http, readUrl } from './http.js';
import { AppKeys, CAPSULE_URL, CapsuleKeys, type Keys } from './keys.js';
import { Registry } from './registry.js';
import type { Way } from './request.js';

const PREFIX = 'NOVA_KMS_CLIENT_';
const DURATION = /^P(?:(\d+)D)?(?:T(?:(\d+)H)?(?:(\d+)M)?(?:(\d+(?:\.\d+)?)S)?)?$/i;

/** Environment variables by name. */
export type Environment = Readonly<Record<string, string | undefined>>;

/** The variables of one environment. Each error is a TypeError that names the variable. */
export class Settings {
  readonly #environment: Environment;

  constructor(environment: Environment) {
    this.#environment = environment;
  }

  timeoutMs(): number | undefined {
    return this.#optional('DEADLINE', duration);
  }

  way(): Way {
    const via = this.#required('VIA', (text) => text.toLowerCase());
    const capsule = this.#optional('CAPSULE_URL', url) ?? CAPSULE_URL;
    const clusterKey = this.#optional('CLUSTER_KEY', address);
    if (via === 'capsule' && clusterKey) {
      throw new TypeError(
        `${PREFIX}CLUSTER_KEY needs ${PREFIX}VIA=nodes, because in Capsule mode the runtime chooses the nodes`,
      );
    }
    if (via === 'capsule')
      return new Capsule(capsule, this.#optional('TRUSTS_ABSENCE', boolean) ?? false);
    if (via !== 'nodes') throw new TypeError(`${PREFIX}VIA must be 'nodes' or 'capsule'`);
    const registry = new Registry({
      address: this.#required('REGISTRY', address),
      kmsAppId: this.#required('KMS_APP_ID', (text) => readUnsigned('value', text)),
      rpcUrl: this.#required('RPC_URL', url),
    });
    const http = this.#optional('CA_FILE', (path) => new Http(path)) ?? new Http();
    return new Cluster(registry, this.#keys(capsule), http, clusterKey);
  }

  #keys(capsule: string): Keys {
    if (!this.#text('WALLET_KEY_FILE') && !this.#text('TEE_KEY_FILE'))
      return new CapsuleKeys(capsule);
    const wallet = this.#required('WALLET_KEY_FILE', file);
    const tee = this.#required('TEE_KEY_FILE', file);
    try {
      return new AppKeys(wallet, tee);
    } catch (error) {
      const isWallet = (error as Error).message.startsWith('wallet');
      throw unusable(isWallet ? 'WALLET_KEY_FILE' : 'TEE_KEY_FILE', error);
    }
  }

  #text(name: string): string {
    // Docker's --env-file keeps the quotes that a shell would remove.
    return (this.#environment[PREFIX + name] ?? '')
      .trim()
      .replace(/^(["'])(.*)\1$/, '$2')
      .trim();
  }

  #optional<T>(name: string, read: (text: string) => T): T | undefined {
    try {
      return this.#text(name) ? read(this.#text(name)) : undefined;
    } catch (error) {
      throw unusable(name, error);
    }
  }

  #required<T>(name: string, read: (text: string) => T): T {
    const value = this.#optional(name, read);
    if (value === undefined)
      throw new TypeError(`${PREFIX}${name} is not set; 'nova-kms dev' prints local settings`);
    return value;
  }
}

/** Leaves out a file's path, because someone may have put the key itself into the variable. */
function unusable(name: string, error: unknown): TypeError {
  const { syscall, code, message } = error as NodeJS.ErrnoException;
  return new TypeError(
    `${PREFIX}${name} is not usable: ${syscall ? `the file can't be read (${code})` : message}`,
  );
}

function address(text: string): Hex {
  return readAddress('value', prefixed(text));
}

function url(text: string): string {
  return readUrl('it', text).href;
}

function file(path: string): string {
  const data = readFileSync(path);
  // trim() also removes a byte order mark.
  return data.toString(data[0] === 0xff && data[1] === 0xfe ? 'utf16le' : 'utf8').trim();
}

function boolean(text: string): boolean {
  if (!/^(true|false)$/i.test(text)) throw new TypeError('it must be true or false');
  return text.toLowerCase() === 'true';
}

function duration(text: string): number {
  const parts = DURATION.exec(text);
  const seconds = [86_400, 3600, 60, 1].reduce(
    (sum, unit, i) => sum + unit * Number(parts?.[i + 1] ?? 0),
    0,
  );
  if (seconds <= 0) throw new TypeError('it must be a positive ISO 8601 duration such as PT30S');
  return 1000 * seconds;
}
