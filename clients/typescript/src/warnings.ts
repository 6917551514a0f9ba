// All warnings of this client. A warning is only for something that will need attention later: a step
// that may lose, leak or mislead must throw instead. Each entry gives its reason.
const WARNINGS = {
  // It resembles no setting and may be meant for a later release, so it must not stop the app.
  NOVA_KMS_SETTING: (name: string) => `${name} is not a setting and is ignored`,
};

type Code = keyof typeof WARNINGS;

const emitted = new Set<string>();

/** Emits a process warning, unless the same one was emitted before. */
export function warnOnce(code: Code, ...details: Parameters<(typeof WARNINGS)[Code]>): void {
  const message = WARNINGS[code](...details);
  if (emitted.has(message)) return;
  emitted.add(message);
  process.emitWarning(message, { code });
}
