/** A JSON object whose members are not checked yet. */
export type Json = Record<string, unknown>;

/** Returns whether `value` is an object, and not an array or bytes. */
export function isObject(value: unknown): value is Json {
  return (
    typeof value === 'object' &&
    value !== null &&
    !Array.isArray(value) &&
    !ArrayBuffer.isView(value)
  );
}

/** Parses a JSON object, and returns undefined for any other text. */
export function parseObject(text: string): Json | undefined {
  try {
    // An app id can have 78 digits, which a JavaScript number would round.
    const value: unknown = JSON.parse(text.replace(/("app_id"\s*:\s*)(\d{16,})/g, '$1"$2"'));
    return isObject(value) ? value : undefined;
  } catch {
    return undefined;
  }
}

/** Returns `value` if it is a string. */
export function optionalText(value: unknown): string | undefined {
  return typeof value === 'string' ? value : undefined;
}

/** Returns `value` if it is a number. */
export function optionalNumber(value: unknown): number | undefined {
  return typeof value === 'number' ? value : undefined;
}

/** Returns the number in `value` if it is decimal text. */
export function optionalAmount(value: unknown): bigint | undefined {
  return typeof value === 'string' && /^\d{1,100}$/.test(value) ? BigInt(value) : undefined;
}

/** Returns a copy without the members that are null or undefined. */
export function defined(object: object): Json {
  return Object.fromEntries(Object.entries(object).filter(([, value]) => value != null));
}

/** Checks that `value` is text that UTF-8 can encode. Node would replace a lone surrogate. */
export function readText(name: string, value: unknown): string {
  if (typeof value !== 'string') {
    throw new TypeError(
      `'${name}' must be a string, not ${value === null ? 'null' : typeof value}`,
    );
  }
  if (!value.isWellFormed()) {
    throw new TypeError(`'${name}' must be a string without lone surrogates`);
  }
  return value;
}

/** Orders text by its UTF-8 bytes, which differs from JavaScript's own order. */
export function byUtf8(a: string, b: string): number {
  return Buffer.compare(Buffer.from(a), Buffer.from(b));
}
