// The modules of the package form no cycle, not even through imports of types.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { posix } from 'node:path';
import { test } from 'node:test';
import ts from 'typescript';

const SOURCES = new URL('../src/', import.meta.url);

/** Returns the modules of this package that a module imports or exports from. */
function importsOf(module: string): string[] {
  return ts
    .preProcessFile(readFileSync(new URL(module, SOURCES), 'utf8'))
    .importedFiles.filter(({ fileName }) => fileName.startsWith('.'))
    .map(({ fileName }) => posix.join(posix.dirname(module), fileName).replace(/\.js$/, '.ts'));
}

/** Returns a cycle for each import that leads back to a module whose imports are being followed. */
function cycles(entries: string[], imports: (module: string) => string[]): string[] {
  const visited = new Set<string>();
  const visit = (module: string, path: string[]): string[] => {
    if (path.includes(module)) return [[...path.slice(path.indexOf(module)), module].join(' -> ')];
    if (visited.has(module)) return [];
    visited.add(module);
    return imports(module).flatMap((next) => visit(next, [...path, module]));
  };
  return entries.flatMap((entry) => visit(entry, []));
}

test('no module imports itself, directly or through others', () => {
  assert.deepEqual(cycles(['index.ts', 'ethers.ts', 'testing/index.ts'], importsOf), []);
});

test('a cycle through an import of types is found', () => {
  const withCycle = (module: string) => (module === 'viem.ts' ? ['sending.ts'] : importsOf(module));

  assert.deepEqual(cycles(['sending.ts'], withCycle), ['sending.ts -> viem.ts -> sending.ts']);
});
