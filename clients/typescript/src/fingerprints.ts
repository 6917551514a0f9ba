// The text that stands for a secret in logs. A constant text could silently become a key that
// everyone knows, so the text starts with a fingerprint that only this process can compute.
import { createHmac, randomBytes } from 'node:crypto';

const KEY = randomBytes(32);
const FINGERPRINT_DIGITS = 32;

/** Returns text that differs for each value and process, and reveals no content. */
export function standIn(secret: Uint8Array): string {
  const mac = createHmac('sha256', KEY).update(secret).digest('hex');
  const label = `<${secret.constructor.name} of ${secret.length} bytes>`;
  return `${mac.slice(0, FINGERPRINT_DIGITS)} (fingerprint of ${label})`;
}
