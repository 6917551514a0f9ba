// Decodes call data that is exactly what encoding its values gives, apart from bytes that follow.
import { toHex, toNumber } from '../ethereum.js';
import { arrayOf, components, sizeOf } from '../signatures.js';

/** A value in the form of converted typed data, and where its encoding ends. */
type Decoded<T = unknown> = [value: T, end: number];

class NotCanonical extends Error {}

/** Returns the values, or undefined unless the data is canonical. A `string` stays bytes. */
export function decode(types: readonly string[], data: Uint8Array): unknown[] | undefined {
  try {
    return sequence(types, data, 0)[0];
  } catch (error) {
    if (error instanceof NotCanonical) return undefined;
    throw error;
  }
}

function sequence(types: readonly string[], data: Uint8Array, start: number): Decoded<unknown[]> {
  let head = start;
  let tail = types.reduce((end, type) => end + (sizeOf(type) || 32), start);
  const values = types.map((type) => {
    let value;
    if (sizeOf(type)) {
      [value, head] = one(type, data, head);
    } else {
      check(numberAt(data, head) === tail - start);
      head += 32;
      [value, tail] = one(type, data, tail);
    }
    return value;
  });
  return [values, tail];
}

function one(type: string, data: Uint8Array, start: number): Decoded {
  const array = arrayOf(type);
  if (array) {
    const length = array.length ?? numberAt(data, start);
    check(32 * length <= data.length);
    const types = new Array<string>(length).fill(array.element);
    return sequence(types, data, array.length ? start : start + 32);
  }
  if (type.startsWith('(')) return sequence(components(type), data, start);
  if (type !== 'bytes' && type !== 'string')
    return [atom(type, slice(data, start, 32)), start + 32];
  const length = numberAt(data, start);
  const padded = slice(data, start + 32, 32 * Math.ceil(length / 32));
  const bytes = unpadded(padded, length);
  return [type === 'bytes' ? toHex(bytes) : bytes, start + 32 + padded.length];
}

function atom(type: string, word: Uint8Array): unknown {
  if (type.startsWith('bytes')) return toHex(unpadded(word, Number(type.slice(5))));
  if (type === 'function') return toHex(unpadded(word, 24));
  const number = toNumber(word);
  const bits = { address: 160, bool: 1 }[type] ?? Number(/\d+/.exec(type));
  if (/^(int|fixed)/.test(type)) {
    check(BigInt.asIntN(bits, number) === BigInt.asIntN(256, number));
    return BigInt.asIntN(bits, number).toString();
  }
  check(BigInt.asUintN(bits, number) === number);
  if (type === 'address') return toHex(word.subarray(12));
  return type === 'bool' ? number === 1n : number.toString();
}

function numberAt(data: Uint8Array, start: number): number {
  return Number(toNumber(slice(data, start, 32)));
}

function slice(data: Uint8Array, start: number, length: number): Uint8Array {
  check(start + length <= data.length);
  return data.subarray(start, start + length);
}

function unpadded(padded: Uint8Array, length: number): Uint8Array {
  check(padded.subarray(length).every((byte) => byte === 0));
  return padded.subarray(0, length);
}

function check(holds: boolean): void {
  if (!holds) throw new NotCanonical();
}
