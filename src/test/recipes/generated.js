// A recipe that `policy new` accepts without a warning must do its job, and let the funds out. The
// short form has a fixed seed. The long form has a new one, and tries every doubtful value.
import assert from 'node:assert/strict';
import { randomInt } from 'node:crypto';
import { describe, it } from 'node:test';
import { Policy } from '../../../clients/typescript/dist/index.js';
import { SLOW } from './geth.js';
import { commonOptions, JOBS } from './jobs.js';
import { kms } from './lab.js';
import { doubtsOf, generate, OPTIONS, seeded, wordsOf } from './options.js';
import { IS_LONG, novaKms } from './programs.js';

const SEED = Number(process.env.NOVA_KMS_SEED ?? (IS_LONG ? randomInt(2 ** 30) : 1));
const USAGE_ERROR = 2;
const LOWEST_GAS = [
  ['max-verification-gas', '1000000'],
  ['max-call-gas', '250000'],
  ['max-pre-verification-gas', '160000'],
];

/** Returns the cases of a recipe, each as its doubtful values. */
function casesOf(recipe, random) {
  const doubts = doubtsOf(recipe);
  if (!IS_LONG) {
    const doubt = doubts[Math.floor(random() * doubts.length)];
    return ['trader', 'smart-account'].includes(recipe) ? [[], [doubt]] : [[]];
  }
  // A value that is drawn from a range gets several tries.
  const tries = doubts.flatMap((doubt) =>
    Array(typeof doubt[1] === 'function' ? 3 : 1).fill([doubt]),
  );
  return [[], [], [], [], ...tries];
}

export default () =>
  describe(`generated options, with NOVA_KMS_SEED=${SEED}`, SLOW, () => {
    const random = seeded(SEED);
    let keys = 0;

    /** Runs the command, and returns its objection, if any, and a function that runs the job. */
    async function write(recipe, generated) {
      const options = { ...commonOptions(recipe), ...generated };
      const { stdout, stderr, code } = await novaKms(
        'policy',
        'new',
        recipe,
        ...wordsOf(options),
      ).catch((error) => (error.code === USAGE_ERROR ? error : Promise.reject(error)));
      return {
        objection: code ? stderr : /^Warning: .*/m.exec(stderr)?.[0],
        async job() {
          const agent = await kms.account(`generated/${keys++}`, { policy: new Policy(stdout) });
          await JOBS[recipe](agent, options);
        },
      };
    }

    for (const recipe of Object.keys(OPTIONS)) {
      for (const doubts of casesOf(recipe, random)) {
        // The first operation of an account needs the most gas, so it always runs at the minimums.
        const fixed = recipe === 'smart-account' && doubts.length === 0 ? LOWEST_GAS : [];
        const options = generate(recipe, random, [...fixed, ...doubts]);

        it(`${recipe} ${wordsOf(options).join(' ')}`, async (t) => {
          const { objection, job } = await write(recipe, options);

          if (doubts.length > 0 && objection) return t.diagnostic(objection.split('\n', 2).join(' '));
          assert.equal(objection, undefined);
          await job();
        });
      }
    }

    it('warns of a verification gas with which the account is never deployed', async () => {
      const options = generate('smart-account', random, [['max-verification-gas', '150000']]);
      const { objection, job } = await write('smart-account', {
        ...options,
        'accept-warnings': 'true',
      });

      assert.match(objection, /too low to deploy the account/);
      await assert.rejects(job, /AA13|AA26/);
    });
  });
