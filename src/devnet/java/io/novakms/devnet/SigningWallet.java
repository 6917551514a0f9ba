package io.novakms.devnet;

import io.novakms.model.Hex;
import io.novakms.model.Wallet;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.List;
import org.web3j.abi.TypeReference;
import org.web3j.abi.datatypes.Address;
import org.web3j.abi.datatypes.Utf8String;
import org.web3j.abi.datatypes.generated.Bytes32;
import org.web3j.abi.datatypes.generated.Uint8;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/**
 * A wallet of an app that is nothing but the name of a signing key: nodes sign, and nobody has its
 * private key.
 */
final class SigningWallet {
  private static final long TRANSFER_GAS = 21_000;
  private static final BigInteger FEE_MARGIN = BigInteger.TWO;
  private static final int SIGNATURE_BYTES = 65;

  private final DevChain chain;
  private final AppClient node;
  private final String key;

  /** The one behind {@code key}, as {@code node} has it. */
  SigningWallet(DevChain chain, AppClient node, String key) {
    this.chain = chain;
    this.node = node;
    this.key = key;
  }

  /** Its address. */
  Wallet address() {
    return node.address(key);
  }

  /**
   * Gives it one ether, and sends {@code wei} of that to {@code receiver}.
   *
   * @return who sent the transaction, as the chain has it
   */
  Wallet pay(Wallet receiver, BigInteger wei) {
    RpcClient rpc = chain.rpc();
    Wallet sender = address();
    chain.fund(sender, DevChain.ONE_ETHER);
    BigInteger fee = Contract.number(rpc.call("eth_gasPrice")).multiply(FEE_MARGIN);
    ObjectNode transaction =
        JsonNodeFactory.instance
            .objectNode()
            .put("chain_id", chain.chainId())
            .put(
                "nonce",
                rpc.call("eth_getTransactionCount", sender.address(), "pending").asString())
            .put("max_fee_per_gas", fee.toString())
            .put("max_priority_fee_per_gas", fee.toString())
            .put("gas_limit", TRANSFER_GAS)
            .put("to", receiver.address())
            .put("value", wei.toString())
            .put("data", "0x");
    JsonNode signed = node.sign(key, "transaction", transaction);
    String hash = rpc.call("eth_sendRawTransaction", signed.path("raw_transaction")).asString();
    return Wallet.parse(Contract.receipt(rpc, hash).path("from").asString());
  }

  /** Whom a contract takes for the one who signed {@code message}, once the node did. */
  Wallet signerByContract(String message) {
    byte[] signature =
        Hex.decode(
            node.sign(key, "message", StringNode.valueOf(message)).path("signature").asString(),
            SIGNATURE_BYTES);
    Address signer =
        (Address)
            Contract.deploy(chain.rpc(), DevChain.OWNER, "MessageSigner")
                .call(
                    "signerOf",
                    List.of(new TypeReference<Address>() {}),
                    new Utf8String(message),
                    new Bytes32(Arrays.copyOf(signature, 32)),
                    new Bytes32(Arrays.copyOfRange(signature, 32, 64)),
                    new Uint8(signature[64]))
                .get(0);
    return Wallet.parse(signer.getValue());
  }
}
