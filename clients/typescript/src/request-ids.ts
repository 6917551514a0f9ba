// A request's id in a message, written as a node's log writes it.

/** Returns the end of a message about the request. It is empty if the id is not valid. */
export function requestLabel(id: unknown): string {
  return typeof id === 'string' && /^[\w.-]{1,64}$/.test(id) ? ` [request ${id}]` : '';
}

/** Returns the last id in a message. */
export function lastRequestId(message: string): string | undefined {
  return [...message.matchAll(/ \[request ([\w.-]{1,64})\]/g)].at(-1)?.[1];
}
