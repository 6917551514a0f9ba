package io.novakms.signing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.novakms.crypto.SigningAlgorithm;
import io.novakms.crypto.SigningKey;
import io.novakms.crypto.StrictJson;
import io.novakms.devnet.Anvil;
import io.novakms.devnet.AnvilExtension;
import io.novakms.devnet.RpcClient;
import io.novakms.model.AppId;
import io.novakms.model.Hex;
import io.novakms.model.Wallet;
import io.novakms.secret.TestSecrets;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** What a real EVM says of signatures by keys that nobody has. */
@ExtendWith(AnvilExtension.class)
class SignedOnChainAnvilTest {
  /** The precompiled contract behind {@code ecrecover}. */
  private static final String ECRECOVER = "0x0000000000000000000000000000000000000001";

  private static final String TO = "0x3535353535353535353535353535353535353535";

  private final RpcClient chain;
  private final SigningKey key =
      TestSecrets.secret(0x5a)
          .keys()
          .signingKey(AppId.of(49), SigningAlgorithm.SECP256K1, "treasury");
  private final Wallet sender = key.address().orElseThrow();

  SignedOnChainAnvilTest(Anvil anvil) {
    this.chain = new RpcClient(anvil.url());
  }

  @ParameterizedTest
  @CsvSource({"0x2, true, false", "0x1, false, true", "0x0, false, false"})
  void transactionOfEachTypeIsMined(String type, boolean twoFees, boolean accessList) {
    chain.call("anvil_setBalance", sender.address(), "0xde0b6b3a7640000");
    ObjectNode fields =
        StrictJson.object("{}")
            .put("chain_id", chain.call("eth_chainId").stringValue())
            .put(
                "nonce",
                chain.call("eth_getTransactionCount", sender.address(), "latest").stringValue())
            .put("gas_limit", 100_000)
            .put("to", TO)
            .put("value", 1234)
            .put("data", "0x");
    if (twoFees) {
      fields.put("max_fee_per_gas", "20000000000").put("max_priority_fee_per_gas", 1);
    } else {
      fields.put("gas_price", "20000000000");
    }
    if (accessList) {
      ObjectNode entry = fields.putArray("access_list").addObject().put("address", TO);
      entry.putArray("storage_keys").add("0x" + "01".repeat(32));
    }
    EthereumTransaction transaction = EthereumTransaction.parse(fields);
    byte[] raw = transaction.signed(key.sign(transaction.input()));

    String hash = chain.call("eth_sendRawTransaction", Hex.encodePrefixed(raw)).stringValue();

    JsonNode receipt =
        await()
            .until(() -> chain.call("eth_getTransactionReceipt", hash), mined -> !mined.isNull());
    assertThat(receipt.path("status").stringValue(null)).isEqualTo("0x1");
    assertThat(receipt.path("from").stringValue(null)).isEqualTo(sender.address());
    assertThat(receipt.path("type").stringValue(null)).isEqualTo(type);
    assertThat(chain.call("eth_getTransactionByHash", hash).path("value").stringValue(null))
        .isEqualTo("0x4d2");
  }

  @Test
  void type4TransactionDelegatesTheAccountThatSignedItsAuthorization() {
    SigningKey authority =
        TestSecrets.secret(0x5a).keys().signingKey(AppId.of(49), SigningAlgorithm.SECP256K1, "eoa");
    String chainId = chain.call("eth_chainId").stringValue();
    Authorization authorization =
        Authorization.parse(
            StrictJson.object("{}").put("chainId", chainId).put("address", TO).put("nonce", 0));
    chain.call("anvil_setBalance", sender.address(), "0xde0b6b3a7640000");
    ObjectNode fields =
        StrictJson.object("{}")
            .put("chainId", chainId)
            .put("gas", 100_000)
            .put("maxFeePerGas", "20000000000")
            .put("maxPriorityFeePerGas", 1)
            .put("to", TO);
    fields.set("nonce", chain.call("eth_getTransactionCount", sender.address(), "latest"));
    fields
        .putArray("authorizationList")
        .add(authorization.signed(authority.sign(authorization.input())));
    EthereumTransaction transaction = EthereumTransaction.parse(fields);
    byte[] raw = transaction.signed(key.sign(transaction.input()));

    String hash = chain.call("eth_sendRawTransaction", Hex.encodePrefixed(raw)).stringValue();

    JsonNode receipt =
        await()
            .until(() -> chain.call("eth_getTransactionReceipt", hash), mined -> !mined.isNull());
    assertThat(receipt.path("type").stringValue(null)).isEqualTo("0x4");
    assertThat(chain.call("eth_getCode", authority.address().orElseThrow().address(), "latest"))
        .hasToString("\"0xef0100" + TO.substring(2) + "\"");
  }

  @Test
  void contractFindsTheAddressInAMessagesSignature() {
    Signable message =
        Signable.message(SigningAlgorithm.SECP256K1, "hello ✓".getBytes(StandardCharsets.UTF_8));
    String signature = Hex.encode(key.sign(message.input()));
    String v = "0".repeat(62) + signature.substring(128);
    String data = "0x" + Hex.encode(message.input()) + v + signature.substring(0, 128);

    JsonNode found = chain.call("eth_call", Map.of("to", ECRECOVER, "data", data), "latest");

    assertThat(found.stringValue()).endsWith(sender.address().substring(2));
  }
}
