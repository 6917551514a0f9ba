const BRAND = Symbol.for('nova-kms.class');

/**
 * Keeps a class recognizable after bundling. A minifier renames classes, and an app can have several
 * copies of this package, whose instances would fail each other's `instanceof`.
 */
export function brand(kind: { prototype: object }, name: string): void {
  const hidden = { configurable: true, writable: true };
  Object.defineProperty(kind, 'name', { value: name, configurable: true });
  Object.defineProperty(kind.prototype, BRAND, { value: name });
  Object.defineProperty(kind, Symbol.hasInstance, { value: hasInstance, ...hidden });
  // A stack trace starts with the name that the error has before its constructor runs.
  if (kind.prototype instanceof Error)
    Object.defineProperty(kind.prototype, 'name', { value: name, ...hidden });
}

/** An app's own subclass has no brand, so only its own instances count. */
function hasInstance(this: { prototype: object }, value: unknown): boolean {
  const name = brandOf(this.prototype);
  let link = typeof value === 'object' ? value : null;
  while ((link &&= Object.getPrototypeOf(link) as object | null)) {
    if (link === this.prototype || (name !== undefined && brandOf(link) === name)) return true;
  }
  return false;
}

function brandOf(prototype: object): unknown {
  return Object.getOwnPropertyDescriptor(prototype, BRAND)?.value;
}
