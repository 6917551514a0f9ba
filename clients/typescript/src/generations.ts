// Generations of the master secret. Each rotation adds one, and each has its own keys.
import { malformed } from './answer.js';
import type { Json } from './json.js';
import type { Generations } from './values.js';

export const MAX_GENERATION = 63;

function isGeneration(value: unknown): value is number {
  return Number.isInteger(value) && Number(value) >= 0 && Number(value) <= MAX_GENERATION;
}

/** Returns an argument that must be a generation. */
export function readGeneration(name: string, value: unknown): number {
  if (isGeneration(value)) return value;
  throw new TypeError(`'${name}' must be an integer between 0 and ${MAX_GENERATION}`);
}

/** Reads the generations in a successful response that must state the latest one. */
export function generationsOf(response: Json): Generations {
  // A node that has no generations can serve only a cluster that has never rotated.
  if (!('generation' in response)) return { generation: 0, latestGeneration: 0 };
  const { generation, latest_generation: latest } = response;
  if (isGeneration(generation) && isGeneration(latest) && generation <= latest) {
    return { generation, latestGeneration: latest };
  }
  throw malformed('latest_generation');
}
