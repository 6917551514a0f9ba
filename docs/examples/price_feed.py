"""Deploys KeyProofVerifier and ExamplePriceFeed, and reports a price as the app.

Run it in the repository's root after `mvn generate-test-resources`, against a test chain with an
unlocked account. It reads RPC_URL, KMS_REGISTRY_ADDRESS, NODES (the nodes' URLs, separated by
blanks) and the client's settings.
"""

import json
import os
from pathlib import Path
from urllib.request import urlopen

from nova_kms import NovaKms
from web3 import Web3, middleware
from web3.contract import Contract

w3 = Web3(Web3.HTTPProvider(os.environ["RPC_URL"]))
w3.eth.default_account = w3.eth.accounts[0]
mined, checksummed = w3.eth.wait_for_transaction_receipt, Web3.to_checksum_address


def deploy(name: str, *arguments: object) -> Contract:
    code = json.loads(Path(f"target/solidity/{name}.json").read_text())
    receipt = mined(w3.eth.contract(**code).constructor(*arguments).transact())
    return w3.eth.contract(receipt.contractAddress, abi=code["abi"])


# Anyone can deploy the verifier and submit the endorsements.
verifier = deploy("KeyProofVerifier", checksummed(os.environ["KMS_REGISTRY_ADDRESS"]))
for url in os.environ["NODES"].split():
    node = json.load(urlopen(f"{url}/.well-known/cluster-key"))
    statement = checksummed(node["signer"]), node["latest_generation"]
    mined(verifier.functions.endorse(*statement, [node["signature"]]).transact())

# The app passes its proof with each call. This key has no policy, so its policy hash is zero.
kms = NovaKms.configured()
reporter, key = kms.account("reporter"), kms.public_key("reporter", proof=True).proof
feed = deploy("ExamplePriceFeed", verifier.address, key["app_id"], bytes(32))
mined(w3.eth.send_transaction({"to": reporter.address, "value": 10**17}))
w3.middleware_onion.inject(middleware.SignAndSendRawMiddlewareBuilder.build(reporter), layer=0)
public_key = bytes.fromhex(key["public_key"])
report = feed.functions.report(42, public_key, key["generation"], key["proof"]["signature"])
mined(report.transact({"from": reporter.address}))
print(feed.functions.price().call())  # 42
