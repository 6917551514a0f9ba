import { toHex, toNumber, type Hex } from './ethereum.js';
import { NoAnswer } from './http.js';

/** Reads the ABI-encoded struct or array that a contract returned, by the positions of its fields. */
export class Abi {
  constructor(private readonly data: Uint8Array) {}

  number(field: number): bigint {
    return toNumber(this.slice(32 * field, 32));
  }

  address(field: number): Hex {
    return toHex(this.slice(32 * field + 12, 20));
  }

  equals(other: Abi | undefined): boolean {
    return other !== undefined && Buffer.compare(this.data, other.data) === 0;
  }

  /** Follows a field's offset to a dynamic value. */
  at(field: number): Abi {
    return new Abi(this.data.subarray(Number(this.number(field))));
  }

  bytes(field: number): Uint8Array {
    const value = this.at(field);
    return value.slice(32, Number(value.number(0)));
  }

  /** Reads an array of numbers or addresses. */
  numbers(field: number): bigint[] {
    const value = this.at(field);
    const length = value.slice(32, 32 * Number(value.number(0))).length / 32;
    return Array.from({ length }, (_, i) => value.number(i + 1));
  }

  private slice(start: number, length: number): Uint8Array {
    if (start + length > this.data.length) throw new NoAnswer("its response is not the registry's");
    return this.data.subarray(start, start + length);
  }
}
