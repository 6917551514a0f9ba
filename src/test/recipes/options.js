// The options that are generated for each recipe. Any choice of `sound` values must work without a
// warning, and these include the lowest gas limits that cause none. A `doubtful` value may also be
// refused or cause a warning. `undefined` leaves an option out, and an array repeats it.
import { zeroAddress } from 'viem';
import { entryPoint06Address, entryPoint07Address } from 'viem/account-abstraction';

export const USDC = '0x833589fCD6eDb6E08f4c7C32D4f71b54bdA02913';
export const WETH = '0x4200000000000000000000000000000000000006';
export const ROUTER = '0x2626664c2603336E57B271c5C0b26F421741e481';
const USDC_ON_ETHEREUM = '0xA0b86991c6218b36c1d19D4a2e9Eb0cE3606eB48';
const ROUTER_ON_ETHEREUM = '0x68b3465833fb72A70ecDF485E0e4C7bD8665Fc45';
const FIRST_ROUTER = '0xE592427A0AEce92De3Edee1F18E0157C05861564';
const NATIVE = `0x${'e'.repeat(40)}`;
const PAYEES = [`0x${'6a'.repeat(19)}01`, `0x${'6b'.repeat(19)}01`];

/** Returns a seeded generator of numbers from 0 to 1: Park and Miller's minimal standard. */
export function seeded(seed) {
  let state = (seed % 2_147_483_646) + 1;
  const random = () => (state = (state * 48_271) % 2_147_483_647) / 2_147_483_647;
  // The first number of a small seed is always near 0.
  random();
  return random;
}

/** A doubtful value whose logarithm is uniform. */
const between = (low, high, places) => (random) => (low * (high / low) ** random()).toFixed(places);

const COMMON = {
  'per-day': { sound: ['20', '499.999999'], doubtful: [undefined, '0.000001'] },
  'per-week': { sound: [undefined, '500'], doubtful: ['1'] },
  'max-fee': { sound: [undefined, '0.00005', '2'], doubtful: [between(2e-7, 2e-5, 18)] },
  token: { sound: [USDC], doubtful: [USDC_ON_ETHEREUM, NATIVE, ROUTER] },
  recovery: { sound: [], doubtful: [WETH, entryPoint07Address] },
};
const PAYMENTS = {
  ...COMMON,
  'per-payment': { sound: [undefined, '1', '0.000001'], doubtful: ['600'] },
  payee: { sound: [undefined, PAYEES], doubtful: [zeroAddress, USDC] },
};
const VALID_FOR = { sound: [undefined, '300', '31622400'], doubtful: ['299'] };

export const OPTIONS = {
  payer: { ...PAYMENTS, 'valid-for': VALID_FOR },
  trader: {
    ...COMMON,
    // The chain's clock runs ahead, so the router would refuse the shortest deadline.
    'valid-for': { ...VALID_FOR, sound: [undefined, '3600', '31622400'] },
    'require-deadline': { sound: ['true'], doubtful: [undefined] },
    router: { sound: [ROUTER], doubtful: [FIRST_ROUTER, ROUTER_ON_ETHEREUM, USDC] },
    buy: { sound: [WETH], doubtful: [NATIVE] },
    'buy-decimals': { sound: ['18'], doubtful: ['6'] },
    'pool-fee': { sound: ['500', '3000', ['3000', '500']], doubtful: ['5', '30', '2500'] },
    'max-price': { sound: ['3300', '3100.25'], doubtful: ['0.00037', '1000000000000000000000'] },
    'min-price': { sound: ['2700', '2900.5'], doubtful: ['0.0003', undefined] },
    'per-swap': { sound: [undefined, '0.0001', '20'], doubtful: [between(1e-6, 1e-3, 6)] },
    'sell-per-day': { sound: ['0.15', '0.00000004'], doubtful: [between(1e-18, 1e-7, 18)] },
  },
  'safe-owner': { ...PAYMENTS, safe: { sound: [], doubtful: [USDC, zeroAddress] } },
  'smart-account': {
    ...PAYMENTS,
    'entry-point': { sound: [], doubtful: [entryPoint06Address, entryPoint07Address, USDC] },
    'gas-headroom': { sound: ['true'], doubtful: [undefined] },
    'gas-per-day': { sound: ['0.005', '0.00005'], doubtful: [between(1e-7, 1e-4, 18)] },
    'operations-per-day': { sound: [undefined, '24'], doubtful: ['1', '3'] },
    'max-verification-gas': {
      sound: ['1000000', undefined],
      doubtful: [between(1e5, 2e6, 0), '1000000000'],
    },
    'max-call-gas': { sound: ['250000', undefined], doubtful: [between(21e3, 4e5, 0)] },
    'max-pre-verification-gas': { sound: ['160000', undefined], doubtful: [between(21e3, 3e5, 0)] },
  },
};

/** Returns options as the arguments of a command. */
export const wordsOf = (options) =>
  Object.entries(options).flatMap(([option, values]) =>
    [values ?? []].flat().map((value) => `--${option}=${value}`),
  );

/** Returns the doubtful values of a recipe, each with its option. */
export const doubtsOf = (recipe) =>
  Object.entries(OPTIONS[recipe]).flatMap(([option, { doubtful }]) =>
    doubtful.map((value) => [option, value]),
  );

/** Chooses sound values, and then applies `doubts`. Options without a sound value are left out. */
export function generate(recipe, random, doubts = []) {
  const sound = Object.entries(OPTIONS[recipe])
    .filter(([, { sound }]) => sound.length > 0)
    .map(([option, { sound }]) => [option, sound[Math.floor(random() * sound.length)]]);
  const doubtful = doubts.map(([option, value]) => [
    option,
    typeof value === 'function' ? value(random) : value,
  ]);
  return Object.fromEntries([...sound, ...doubtful]);
}
