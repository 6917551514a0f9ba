// Starts and stops the programs that the tests need.
import { execFile, spawn } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

export const IS_LONG = process.env.NOVA_KMS_RECIPES === 'long';
export const TIMEOUT_MS = 300_000;
const children = [];
const scratch = mkdtempSync(join(tmpdir(), 'nova-kms-recipes-'));

export const inRepository = (path) => fileURLToPath(new URL(`../../../${path}`, import.meta.url));
export const COMMAND = inRepository('target/bin/nova-kms');

/** Returns a new directory, which is deleted when the tests end. */
export const newDirectory = () => mkdtempSync(join(scratch, 'files-'));

/** Starts a program, and returns the first group of its first line that matches `ready`. */
export function start(ready, program, ...args) {
  const child = spawn(program, args, { detached: true });
  children.push(child);
  let lastLines = [];
  return new Promise((resolve, reject) => {
    const fail = (cause) =>
      reject(new Error(`${program} did not start:\n${lastLines.join('\n')}`, { cause }));
    child.on('error', fail).on('close', fail);
    setTimeout(fail, TIMEOUT_MS).unref();
    for (const output of [child.stdout, child.stderr]) {
      createInterface(output).on('line', (line) => {
        lastLines = [...lastLines.slice(-20), line];
        const found = ready.exec(line);
        if (found) resolve(found[1]);
      });
    }
  });
}

export function stopPrograms() {
  for (const { pid, exitCode, signalCode } of children.splice(0)) {
    // The whole group, because a launcher starts the real program. No data is needed afterwards.
    if (pid && exitCode === null && signalCode === null) process.kill(-pid, 'SIGKILL');
  }
  rmSync(scratch, { recursive: true, force: true, maxRetries: 5 });
}
process.on('exit', stopPrograms);
process.on('SIGINT', () => process.exit(1)).on('SIGTERM', () => process.exit(1));

/** Runs a program to its end, and rejects unless it succeeds. */
export const run = (program, args, variables = {}) =>
  promisify(execFile)(program, args, {
    env: { ...process.env, ...variables },
    timeout: TIMEOUT_MS,
  });

export const novaKms = (...args) => run(COMMAND, args);
