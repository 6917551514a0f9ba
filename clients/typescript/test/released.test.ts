// Code that was written against a release keeps working. `package.ts` runs that release's program.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { surface } from './surface.js';

test('nothing that was released is removed', () => {
  const current = new Set(surface());
  const file = new URL('../test/released/api.txt', import.meta.url);
  const released = readFileSync(file, 'utf8').trim().split(/\r?\n/);

  assert.deepEqual(
    released.filter((fact) => !current.has(fact)),
    [],
  );
});
