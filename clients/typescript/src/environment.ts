// The NOVA_KMS_CLIENT_* variables, which all clients of Nova KMS share.
import { prefixed, readAddress, type Hex } from './ethereum.js';
import { readGeneration } from './generations.js';
import { resembles } from './spelling.js';
import { warnOnce } from './warnings.js';

export const PREFIX = 'NOVA_KMS_CLIENT_';
export const PIN = `${PREFIX}CLUSTER_KEY`;
// 'nova-kms dev' sets this instead of CLUSTER_KEY, which Capsule mode would refuse.
const DEV_PIN = 'NOVA_KMS_DEV_CLUSTER_KEY';
export const POST_QUANTUM = `${PREFIX}POST_QUANTUM`;

/** Whether a client uses post-quantum channels: if a node offers them, always, or never. */
export type PostQuantum = 'prefer' | 'require' | 'off';

const KNOWN = [
  'VIA',
  'RPC_URL',
  'REGISTRY',
  'KMS_APP_ID',
  'CLUSTER_KEY',
  'FALLBACK_NODES',
  'POST_QUANTUM',
  'GENERATION',
  'GRANT_FILE',
  'CAPSULE_URL',
  'WALLET_KEY_FILE',
  'TEE_KEY_FILE',
  'CA_FILE',
  'DEADLINE',
  'TRUSTS_ABSENCE',
  // Only the Java client reads these, but apps may share an environment.
  'CONFIG_CONSISTENT',
  'OLDER_NODES',
].map((name) => PREFIX + name);
const FORMER = `${PREFIX}CIPHERTEXT_FORMAT`;
const LETTERS_PER_TYPO = 3;

/** Environment variables by name. */
export type Environment = Readonly<Record<string, string | undefined>>;

