import type { Deadline } from './deadline.js';
import { p384PublicKey } from './envelope.js';
import { fromHex, readAddress, toHex } from './ethereum.js';
import { readUrl } from './urls.js';

/** A node of the cluster, as `NovaAppRegistry` lists it. */
export interface Node {
  url: string;
  /** The address of the wallet that signs its responses. */
  wallet: string;
  /** Its P-384 public key (DER) in hex. */
  teePubkey: string;
}

/** A source of the cluster's nodes. */
export interface Directory {
  /** Returns at least one node. A cached list may be `maxAgeMs` old. */
  nodes(deadline: Deadline, maxAgeMs: number): Promise<readonly Node[]>;
  /** Is told which node has ended a call. */
  answered?(node: Node): void;
  close?(): Promise<void>;
}

/** Checks a node's URL and returns it in one spelling. */
export function readNodeUrl(name: string, text: string): string {
  const url = readUrl(name, text);
  if (url.username || url.password || url.search || url.hash) {
    throw new TypeError(`${name} must not have a user, a query or a fragment`);
  }
  return url.href.replace(/\/+$/, '');
}

/** Checks a node and returns it in one spelling. Throws a TypeError that names the field. */
export function readNode(node: Node): Node {
  const url = readNodeUrl("a node's url", node.url);
  const wallet = readAddress('wallet', String(node.wallet).toLowerCase());
  try {
    const teePubkey = toHex(p384PublicKey(fromHex('teePubkey', node.teePubkey))).slice(2);
    return { url, wallet, teePubkey };
  } catch {
    throw new TypeError("'teePubkey' must be a P-384 public key (DER) in hex");
  }
}

/** Returns text that is equal for nodes with the same URL and keys. */
export function identity({ url, wallet, teePubkey }: Node): string {
  return `${url} ${wallet} ${teePubkey}`;
}

/** Returns whether two lists have the same nodes, in any order. */
export function areSame(a: readonly Node[], b: readonly Node[]): boolean {
  return a.map(identity).sort().join() === b.map(identity).sort().join();
}

/** Returns the nodes from a random one on, so that not all instances start with the same node. */
export function rotated(nodes: readonly Node[]): Node[] {
  const first = Math.floor(Math.random() * nodes.length);
  return [...nodes.slice(first), ...nodes.slice(0, first)];
}

/** Returns a directory of fixed nodes. */
export function listed(given: readonly Node[]): Directory {
  if (given.length === 0) throw new TypeError('nodes must not be empty');
  const nodes = given.map(readNode);
  return { nodes: () => Promise.resolve(nodes) };
}
