// An account as an EIP-1193 provider, for libraries that take no viem account or ethers signer.
import { Connection } from './connection.js';
import { PolicyDenied, Refused } from './errors.js';
import { fromHex, type Hex } from './ethereum.js';
import { isObject, optionalText, parseObject } from './json.js';
import { chainOf, INTERNAL_ERROR, ProviderRpcError, type Chain, type Rpc } from './rpc.js';
import { countOf, withSigned } from './sending.js';
import { snapshot } from './snapshot.js';
import type { KmsAccount } from './viem.js';

const UNAUTHORIZED = 4100;
const UNSUPPORTED_METHOD = 4200;
const METHOD_NOT_FOUND = -32601;
const INVALID_PARAMS = -32602;
const OF_WALLETS = /^(wallet_|personal_|eth_sign|eth_decrypt|eth_getEncryptionPublicKey)/;
/** viem tries these, and falls back or reports its first error only if they are "not found". */
const PROBED = ['wallet_sendTransaction', 'wallet_sendCalls'];

/** A provider of EIP-1193. Its account and chain never change, so it emits only `connect` and `disconnect`. */
export interface Eip1193Provider {
  request: (request: { readonly method: string; readonly params?: unknown }) => Promise<unknown>;
  on: (event: string, listener: (...values: never[]) => void) => Eip1193Provider;
  removeListener: (event: string, listener: (...values: never[]) => void) => Eip1193Provider;
}

/**
 * Returns a provider that signs with `account` and passes all other methods to `rpc`. Concurrent
 * calls of `eth_sendTransaction` take their nonces in turn, so a denial delays no other transaction.
 * A denial is a `ProviderRpcError` with the code 4100, whose `cause` is the `PolicyDenied`.
 * An error of the chain keeps its code, and 4900 means that the chain did not answer.
 */
export function eip1193Provider(account: KmsAccount, rpc: Rpc): Eip1193Provider {
  const { call, events } = new Connection(chainOf(rpc));
  const provider: Eip1193Provider = {
    request: ({ method, params }) =>
      perform(account, call, method, params).catch((error: Error & { code?: unknown }) => {
        if (typeof error.code === 'number') throw error;
        throw new ProviderRpcError(codeOf(error), error.message, undefined, error);
      }),
    on(event, listener) {
      events.on(event, listener as () => void);
      return provider;
    },
    removeListener(event, listener) {
      events.removeListener(event, listener as () => void);
      return provider;
    },
  };
  return provider;
}

async function perform(
  account: KmsAccount,
  chain: Chain,
  method: string,
  given: unknown,
): Promise<unknown> {
  const params = snapshot(given);
  const [first, second] = Array.isArray(params) ? (params as unknown[]) : [];
  switch (method) {
    case 'eth_accounts':
    case 'eth_requestAccounts':
      return [account.address];
    case 'personal_sign':
      return signMessage(account, second, first);
    case 'eth_sign':
      return signMessage(account, first, second);
    case 'eth_signTypedData':
    case 'eth_signTypedData_v3':
    case 'eth_signTypedData_v4': {
      const typedData = typeof second === 'string' ? parseObject(second) : second;
      if (!isObject(typedData)) throw new TypeError(`${method} takes an address and typed data`);
      checkAddress(account, first);
      return account.signTypedData(typedData);
    }
    case 'eth_signTransaction':
    case 'eth_sendTransaction': {
      if (!isObject(first)) throw new TypeError(`${method} takes a transaction`);
      checkAddress(account, first.from ?? account.address);
      if (method === 'eth_sendTransaction')
        return withSigned(account, chain, first, (raw) => chain('eth_sendRawTransaction', [raw]));
      // A transaction that is not sent must not use up a nonce in the queue.
      const nonce = first.nonce ?? (await countOf(chain, account.address, 'pending'));
      return withSigned(account, chain, { ...first, nonce }, (raw) => Promise.resolve(raw));
    }
    default:
      if (!OF_WALLETS.test(method)) return chain(method, params);
      throw new ProviderRpcError(
        PROBED.includes(method) ? METHOD_NOT_FOUND : UNSUPPORTED_METHOD,
        `a key of Nova KMS does not support ${method}`,
      );
  }
}

/** As in wallets, hex stands for bytes, and the signature always has the prefix of EIP-191. */
function signMessage(account: KmsAccount, address: unknown, data: unknown): Promise<Hex> {
  if (typeof data !== 'string') throw new TypeError('the message must be hex or text');
  checkAddress(account, address);
  const isHex = /^0x[\da-f]*$/i.test(data) && data.length % 2 === 0;
  return account.signMessage({ message: isHex ? { raw: fromHex('message', data) } : data });
}

function checkAddress({ address }: KmsAccount, given: unknown): void {
  if (optionalText(given)?.toLowerCase() !== address.toLowerCase())
    throw new ProviderRpcError(UNAUTHORIZED, `this provider signs only for ${address}`);
}

function codeOf(error: Error): number {
  if (error instanceof PolicyDenied) return UNAUTHORIZED;
  const isInvalid = [Refused, TypeError, SyntaxError, RangeError].some(
    (kind) => error instanceof kind,
  );
  return isInvalid ? INVALID_PARAMS : INTERNAL_ERROR;
}
