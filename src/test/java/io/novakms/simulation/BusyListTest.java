package io.novakms.simulation;

import static io.novakms.simulation.DataCalls.ok;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.simulation.Regions.Distance;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** A long list at distant nodes, while the app creates 50 keys a second all over it. */
@Tag("ci")
class BusyListTest {
  private static final Duration BETWEEN_WRITES = Duration.ofMillis(20);

  @AutoClose final Regions regions = new Regions(Distance.FAR);
  private final Random random = new Random(1);
  private final List<String> acknowledged = new ArrayList<>();
  private boolean isListed;

  @Test
  void tenThousandKeysTakeAFewRoundTrips() {
    fill(10_000);

    Duration time = timeOfList("/kms/data", true);

    assertThat(time).isLessThan(Distance.FAR.roundTrip.multipliedBy(10));
  }

  void fill(int count) {
    for (int i = 0; i < count; i += 100) {
      regions.timeOf(regions.begin(Duration.ZERO, () -> create(0, 100)));
    }
    regions.nodes.pass(Duration.ofSeconds(5));
  }

  /** Lists at the first node, and checks that no key is missing that was acknowledged before. */
  Duration timeOfList(String path, boolean isBusy) {
    isListed = false;
    if (isBusy) {
      writeUntilListed(0);
    }
    regions.nodes.pass(Duration.ofSeconds(2));
    List<String> before = List.copyOf(acknowledged);
    Regions.Timed list =
        regions.calls.await(
            regions.begin(Duration.ZERO, () -> regions.calls.app.get(regions.calls.node(0), path)));
    isListed = true;
    List<String> keys = ok(list.reply()).get("keys").valueStream().map(JsonNode::asString).toList();
    assertThat(before).filteredOn(key -> Collections.binarySearch(keys, key) < 0).isEmpty();
    return list.time();
  }

  private void writeUntilListed(int number) {
    regions.begin(
        BETWEEN_WRITES,
        () -> {
          if (!isListed) {
            writeUntilListed(number + 1);
          }
          return create(number % 3, 1);
        });
  }

  private AppClient.Reply create(int node, int count) {
    List<String> keys = Stream.generate(this::randomKey).limit(count).toList();
    ObjectNode batch = JsonNodeFactory.instance.objectNode();
    keys.forEach(
        key ->
            batch.withArrayProperty("operations").add(DataCalls.value(key, "v").put("op", "put")));
    AppClient.Reply reply =
        regions.calls.app.call(regions.calls.node(node), "POST", "/kms/batch", batch);
    if (reply.isOk()
        && reply.body().findValuesAsString("status").stream().allMatch("200"::equals)) {
      acknowledged.addAll(keys);
    }
    return reply;
  }

  private String randomKey() {
    byte[] bytes = new byte[64];
    random.nextBytes(bytes);
    return HexFormat.of().formatHex(bytes);
  }
}
