// All warnings of this client. A warning is only for something that will need attention later: a step
// that may lose, leak or mislead must throw instead. Each entry gives its reason.
const WARNINGS = {
  // The variable may be meant for another release, so it must not stop the app.
  NOVA_KMS_SETTING: (name: string, closest: string) =>
    `${name} is not a setting and is ignored; did you mean ${closest}?`,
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
