package io.novakms.http;

import static io.novakms.http.ErrorShape.assertRefused;
import static io.novakms.testing.TestApp.DATA;
import static io.novakms.testing.TestApp.text;
import static io.novakms.testing.TestApp.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.model.Hex;
import io.novakms.peer.PeerKind;
import io.novakms.quorum.Members;
import io.novakms.testing.RawHttp.Answer;
import io.novakms.testing.TestCaller;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Keys under which a plain write creates, and the wallets that the Capsule runtime keeps there. */
class CreateOnlyKeysTest extends ServedApp {
  private static final String KEY = "wallet/eth/app/main/private_key";
  private static final String ADDRESS = "wallet/eth/app/main/address";

  /** A key that the documents of many Ethereum tools show, and its address. */
  private static final String KNOWN_KEY =
      "ac0974bec39a17e36ba4a6b4d238ff944bacb478cbed5efcae784d7bf4f2ff80";

  private static final String KNOWN_ADDRESS = "0xf39fd6e51aad88f6f4ce6ab8827279cfffb92266";
  private static final String OTHER_ADDRESS = "0x70997970c51812dc3a010c7d01b50e0d17dc79c8";

  @Test
  void firstValueStaysAndTheSameAgainIsAnsweredAsWritten() {
    JsonNode first = write(KEY, "1");

    assertThat(write(KEY, "1")).isEqualTo(first);
    assertRefused(put(value(KEY, "2")), 409, "conflict");
    assertThat(read(KEY)).isEqualTo("1");
  }

  @Test
  void deletionMakesRoom() {
    write(KEY, "1");
    delete(KEY);

    write(KEY, "2");

    assertThat(read(KEY)).isEqualTo("2");
  }

  @Test
  void requestThatSaysWhatItStartsFromReplacesTheValue() {
    JsonNode first = write(KEY, "1");

    app.call("PUT", DATA, value(KEY, "2").set("if_version", first.path("version")));

    assertThat(read(KEY)).isEqualTo("2");
  }

  @Test
  void otherKeysAreWrittenAgainAndAgain() {
    for (String key : new String[] {"wallet/eth/app", "wallet/eth/other/private_key", "k"}) {
      write(key, "1");
      write(key, "2");
      assertThat(text(app.read(DATA + "?key=" + key))).isEqualTo("2");
    }
  }

  @Test
  void settingNamesOtherKeysOrNone() {
    restart(Map.of("KMS_CREATE_ONLY_KEYS", "once/"));
    write("once/k", "1");
    assertRefused(put(value("once/k", "2")), 409, "conflict");

    restart(Map.of("KMS_CREATE_ONLY_KEYS", "none"));
    app.call("PUT", DATA, value(KEY, Hex.decode(KNOWN_KEY)));
    assertRefused(app.get(DATA + "/" + ADDRESS), 404, "not_found");
    write(KEY, "2");
    assertThat(read(KEY)).isEqualTo("2");
  }

  @Test
  void addressFollowsFromTheBytesOfThePrivateKey() {
    assertAddressFollows(Hex.decode(KNOWN_KEY));
  }

  @ParameterizedTest
  @ValueSource(strings = {KNOWN_KEY, "0x" + KNOWN_KEY})
  void addressFollowsFromTheHexOfThePrivateKey(String key) {
    assertAddressFollows(key.getBytes(StandardCharsets.US_ASCII));
    assertAddressFollows(key.toUpperCase().replace("0X", "0x").getBytes(StandardCharsets.US_ASCII));
  }

  private void assertAddressFollows(byte[] key) {
    restart(Map.of());
    app.call("PUT", DATA, value(KEY, key));
    assertThat(read(ADDRESS)).isEqualTo(KNOWN_ADDRESS);
    assertThat(read(ADDRESS + "?consistent=true")).isEqualTo(KNOWN_ADDRESS);

    assertRefused(put(value(ADDRESS, OTHER_ADDRESS)), 409, "conflict");
    assertRefused(put(value(ADDRESS, OTHER_ADDRESS).put("if_absent", true)), 409, "conflict");

    write(ADDRESS, KNOWN_ADDRESS);
    assertThat(read(ADDRESS)).isEqualTo(KNOWN_ADDRESS);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "a private key",
        "0000000000000000000000000000000000000000000000000000000000000000",
        "fffffffffffffffffffffffffffffffebaaedce6af48a03bbfd25e8cd0364141",
        "ac0974bec39a17e36ba4a6b4d238ff944bacb478cbed5efcae784d7bf4f2ff"
      })
  void noAddressFollowsFromWhatIsNoPrivateKey(String value) {
    write(KEY, value);

    assertRefused(app.get(DATA + "/" + ADDRESS), 404, "not_found");
    write(ADDRESS, OTHER_ADDRESS);
    assertThat(read(ADDRESS)).isEqualTo(OTHER_ADDRESS);
  }

  @Test
  void plainWritesReplaceBesideAMemberThatKnowsNoConditions() {
    restart(Map.of("KMS_WRITE_CONCERN", "local", "KMS_WRITE_TIMEOUT_MS", "100"));
    TestCaller peer = joinPeer();
    node.world.peerKind = PeerKind.NATIVE;
    node.catchUp.know(new Members(Set.of(peer.wallet()), Set.of()));

    write(KEY, "1");
    write(KEY, "2");

    assertThat(read(KEY)).isEqualTo("2");
    Answer conditional = put(value("k", "1").put("if_absent", true)).answer();
    assertRefused(conditional, 503, "undecided");
    assertThat(Integer.parseInt(conditional.header("Retry-After"))).isPositive();
  }
}
