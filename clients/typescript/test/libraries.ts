// Objects of viem and ethers go in unchanged, and the same libraries accept what comes out.
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import * as ethers from 'ethers';
import { PolicyDenied, type NovaKms } from 'nova-kms';
import { KmsSigner } from 'nova-kms/ethers';
import * as viem from 'viem';
import { getUserOperationHash, getUserOperationTypedData } from 'viem/account-abstraction';
import { base, celo, foundry } from 'viem/chains';
import { createSiweMessage, parseSiweMessage } from 'viem/siwe';

const PAYEE = viem.getAddress(`0x${'1a'.repeat(20)}`);
const TOKEN = '0x833589fCD6eDb6E08f4c7C32D4f71b54bdA02913';
const DOMAIN = { name: 'USD Coin', version: '2', chainId: 8453, verifyingContract: TOKEN } as const;
const accessList = [{ address: PAYEE, storageKeys: [viem.zeroHash] }];
const gasPrice = 10n ** 10n;

function struct(members: string) {
  return members.split(',').map((member) => {
    const [type = '', name = ''] = member.split(' ');
    return { name, type };
  });
}

const TYPED_DATA: [string, Record<string, ethers.TypedDataField[]>, Record<string, unknown>][] = [
  [
    'Permit',
    {
      Permit: struct('address owner,address spender,uint256 value,uint256 nonce,uint256 deadline'),
    },
    { owner: PAYEE, spender: PAYEE, value: viem.maxUint256, nonce: 0n, deadline: 2n ** 64n },
  ],
  [
    'PermitBatch',
    {
      PermitBatch: struct('PermitDetails[] details,address spender,uint256 sigDeadline'),
      PermitDetails: struct('address token,uint160 amount,uint48 expiration,uint48 nonce'),
    },
    {
      details: [{ token: TOKEN, amount: viem.maxUint160, expiration: 2 ** 48 - 1, nonce: 0 }],
      spender: PAYEE,
      sigDeadline: 1n,
    },
  ],
  [
    'TransferWithAuthorization',
    {
      TransferWithAuthorization: struct(
        'address from,address to,uint256 value,uint256 validAfter,uint256 validBefore,bytes32 nonce',
      ),
    },
    {
      from: PAYEE,
      to: PAYEE,
      value: 10n ** 18n,
      validAfter: 0n,
      validBefore: 1n,
      nonce: viem.keccak256('0x'),
    },
  ],
  [
    'All',
    { All: struct('bytes a,bytes4 b,int8 c,bool d,string e,uint8[2][] f') },
    { a: '0x', b: '0xABCDEF01', c: -128, d: true, e: 'ü', f: [[1, 2]] },
  ],
];

