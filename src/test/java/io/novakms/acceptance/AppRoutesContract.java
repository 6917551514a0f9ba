package io.novakms.acceptance;

import static io.novakms.http.ErrorShape.assertRefused;
import static io.novakms.testing.TestApp.DATA;
import static io.novakms.testing.TestApp.DERIVE;
import static io.novakms.testing.TestApp.PUBLIC_KEY;
import static io.novakms.testing.TestApp.SIGN;
import static io.novakms.testing.TestApp.object;
import static io.novakms.testing.TestApp.text;
import static io.novakms.testing.TestApp.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.novakms.devnet.DevChain;
import io.novakms.model.Wallet;
import io.novakms.testing.RawHttp.Answer;
import io.novakms.testing.TestApp;
import io.novakms.testing.TestApp.Exchange;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** What apps ask. */
interface AppRoutesContract extends NodeContract {
  @Test
  default void keyIsTheSameEachTimeAndAnotherForAnotherPath() {
    byte[] key = derive(app(), "wallet/0");

    assertThat(key).hasSize(32).isEqualTo(derive(app(), "wallet/0"));
    assertThat(key).isNotEqualTo(derive(app(), "wallet/1"));
  }

  /** From nothing to a transaction on a chain, by an address that nobody has the key of. */
  @Test
  default void transactionThatTheNodeSignsIsMined() {
    DevChain chain = node().chain();
    JsonNode key = app().call("POST", PUBLIC_KEY, object().put("key", "treasury"));
    Wallet treasury = Wallet.parse(key.path("address").stringValue(null));
    chain.fund(treasury, DevChain.ONE_ETHER);
    ObjectNode asked = object().put("key", "treasury");
    asked
        .putObject("transaction")
        .put("chain_id", chain.chainId())
        .put(
            "nonce",
            chain.rpc().call("eth_getTransactionCount", treasury.address(), "latest").stringValue())
        .put("max_fee_per_gas", "20000000000")
        .put("max_priority_fee_per_gas", "1000000000")
        .put("gas_limit", 21_000)
        .put("to", DevChain.OWNER.address())
        .put("value", 1)
        .put("data", "0x");

    JsonNode signed = app().call("POST", SIGN, asked);

    String hash =
        chain
            .rpc()
            .call("eth_sendRawTransaction", signed.path("raw_transaction").stringValue(null))
            .stringValue();
    assertThat(hash).isEqualTo(signed.path("transaction_hash").stringValue(null));
    JsonNode receipt =
        await()
            .atMost(SingleNode.SOON)
            .until(
                () -> chain.rpc().call("eth_getTransactionReceipt", hash),
                mined -> !mined.isNull());
    assertThat(receipt.path("status").stringValue(null)).isEqualTo("0x1");
    assertThat(receipt.path("from").stringValue(null)).isEqualTo(treasury.address());
  }

  @Test
  default void anotherAppGetsAnotherKeyAndSeesNoValues() {
    app().call("PUT", DATA, value("mine", "alone"));
    TestApp other = node().newApp("other");

    assertThat(derive(other, "wallet/0")).isNotEqualTo(derive(app(), "wallet/0"));
    assertThat(other.read(DATA).path("count").asInt()).isZero();
    assertRefused(other.get(DATA + "/mine").answer(), 404, "not_found");
    app().call("DELETE", DATA, object().put("key", "mine"));
  }

  @Test
  default void valueIsWrittenReadListedAndDeleted() {
    app().call("PUT", DATA, value("greeting", "hello"));
    assertThat(text(app().read(DATA + "/greeting"))).isEqualTo("hello");
    assertThat(app().read(DATA).path("keys").toString()).contains("\"greeting\"");

    JsonNode deleted = app().call("DELETE", DATA, object().put("key", "greeting"));

    assertThat(deleted.path("deleted").asBoolean()).isTrue();
    assertRefused(app().get(DATA + "/greeting").answer(), 404, "not_found");
  }

  @Test
  default void answersAreSignedByTheNode() {
    Exchange exchange = app().get(DATA);

    assertThat(app().caller().signerOfAnswer(exchange.proof(), exchange.answer()))
        .isEqualTo(node().wallet());
  }

  @Test
  default void bodyThatIsTooLargeIsRefused() {
    Exchange refused = app().send("PUT", DATA, value("large", new byte[3 << 20]));

    assertRefused(refused.answer(), 413, "too_large");
  }

  /** A server asks for the body at once, or, as Payara does in chunks, when it has the first. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  default void bodyThatIsAnnouncedIsTaken(boolean chunked) {
    List<String> headers = new ArrayList<>(TestApp.headers(app().proof()));
    headers.add("Expect: 100-continue");
    String sealed = app().caller().sealText("{\"path\": \"wallet/0\"}").toString();
    byte[] body = sealed.getBytes(StandardCharsets.UTF_8);

    Answer answer =
        chunked
            ? http().sendChunked("POST", DERIVE, headers, body)
            : http().send("POST", DERIVE, headers, body);

    assertThat(answer.status()).as(answer.toString()).isEqualTo(200);
  }

  @Test
  default void bodyInPlainIsRefused() {
    Exchange refused = app().send("POST", DERIVE, app().proof(), "{\"path\": \"wallet/0\"}");

    assertRefused(refused.answer(), 400, "bad_request");
  }

  @Test
  default void strangersAreRefused() {
    assertRefused(http().send("GET", DATA), 403, "unauthorized");
    assertRefused(http().send("POST", DERIVE), 403, "unauthorized");
  }

  private static byte[] derive(TestApp app, String path) {
    JsonNode answer = app.call("POST", DERIVE, object().put("path", path));
    return Base64.getDecoder().decode(answer.path("key").asString());
  }
}
