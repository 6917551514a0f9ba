import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';

test('a new warning has to be added to warnings.ts, with its reason', () => {
  const sources = join(import.meta.dirname, '..', 'src');
  const warning = globSync('**/*.ts', { cwd: sources }).filter((name) =>
    /emitWarning|console\.\w+\(|process\.stderr/.test(readFileSync(join(sources, name), 'utf8')),
  );
  assert.deepEqual(warning, ['warnings.ts']);
});
