// Makes a nonce manager of viem survive denials. viem's own hands out nonces before anything is
// signed, so the transactions after a denied one wait behind a gap forever.
import { chainOf, type Rpc } from './rpc.js';
import { countOf } from './sending.js';
import type { NonceManager, Sender } from './viem.js';

/** How long others wait for a transaction that has a nonce but is neither signed nor given up. */
const LEASE_MS = 10_000;

/** The transaction that has taken a nonce, and that the others wait for. */
interface Turn {
  nonce: number;
  isDenied?: boolean;
  timer: NodeJS.Timeout;
  /** Lets the next transaction go on. If the nonce was not used, that transaction gets it. */
  end(isUsed: boolean): void;
}

/** One account on one chain. */
interface Lane {
  last: Promise<void>;
  turn?: Turn;
  unused?: number;
  /** Counts the failures that viem reported without saying which nonce they had. */
  resets: number;
}

/** Hands out the next nonce only when the transaction before it has been signed or has failed. */
export class NonceTurns implements NonceManager {
  readonly #source: NonceManager;
  readonly #lanes = new Map<number, Lane>();

  constructor(source: NonceManager) {
    if (typeof source?.consume !== 'function')
      throw new TypeError("'nonceManager' must be a nonce manager of viem");
    this.#source = source;
  }

  async consume(parameters: Sender & { client: unknown }): Promise<number> {
    const lane = this.#lanes.get(parameters.chainId) ?? { last: Promise.resolve(), resets: 0 };
    this.#lanes.set(parameters.chainId, lane);
    const { last, resets } = lane;
    const { promise: released, resolve: release } = Promise.withResolvers<void>();
    lane.last = released;
    await last;
    const nonce = await this.#next(lane, parameters).catch((error: unknown) => {
      release();
      throw error;
    });
    const turn: Turn = {
      nonce,
      // A transaction that failed while it waited will never use its nonce. Any other one may.
      timer: setTimeout(() => turn.end(lane.resets === resets), LEASE_MS),
      end(isUsed) {
        if (lane.turn !== turn) return;
        clearTimeout(turn.timer);
        [lane.turn, lane.unused] = [undefined, isUsed ? undefined : nonce];
        release();
      },
    };
    lane.turn = turn;
    return nonce;
  }

  async get(parameters: Sender & { client: unknown }): Promise<number> {
    return this.#lanes.get(parameters.chainId)?.unused ?? this.#source.get(parameters);
  }

  increment(parameters: Sender): void {
    this.#source.increment(parameters);
  }

  /** viem calls this after any failure of a transaction. Older versions do not name its nonce. */
  reset(parameters: Sender & { nonce?: number }): void {
    const lane = this.#lanes.get(parameters.chainId);
    const turn = lane?.turn;
    if (turn && (parameters.nonce === undefined ? turn.isDenied : parameters.nonce === turn.nonce))
      return turn.end(false);
    if (lane) {
      lane.unused = undefined;
      lane.resets += Number(parameters.nonce === undefined);
    }
    this.#source.reset(parameters);
  }

  /** Runs the signing of a transaction, and ends its turn if it has one. */
  async signing<T>(
    { chainId, nonce }: { chainId?: unknown; nonce?: unknown },
    sign: () => Promise<T>,
  ): Promise<T> {
    const turn = this.#lanes.get(chainId as number)?.turn;
    if (!turn || turn.nonce !== nonce) return sign();
    clearTimeout(turn.timer);
    try {
      const signed = await sign();
      turn.end(true);
      return signed;
    } catch (error) {
      // The turn lasts until viem's reset, which must not be taken for the next transaction's.
      turn.isDenied = true;
      turn.timer = setTimeout(() => turn.end(false));
      throw error;
    }
  }

  async #next(lane: Lane, parameters: Sender & { client: unknown }): Promise<number> {
    const { unused } = lane;
    // Another process may have used the nonce since.
    const isFree =
      unused !== undefined &&
      (await countOf(chainOf(parameters.client as Rpc), parameters.address, 'pending')) <= unused;
    return isFree ? unused : this.#source.consume(parameters);
  }
}
