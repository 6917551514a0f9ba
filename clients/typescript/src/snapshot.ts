/**
 * Returns a deep copy of bytes, an array or a plain object, and any other value itself. A function
 * that reads an argument after an `await` takes this copy first, because by then its caller may have
 * reused the original for the next call.
 */
export function snapshot<T>(value: T, copies = new Map<unknown, unknown>()): T {
  if (value instanceof Uint8Array) return new Uint8Array(value) as T;
  if (!Array.isArray(value) && !isPlain(value)) return value;
  if (copies.has(value)) return copies.get(value) as T;
  // The spread keeps a member named `__proto__` as an ordinary one.
  const copy = (Array.isArray(value) ? [...(value as unknown[])] : { ...value }) as object;
  copies.set(value, copy);
  for (const [name, member] of Object.entries(copy)) {
    Reflect.set(copy, name, snapshot(member, copies));
  }
  return copy as T;
}

function isPlain(value: unknown): value is object {
  if (typeof value !== 'object' || value === null) return false;
  // Under Jest, `Object.prototype` itself differs between a test and its libraries.
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === null || Object.getPrototypeOf(prototype) === null;
}
