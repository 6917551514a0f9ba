// All warnings of this client. A warning is only for something that will need attention later: a step
// that may lose, leak or mislead must throw instead. Each entry gives its reason.
const WARNINGS = {
  // The grant still works, and only its issuer can replace it.
  NOVA_KMS_GRANT_EXPIRES: (name: string, time: string) =>
    `the grant '${name}' expires at ${time}; have the app issue a new one`,
  // The former grant still works, and a file is incomplete while it is being written.
  NOVA_KMS_GRANT_KEPT: (name: string, reason: string) =>
    `keeping the grant '${name}', because no new one could be read: ${reason}`,
  // It resembles no setting and may be meant for a later release, so it must not stop the app.
  NOVA_KMS_SETTING: (name: string) => `${name} is not a setting and is ignored`,
};

type Code = keyof typeof WARNINGS;

const emitted = new Set<string>();

/** Emits a process warning, unless the same one was emitted before. */
export function warnOnce(code: Code, name: string, detail = ''): void {
  const message = WARNINGS[code](name, detail);
  if (emitted.has(message)) return;
  emitted.add(message);
  process.emitWarning(message, { code });
}
