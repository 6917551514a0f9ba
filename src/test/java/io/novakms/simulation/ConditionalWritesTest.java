package io.novakms.simulation;

import static io.novakms.simulation.SimulatedSettings.NO_JOURNAL;
import static io.novakms.simulation.SimulatedSettings.and;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Writes that start from what is there, at whatever node of a cluster they are asked for. */
@Tag("ci")
class ConditionalWritesTest {
  private static final String WALLET = "wallet/eth/app/main";

  private QuietNodes nodes;
  private AppClient app;

  ConditionalWritesTest() {
    start(Map.of());
  }

  private void start(Map<String, String> relaxed) {
    nodes = new QuietNodes(3, 3, and(relaxed, Map.of("RATE_LIMIT_PER_MINUTE", "100000"))).serving();
    app = nodes.app();
    // Each node asks the others first what they are.
    nodes.pass(Duration.ofMinutes(1));
  }

  @AfterEach
  void end() {
    nodes.close();
  }

  @Test
  void valueIsCreatedOnceWhereverItIsAskedFor() {
    JsonNode created = ok(put(0, value("k", "1").put("if_absent", true)));

    for (int node = 0; node < 3; node++) {
      assertConflict(put(node, value("k", "2").put("if_absent", true)), created);
      JsonNode read = ok(get(node, "k&consistent=true"));
      assertThat(text(read)).isEqualTo("1");
      assertThat(read.path("version")).isEqualTo(created.path("version"));
    }
    ok(call(1, "DELETE", key("k").set("if_version", created.path("version"))));
    ok(put(2, value("k", "3").put("if_absent", true)));
  }

  @Test
  void valueIsReplacedOnlyInThePlaceOfTheOneThatTheRequestStartsFrom() {
    JsonNode first = ok(put(0, value("k", "1")));
    JsonNode second = ok(put(1, value("k", "2").set("if_version", first.path("version"))));

    assertConflict(put(2, value("k", "3").set("if_version", first.path("version"))), second);
    assertConflict(call(0, "DELETE", key("k").set("if_version", first.path("version"))), second);
    assertThat(text(ok(get(2, "k&consistent=true")))).isEqualTo("2");
  }

  @Test
  void requestThatIsRepeatedAtAnotherNodeEndsAsIfItHadBeenSentOnce() {
    ObjectNode create = value("k", "1").put("if_absent", true).put("id", "a");
    JsonNode created = ok(put(0, create));

    assertThat(ok(put(1, create)).path("version")).isEqualTo(created.path("version"));
    assertConflict(put(2, value("k", "1").put("if_absent", true).put("id", "b")), created);
  }

  /** A page of claims ends after 256 keys. */
  @Test
  void repeatedRequestIsKnownAfterEachNodeHasRestarted() {
    repeatAfterRestarts(260, 1);
  }

  /** A page of claims ends after 1 MiB, too. */
  @Tag("long")
  @Test
  void repeatedRequestWithALongValueIsKnownAfterEachNodeHasRestarted() {
    repeatAfterRestarts(5, 300_000);
  }

  private void repeatAfterRestarts(int keys, int bytes) {
    // Without journals, only the other members' pages can return the ids.
    nodes.close();
    start(NO_JOURNAL);
    List<ObjectNode> creations =
        IntStream.range(0, keys)
            .mapToObj(i -> value("k" + (1000 + i), new byte[bytes]).put("if_absent", true))
            .map(creation -> creation.put("id", "first"))
            .toList();
    Machine first = nodes.machines().get(0);
    nodes.within(
        app.process(),
        () -> creations.stream().map(one -> ok(app.call(first, "PUT", "/kms/data", one))).toList());

    for (Machine node : nodes.machines()) {
      node.kill();
      node.start();
      nodes.becomes(node::isOpen);
      nodes.pass(Duration.ofSeconds(45));
    }

    ObjectNode last = creations.get(keys - 1);
    ok(put(1, last));
    assertThat(put(2, last.put("id", "second")).status()).isEqualTo(409);
  }

  @ParameterizedTest
  @CsvSource({"majority, 2", "all, 3"})
  void plainWriteThatMeetsAPromiseIsInAsManyStoresAsItsConcernDemands(String concern, int least) {
    // The ballot of a clock that is ahead is later than the plain write that follows.
    nodes.machines().get(1).clock().setOffset(Duration.ofSeconds(8));
    assertThat(put(1, value("k", "1").put("if_version", "of-no-value")).status()).isEqualTo(409);

    nodes.within(
        app.process(),
        () -> {
          ObjectNode write = value("k", "2").put("write_concern", concern);
          JsonNode written = ok(app.call(nodes.machines().get(0), "PUT", "/kms/data", write));
          assertThat(written.path("replicas").asInt()).isGreaterThanOrEqualTo(least);
          return assertThat(nodes.machines())
              .flatMap(node -> History.contents(node).values())
              .filteredOn(held -> held.updatedAtMs() == written.path("updated_at_ms").asLong())
              .hasSizeGreaterThanOrEqualTo(written.path("replicas").asInt());
        });
  }

  @Test
  void walletIsWrittenOnceAndItsAddressFollowsFromTheKey() {
    byte[] key = new byte[32];
    key[31] = 1;
    // The address of the private key 1.
    String address = "0x7e5f4552091a69125d5dfcb7b8c2659029395bdf";
    ok(put(0, value(WALLET + "/private_key", key)));

    ok(put(1, value(WALLET + "/private_key", key)));
    key[31] = 2;
    assertThat(put(2, value(WALLET + "/private_key", key)).status()).isEqualTo(409);
    assertThat(text(ok(get(1, WALLET + "/address")))).isEqualTo(address);
    assertThat(put(2, value(WALLET + "/address", address.replace('7', '8'))).status())
        .isEqualTo(409);
    ok(put(0, value(WALLET + "/address", address)));
    assertThat(text(ok(get(2, WALLET + "/address")))).isEqualTo(address);
  }

  private AppClient.Reply put(int node, JsonNode body) {
    return call(node, "PUT", body);
  }

  private AppClient.Reply call(int node, String method, JsonNode body) {
    return nodes.within(
        app.process(),
        () -> app.call(nodes.machines().get(node), method, "/kms/data", (ObjectNode) body));
  }

  private AppClient.Reply get(int node, String query) {
    return nodes.within(
        app.process(), () -> app.get(nodes.machines().get(node), "/kms/data?key=" + query));
  }

  private static JsonNode ok(AppClient.Reply reply) {
    assertThat(reply.status()).as(reply.toString()).isEqualTo(200);
    return reply.body();
  }

  private static void assertConflict(AppClient.Reply refused, JsonNode there) {
    assertThat(refused.status()).as(refused.toString()).isEqualTo(409);
    assertThat(refused.code()).isEqualTo("conflict");
    assertThat(refused.body().path("version")).isEqualTo(there.path("version"));
    // What was found may have been decided anew, which gives it a later time.
    assertThat(refused.body().path("updated_at_ms").asLong())
        .isGreaterThanOrEqualTo(there.path("updated_at_ms").asLong());
  }

  private static ObjectNode key(String key) {
    return JsonNodeFactory.instance.objectNode().put("key", key);
  }

  private static ObjectNode value(String key, String value) {
    return value(key, value.getBytes());
  }

  private static ObjectNode value(String key, byte[] value) {
    return key(key).put("value", Base64.getEncoder().encodeToString(value));
  }

  private static String text(JsonNode read) {
    return new String(Base64.getDecoder().decode(read.path("value").stringValue(null)));
  }
}
