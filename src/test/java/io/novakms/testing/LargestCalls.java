package io.novakms.testing;

import static io.novakms.testing.TestApp.object;
import static io.novakms.testing.TestApp.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.caller.CallerKeys;
import io.novakms.caller.NodeAddress;
import io.novakms.caller.NodeCaller;
import io.novakms.crypto.CryptoProviders;
import io.novakms.dev.DevCluster;
import io.novakms.devnet.AppHttp;
import io.novakms.devnet.CertificateAuthority;
import io.novakms.tool.ChannelUse;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The largest requests and responses that the default limits allow, for tests of fronts. */
public final class LargestCalls {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final int VALUE_BYTES = 784_632;

  private LargestCalls() {}

  /** Writes and reads the largest value and a full batch at {@code front}, in a channel. */
  public static void passInAChannel(DevCluster node, URI front, CertificateAuthority authority) {
    NodeCaller app =
        NodeCaller.asApp(
                new NodeAddress(front, node.node().wallet(), node.node().publicKey()),
                new CallerKeys(node.apps().get(0).keys(), CryptoProviders.available()),
                AppHttp.trusting(authority, LIMIT))
            .withChannels(ChannelUse.REQUIRE);
    String key = "k".repeat(2_048);
    ObjectNode largest = value(key, new byte[VALUE_BYTES]);
    ObjectNode batch = object();
    ArrayNode operations = batch.putArray("operations");
    for (int i = 0; i < 100; i++) {
      operations.add(value("row" + i, new byte[VALUE_BYTES / 101]).put("op", "put"));
    }

    app.call("PUT", "/kms/data", Optional.of(largest), LIMIT);
    JsonNode read = app.call("GET", "/kms/data?key=" + key, Optional.empty(), LIMIT);
    JsonNode written = app.call("POST", "/kms/batch", Optional.of(batch), LIMIT);

    assertThat(read.get("value")).isEqualTo(largest.get("value"));
    assertThat(written.get("results").findValuesAsString("status"))
        .hasSize(100)
        .containsOnly("200");
  }
}
