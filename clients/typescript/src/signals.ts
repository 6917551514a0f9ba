const watches = new WeakMap<AbortSignal, { callbacks: Set<() => void>; listener: () => void }>();

/**
 * Calls `callback` when the signal aborts, until the returned function is called. All callbacks share
 * one listener, because Node reports more than ten on an app's signal as a leak.
 */
export function onAbort(signal: AbortSignal, callback: () => void): () => void {
  let watch = watches.get(signal);
  if (!watch) {
    const callbacks = new Set<() => void>();
    watch = { callbacks, listener: () => callbacks.forEach((call) => call()) };
    watches.set(signal, watch);
  }
  const { callbacks, listener } = watch;
  if (callbacks.add(callback).size === 1) signal.addEventListener('abort', listener);
  return () => {
    callbacks.delete(callback);
    if (callbacks.size === 0) signal.removeEventListener('abort', listener);
  };
}
