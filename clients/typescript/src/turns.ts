// Sends the transactions of one account one at a time. A transaction takes its nonce only when the
// one before it has been sent or has failed, so a denial leaves no gap.

const queues = new Map<string, { last: Promise<unknown>; nextNonce: number }>();

/**
 * Runs `send` with the next nonce, after the earlier sends of this address on this chain.
 *
 * @param pendingCount asks the chain for the account's nonce, including pending transactions
 */
export async function inTurn<T>(
  address: string,
  chainId: bigint,
  pendingCount: () => Promise<number>,
  send: (nonce: number) => Promise<T>,
): Promise<T> {
  const name = `${address} ${chainId}`;
  const queue = queues.get(name) ?? { last: Promise.resolve(), nextNonce: 0 };
  const sent = queue.last.then(async () => {
    // A provider's count may lag behind a burst. After the burst, only the chain is believed.
    const nonce = Math.max(await pendingCount(), queue.nextNonce);
    const result = await send(nonce);
    queue.nextNonce = nonce + 1;
    return result;
  });
  const done = sent.catch(() => {});
  queues.set(name, Object.assign(queue, { last: done }));
  await done;
  if (queue.last === done) queues.delete(name);
  return sent;
}