/** Removes spaces, and the quotes that a shell would remove but Docker's --env-file keeps. */
export function unquoted(text = ''): string {
  return text
    .trim()
    .replace(/^(["'])(.*)\1$/, '$2')
    .trim();
}

/** The variables of one environment. Each error is a TypeError that names the variable. */
export class Variables {
  readonly #environment: Environment;

  constructor(environment: Environment) {
    this.#environment = environment;
  }

  /** Returns whether the variable exists, but has no value. */
  isBlank(name: string): boolean {
    return this.#environment[PREFIX + name] !== undefined && !this.has(name);
  }

  has(name: string): boolean {
    return this.#text(name) !== '';
  }

  optional<T>(name: string, read: (text: string) => T): T | undefined {
    try {
      return this.has(name) ? read(this.#text(name)) : undefined;
    } catch (error) {
      throw unusable(name, error);
    }
  }

  required<T>(name: string, read: (text: string) => T): T {
    const value = this.optional(name, read);
    if (value === undefined)
      throw new TypeError(`${PREFIX}${name} is not set; 'nova-kms dev' prints local settings`);
    return value;
  }

  /** Returns the cluster key of a development node, if one has set these variables. */
  devPin(): Hex | undefined {
    const text = unquoted(this.#environment[DEV_PIN]);
    return text ? readAddress(DEV_PIN, text) : undefined;
  }

  /** Refuses an unknown variable that resembles a setting, and warns of the others. */
  checkNames(): void {
    for (const [name, value] of Object.entries(this.#environment)) {
      if (value === undefined || name === FORMER || KNOWN.includes(name)) continue;
      // trim() also removes a byte order mark.
      const plain = name.trim().replace(/[.-]/g, '_').toUpperCase();
      const meant = KNOWN.find((setting) => resemblesSetting(plain, setting));
      if (meant) throw new TypeError(`'${name}' is not a setting; rename it to ${meant}, or remove it`);
      if (plain.startsWith(PREFIX)) warnOnce('NOVA_KMS_SETTING', name);
    }
  }

  #text(name: string): string {
    return unquoted(this.#environment[PREFIX + name]);
  }
}

/** Returns whether the two differ only by typos, or by words at the end. */
function resemblesSetting(name: string, setting: string): boolean {
  return (
    resembles(name, setting, (setting.length - PREFIX.length) / LETTERS_PER_TYPO) ||
    name.startsWith(`${setting}_`) ||
    (name.startsWith(PREFIX) && setting.startsWith(`${name}_`))
  );
}

/**
 * Returns the pin of a new client: the one in its options, in its settings, or in the process's
 * environment. Every way of building a client calls this, so none drops a pin silently.
 */
export function pinOf(options: { clusterKey?: string }, settings?: Variables): Hex | undefined {
  const pin = choiceOf(options, settings);
  return pin === 'none' ? undefined : pin;
}

/** As `pinOf`, for a client whose nodes come from a provider. It needs a pin, or `none`. */
export function requiredPinOf(options: { clusterKey?: string }, settings?: Variables): Hex | undefined {
  const pin = choiceOf(options, settings) ?? (settings ?? new Variables(process.env)).devPin();
  if (!pin) {
    throw new TypeError(
      `${PIN} is not set, so the chain's provider would decide which cluster gives this app its keys; set it to the address that 'nova-kms app-env' prints, or to 'none' to trust the provider`,
    );
  }
  return pin === 'none' ? undefined : pin;
}

function choiceOf(options: { clusterKey?: string }, settings?: Variables): Hex | 'none' | undefined {
  const sources = [settings ?? [], new Variables(process.env)].flat();
  const { clusterKey } = options;
  const none = (text: string) => (/^\s*none\s*$/i.test(text) ? ('none' as const) : undefined);
  const pins = [
    clusterKey === undefined ? undefined : (none(clusterKey) ?? readAddress('clusterKey', clusterKey)),
    ...sources.map((variables) => variables.optional('CLUSTER_KEY', (text) => none(text) ?? address(text))),
  ].flatMap((pin) => pin ?? []);
  const [pin] = pins;
  sources.forEach((variables) => variables.checkNames());
  const misspelled = Object.entries(options).find(
    ([name, value]) => value !== undefined && name !== 'clusterKey' && resembles(name, 'clusterKey'),
  );
  if (misspelled && (!pin || pin === 'none')) {
    throw new TypeError(
      `'${misspelled[0]}' is not an option, so nothing is pinned; rename it to 'clusterKey'`,
    );
  }
  const other = pins.find((one) => one !== pin && one !== 'none');
  if (other) {
    throw new TypeError(
      `this client is pinned to ${pin}, but to ${other} by ${PIN}; keep one of them. To use two clusters, pin each in code`,
    );
  }
  return pin;
}

/**
 * Returns how a new client uses channels: as its options say, or else its settings, or else the
 * process's environment. If any of them requires channels, the others can't lift that. The result
 * is undefined if none has a value.
 */
export function postQuantumOf(
  options: { postQuantum?: string },
  settings?: Variables,
): PostQuantum | undefined {
  const misspelled = Object.keys(options).find(
    (name) => name !== 'postQuantum' && resembles(name, 'postQuantum'),
  );
  if (misspelled) throw new TypeError(`'${misspelled}' is not an option; rename it to 'postQuantum'`);
  const read = (name: string, text: unknown): PostQuantum => {
    const mode = String(text).trim().toLowerCase();
    if (mode === 'prefer' || mode === 'require' || mode === 'off') return mode;
    throw new TypeError(`${name} must be 'prefer', 'require' or 'off'`);
  };
  const modes = [
    options.postQuantum === undefined ? undefined : read("'postQuantum'", options.postQuantum),
    ...[settings, new Variables(process.env)].map((variables) =>
      variables?.optional('POST_QUANTUM', (text) => read('it', text)),
    ),
  ];
  return modes.includes('require') ? 'require' : modes.find((mode) => mode);
}

/**
 * Returns the generation for a new client's calls that name none: that of its settings, or else of
 * the process's environment.
 */
export function generationOf(settings?: Variables): number | undefined {
  const read = (text: string) => readGeneration('it', /^[0-9]+$/.test(text) ? Number(text) : text);
  return (
    settings?.optional('GENERATION', read) ?? new Variables(process.env).optional('GENERATION', read)
  );
}

/** Reads an address with or without `0x`. */
export function address(text: string): Hex {
  return readAddress('value', prefixed(text));
}

/** Leaves out a file's path, because someone may have put the key itself into the variable. */
export function unusable(name: string, error: unknown): TypeError {
  const { syscall, code, message } = error as NodeJS.ErrnoException;
  return new TypeError(
    `${PREFIX}${name} is not usable: ${syscall ? `the file can't be read (${code})` : message}`,
  );
}
