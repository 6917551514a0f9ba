// Code that was written against a release keeps working. `package.ts` runs that release's program.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { surface } from './surface.js';

const current = new Set(surface());

for (const release of ['1.1.0', '1.2.0', '1.4.0', '1.6.0']) {
  test(`nothing of release ${release} is removed`, () => {
    const file = new URL(`../test/released/api-${release}.txt`, import.meta.url);
    const released = readFileSync(file, 'utf8').trim().split(/\r?\n/);

    assert.deepEqual(
      released.filter((fact) => !current.has(fact)),
      [],
    );
  });
}
