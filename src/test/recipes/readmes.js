// The functions in the clients' READMEs that empty a Safe and a smart account.
import { readFileSync, writeFileSync } from 'node:fs';
import { SLOW } from './geth.js';
import { chain, nodeVariables } from './lab.js';
import { inRepository, run } from './programs.js';

const PYTHON = process.env.NOVA_KMS_PYTHON;
export const NEEDS_PYTHON = PYTHON ? SLOW : { skip: 'NOVA_KMS_PYTHON is not set' };

function example(client) {
  const readme = readFileSync(inRepository(`clients/${client}/README.md`), 'utf8');
  return /### Empty a Safe or a smart account.*?```\w+\n(.*?)```/s.exec(readme)[1];
}

// .ci/recipes runs a copy of this directory, so the file lands under target.
const file = new URL('readme-example.js', import.meta.url);
writeFileSync(
  file,
  example('typescript').replace("'nova-kms'", "'../../../clients/typescript/dist/index.js'"),
);
export const { deploySmartAccount, emptySafe, emptySmartAccount } = await import(file);

/** Calls a function of the Python README with a `w3`, the account of a key, and `args`. */
export const inPython = (name, key, policy, ...args) =>
  run(
    PYTHON,
    [
      '-c',
      `${example('python')}
import json, sys
from nova_kms import NovaKms
from web3 import Web3, middleware
url, key, policy, *args = json.loads(sys.argv[1])
address = Web3.to_checksum_address
args = [[*map(address, arg)] if isinstance(arg, list) else address(arg) for arg in args]
owner = NovaKms.configured().account(key, policy=policy)
w3 = Web3(Web3.HTTPProvider(url, {"timeout": 120}))
w3.middleware_onion.inject(middleware.SignAndSendRawMiddlewareBuilder.build(owner), layer=0)
${name}(w3, owner, *args)`,
      JSON.stringify([chain.url, key, policy, ...args]),
    ],
    nodeVariables,
  );
