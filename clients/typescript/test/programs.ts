// Starts the real programs that tests need. `mvn package` in the repository provides both.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { createInterface } from 'node:readline';
import type { TestContext } from 'node:test';
import { fileURLToPath } from 'node:url';
import type { Node } from 'nova-kms';

const REPOSITORY = new URL('../../../', import.meta.url);
export const SEED = 'client tests';

/** What `nova-kms dev --json` prints. */
export interface Dev {
  url: string;
  rpc_url: string;
  app_registry: string;
  kms_app_id: number;
  nodes: [Node];
  apps: [
    {
      app_id: number;
      wallet_private_key: string;
      tee_private_key: string;
      wallet_key_file: string;
      tee_key_file: string;
    },
  ];
  env: Record<string, string>;
}

/** Returns the text of a file of known answers. */
export function vectors(name: string): string {
  return readFileSync(new URL(`src/test/resources/vectors/${name}`, REPOSITORY), 'utf8');
}

function command(variable: string, built: string): string[] {
  return process.env[variable]?.split(' ') ?? [fileURLToPath(new URL(built, REPOSITORY))];
}

/** Returns the `nova-kms` command. */
export function novaKms(): string[] {
  return command('NOVA_KMS_COMMAND', 'target/bin/nova-kms');
}

/** Runs a program until the test ends, and returns its first line that contains `marker`. */
async function start(
  t: TestContext,
  [program = '', ...options]: string[],
  marker: string,
): Promise<string> {
  const child = spawn(program, options, { stdio: ['pipe', 'pipe', 'inherit'] });
  t.after(() => child.kill());
  return new Promise((resolve, reject) => {
    createInterface({ input: child.stdout }).on(
      'line',
      (line) => line.includes(marker) && resolve(line),
    );
    child.on('error', () => reject(new Error(`${program} did not start; run mvn package first`)));
    child.on('exit', () => reject(new Error(`${program} ended before it served`)));
  });
}

export async function startDev(t: TestContext, ...more: string[]): Promise<Dev> {
  const options = ['dev', '--port', '0', '--json', '--exit-with-stdin', '--seed', SEED, ...more];
  return JSON.parse(await start(t, [...novaKms(), ...options], '{'));
}

export async function startAnvil(t: TestContext, ...more: string[]): Promise<string> {
  const anvil = command('NOVA_KMS_ANVIL', 'target/npm/node_modules/.bin/anvil');
  const options = more.length > 0 ? more : ['--hardfork', 'prague'];
  const line = await start(t, [...anvil, '--port', '0', ...options], 'Listening on');
  return `http://${line.split(' ').at(-1)}`;
}

/** Serves on loopback until the test ends. */
export async function serve(
  t: TestContext,
  handle: RequestListener,
  server = createServer(),
): Promise<string> {
  await once(server.on('request', handle).listen(0, '127.0.0.1'), 'listening');
  t.after(() => {
    server.close();
    server.closeAllConnections();
  });
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}
