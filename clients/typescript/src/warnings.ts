const emitted = new Set<string>();

/** Emits a process warning, unless the same one was emitted before. */
export function warnOnce(code: string, message: string): void {
  if (emitted.has(message)) return;
  emitted.add(message);
  process.emitWarning(message, { code });
}
