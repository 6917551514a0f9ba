// The package installs outside the checkout, and the README's examples run as written.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { promisify } from 'node:util';
import { novaKms, type Dev } from './programs.js';
import { setups, TOOLS } from './setups.js';

const PROJECT = join(import.meta.dirname, '..');

export async function installedPackage(t: TestContext, dev: Dev, anvil: string): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'nova-kms-'));
  t.after(() => rmSync(folder, { recursive: true }));
  const env = { ...process.env, ...dev.env, RPC_URL: anvil };
  const run = async ([program = '', ...options]: string[], input = '') => {
    const running = promisify(execFile)(program, options, { cwd: folder, env, timeout: 300_000 });
    running.child.stdin?.on('error', () => {}).end(input);
    return (await running.catch((error) => assert.fail(`${error.stdout}${error.message}`))).stdout;
  };
  writeFileSync(join(folder, 'package.json'), '{}');
  const [packed] = await Promise.all([
    run(['npm', 'pack', '--silent', '--ignore-scripts', PROJECT]),
    run([...novaKms(), 'secret', 'set', 'openai.key', '--app', String(dev.apps[0].app_id)], 'sk-1'),
  ]);
  await run([
    'npm',
    'install',
    '--prefer-offline',
    '--no-audit',
    '--no-fund',
    `./${packed.trim()}`,
    ...TOOLS,
  ]);
  const notices = join(folder, 'node_modules/nova-kms/dist/cjs/noble.LICENSE.txt');
  assert.match(readFileSync(notices, 'utf8'), /Permission is hereby granted/);
  for (const library of ['viem', 'ethers', 'jose']) {
    symlinkSync(join(PROJECT, 'node_modules', library), join(folder, 'node_modules', library));
  }
  const readme = readFileSync(join(PROJECT, 'README.md'), 'utf8');
  const examples = [...readme.matchAll(/```ts\n(.*?)```/gs)].map(([, code = '']) => code);
  // Later examples continue the first one.
  writeFileSync(join(folder, 'example.mts'), examples.join('\n'));

  const compiler = (name: string) => [
    join(PROJECT, 'node_modules', '.bin', name),
    ...'--strict --skipLibCheck --target es2025 --types node --typeRoots'.split(' '),
    join(PROJECT, 'node_modules', '@types'),
  ];
  await run([...compiler('tsc'), '--module', 'nodenext', 'example.mts']);
  const printed = await run([process.execPath, 'example.mjs']);

  assert.ok((examples[0] ?? '').trim().split('\n').length <= 10);
  assert.equal(printed.split('\n')[0], 'success');

  const released = join(PROJECT, 'build', 'released', 'program.js');
  const ciphertexts = join(
    PROJECT,
    '../../src/test/resources/released/clients/ciphertexts-1.1.0.json',
  );
  // With the changelog's step for `hex()`.
  writeFileSync(released, readFileSync(released, 'utf8').replace('.hex()', '.prefixedHex()'));
  assert.equal(await run([process.execPath, released, ciphertexts]), 'ok\n');

  await setups(t, folder, compiler, run);
}
