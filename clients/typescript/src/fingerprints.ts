// The text that stands for a secret in logs. Templates and libraries convert a key to a string, and
// a constant text would silently become a key that everyone knows. So the text starts with a
// fingerprint that only this process can compute.
import { createHmac, randomBytes } from 'node:crypto';
import { warnOnce } from './warnings.js';

const KEY = randomBytes(32);
const FINGERPRINT_DIGITS = 32;

/** Returns text that differs for each value, purpose and process, and reveals no content. */
export function standIn(secret: Uint8Array, purpose: string): string {
  const mac = createHmac('sha256', KEY).update(`${purpose}:`).update(secret).digest('hex');
  const label = `<${secret.constructor.name} of ${secret.length} bytes>`;
  return `${mac.slice(0, FINGERPRINT_DIGITS)} (fingerprint of ${label})`;
}

/** Emits the advice as a process warning, the first time only. */
export function warnOfConversion(): void {
  warnOnce(
    'NOVA_KMS_FINGERPRINT',
    "A key or value of Nova KMS was converted to a string. That gives a fingerprint that changes with each process, and not the content. Use .toString('hex') for a key as text, and .text() for stored text.",
  );
}
