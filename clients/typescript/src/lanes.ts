// The kinds of calls, by what a node waits for. Each kind has its own queue and its own usual time.
import { readsOthers, type Request } from './request.js';
import { MAX_IN_FLIGHT, Slots } from './slots.js';

/** Writes and charges, reads that a majority confirms, reads of one node's copy, and all others. */
const LANES = ['change', 'read', 'ownCopy', 'key'] as const;

export type Lane = (typeof LANES)[number];

/** Returns the lane of a request. A batch has the first lane of any of its operations. */
export function laneOf({ method, fields, doubt, entries }: Request): Lane {
  if (entries) {
    const lanes = new Set(entries.map(laneOf));
    return LANES.find((lane) => lanes.has(lane)) ?? 'key';
  }
  if (doubt) return 'change';
  if (method === 'GET') return fields.consistent === false ? 'ownCopy' : 'read';
  return readsOthers(fields) ? 'read' : 'key';
}

/** Returns the queues of one client. */
export function newQueues(): Record<Lane, Slots> {
  const queue = () => new Slots(MAX_IN_FLIGHT);
  return { change: queue(), read: queue(), ownCopy: queue(), key: queue() };
}