export async function libraries(
  t: TestContext,
  kms: NovaKms,
  anvil: string,
  name: string,
): Promise<void> {
  const transport = viem.http(anvil, { timeout: 60_000 });
  const chain = viem.createPublicClient({ chain: foundry, transport, pollingInterval: 20 });
  const funded = async (key: string, policy?: object) => {
    const account = await kms.account(`${name}/${key}`, { policy });
    await viem
      .createTestClient({ mode: 'anvil', transport })
      .setBalance({ address: account.address, value: 10n ** 20n });
    return account;
  };

  await t.test('viem transactions of types 0, 1, 2 and 4 are mined', async () => {
    const account = await funded('viem');
    const wallet = viem.createWalletClient({ account, chain: foundry, transport });
    const mined = async (hash: viem.Hash) => {
      const { status, type, from } = await chain.waitForTransactionReceipt({ hash });
      assert.deepEqual([status, viem.getAddress(from)], ['success', account.address]);
      return type;
    };
    const call = { to: PAYEE, value: 10n ** 16n, data: '0x01' } as const;
    assert.equal(await mined(await wallet.sendTransaction({ ...call, gasPrice })), 'legacy');
    assert.equal(
      await mined(await wallet.sendTransaction({ ...call, gasPrice, accessList })),
      'eip2930',
    );
    assert.equal(await mined(await wallet.sendTransaction(call)), 'eip1559');
    const authorization = await wallet.signAuthorization({
      contractAddress: PAYEE,
      executor: 'self',
    });
    assert.equal(
      await mined(await wallet.sendTransaction({ ...call, authorizationList: [authorization] })),
      'eip7702',
    );
    assert.equal(await chain.getCode({ address: account.address }), `0xef0100${'1a'.repeat(20)}`);

    const transaction = await wallet.prepareTransactionRequest(call);
    const { rawTransaction = '0x' } = await kms.sign(`${name}/viem`, { transaction });
    assert.equal(
      await mined(await wallet.sendRawTransaction({ serializedTransaction: rawTransaction })),
      'eip1559',
    );
  });

  await t.test('ethers transactions of types 0, 1, 2 and 4 are mined', async (t) => {
    const provider = new ethers.JsonRpcProvider(anvil, undefined, { cacheTimeout: -1 });
    t.after(() => provider.destroy());
    const signer = new KmsSigner(await funded('ethers')).connect(provider);
    const authorizationList = [await signer.authorize({ address: PAYEE, nonce: 4 })];
    for (const fields of [
      { type: 0 },
      { type: 1, accessList },
      { type: 2 },
      { type: 4, authorizationList },
    ]) {
      const { hash } = await signer.sendTransaction({ to: PAYEE, value: 10n ** 16n, ...fields });
      const { status, from } = await chain.waitForTransactionReceipt({ hash: hash as viem.Hash });
      assert.deepEqual([status, viem.getAddress(from)], ['success', signer.address]);
      assert.equal((await provider.getTransaction(hash))?.type, fields.type);
    }
    assert.equal(await provider.getCode(signer.address), `0xef0100${'1a'.repeat(20)}`);
    await assert.rejects(
      signer.signTransaction({ from: PAYEE, to: PAYEE, chainId: 1, gasLimit: 1 }),
      /'from'/,
    );
  });

  await t.test('writeContract works within a policy', async () => {
    const limits = {
      function: 'transfer(address,uint256)',
      arguments: [{ one_of: [PAYEE] }, { max: 50n }],
    };
    const transaction = {
      chain_id: foundry.id,
      to: [TOKEN],
      max_value: 0,
      max_fee: 10n ** 16n,
      ...limits,
    };
    const wallet = viem.createWalletClient({
      account: await funded('policy', { policy: 1, allow: [{ transaction }] }),
      chain: foundry,
      transport,
    });
    const transfer = (amount: bigint) =>
      wallet.writeContract({
        address: TOKEN,
        abi: viem.erc20Abi,
        functionName: 'transfer',
        args: [PAYEE, amount],
      });
    assert.equal(
      (await chain.waitForTransactionReceipt({ hash: await transfer(50n) })).status,
      'success',
    );
    await assert.rejects(
      transfer(51n),
      (error: viem.BaseError) => error.walk() instanceof PolicyDenied,
    );
  });

  const account = await kms.account('k');
  const { address } = account;

  await t.test("a chain's own fields are never dropped silently", async () => {
    const fields = {
      nonce: 0,
      gas: 21_000n,
      maxFeePerGas: 2n,
      maxPriorityFeePerGas: 1n,
      to: PAYEE,
    };
    const onBase = await account.signTransaction(
      { ...fields, chainId: base.id },
      { serializer: base.serializers.transaction },
    );
    assert.equal(ethers.Transaction.from(onBase).from, address);
    const withFeeToken = { ...fields, chainId: celo.id, feeCurrency: TOKEN };
    await assert.rejects(
      account.signTransaction(withFeeToken, { serializer: celo.serializers.transaction }),
      /types 0, 1, 2 and 4/,
    );
    await assert.rejects(
      account.signTransaction({ ...fields, chainId: 1, blobs: ['0x01'] }),
      /blobs/,
    );
  });

  await t.test('both libraries recover typed data and messages', async () => {
    const signer = new KmsSigner(account);
    const wallet = viem.createWalletClient({ account, transport });
    for (const [primaryType, types, message] of TYPED_DATA) {
      const data = { domain: DOMAIN, types, primaryType, message };
      assert.equal(
        await viem.recoverTypedDataAddress({
          ...data,
          signature: await wallet.signTypedData(data),
        }),
        address,
      );
      assert.equal(
        ethers.verifyTypedData(
          DOMAIN,
          types,
          message,
          await signer.signTypedData(DOMAIN, types, message),
        ),
        address,
      );
    }
    for (const message of ['0x1234', Uint8Array.of(0, 255)]) {
      assert.equal(ethers.verifyMessage(message, await signer.signMessage(message)), address);
    }
    assert.equal('sign' in account, false);
  });

  await t.test('no adapter signs a domain that lacks a declared member', async () => {
    const types = { EIP712Domain: struct('string name,uint256 chainId'), Note: struct('bool ok') };
    const data = { domain: { name: 'T' }, types, primaryType: 'Note', message: { ok: true } };

    await assert.rejects(account.signTypedData(data), /domain.chainId' is missing/);
    await assert.rejects(
      new KmsSigner(account).signTypedData(data.domain, types, data.message),
      /EIP712Domain/,
    );
  });

  await t.test('viem verifies ERC-4337 user operations and a sign-in', async () => {
    const gas = {
      callGasLimit: 1n,
      preVerificationGas: 1n,
      verificationGasLimit: 1n,
      maxFeePerGas: gasPrice,
      maxPriorityFeePerGas: 1n,
    };
    const userOperation = {
      sender: PAYEE,
      nonce: 2n ** 70n,
      callData: '0x01',
      signature: '0x',
      ...gas,
    } as const;
    const operation = { chainId: 1, entryPointAddress: TOKEN, userOperation } as const;
    const signature = await account.signTypedData(getUserOperationTypedData(operation));
    assert.equal(
      await viem.recoverAddress({
        hash: getUserOperationHash({ ...operation, entryPointVersion: '0.8' }),
        signature,
      }),
      address,
    );

    const raw = getUserOperationHash({ ...operation, entryPointVersion: '0.7' });
    const signIn = createSiweMessage({
      address,
      chainId: 1,
      domain: 'example.org',
      nonce: '12345678',
      uri: 'https://example.org',
      version: '1',
    });
    for (const message of [{ raw }, signIn]) {
      const signer = await viem.recoverMessageAddress({
        message,
        signature: await account.signMessage({ message }),
      });
      assert.equal(signer, parseSiweMessage(signIn).address);
    }
  });
}
