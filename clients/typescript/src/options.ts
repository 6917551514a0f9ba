import { isObject } from './json.js';

/**
 * Refuses an option that a call does not have. JavaScript would ignore it, so a misspelled
 * `ifAbsent` would overwrite a value, and a misplaced policy would name an unrestricted key.
 */
export function checkOptions(options: object | undefined, ...names: string[]): void {
  if (options != null && !isObject(options)) {
    throw new TypeError('the options of a call must be an object');
  }
  const known = [...names, 'timeoutMs', 'signal'];
  for (const [name, value] of Object.entries(options ?? {})) {
    if (value !== undefined && !known.includes(name)) {
      throw new TypeError(`'${name}' is not an option of this call, which has ${known.join(', ')}`);
    }
  }
}

/** Checks a duration. */
export function milliseconds(name: string, value: number): number {
  if (!Number.isFinite(value) || value < 0)
    throw new TypeError(`${name} must be a finite number of milliseconds`);
  return value;
}
