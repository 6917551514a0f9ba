package io.novakms.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.auth.NotAdminException;
import io.novakms.cli.TestShell.Result;
import io.novakms.crypto.StrictJson;
import io.novakms.dev.DevCluster;
import io.novakms.dev.DevSetup;
import io.novakms.testing.TlsEnd;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * {@code registry transfer} asks a real node through a front that changes requests or responses.
 */
@Tag("ci")
class HandoverBehindFrontTest extends WithAppOnAnvil {
  @AutoClose private static final DevCluster NODE = new DevSetup().start();

  @AutoClose private final TlsEnd front = new TlsEnd(NODE.url());

  @Test
  void onlyARefusalThatTheNodeSignedForThisKeyAndRequestCounts() throws IOException {
    String next = handOver();
    List<TlsEnd.Told> refusals = new ArrayList<>();
    Result honest =
        check(
            next,
            (node, asked) -> {
              refusals.add(node.ask(asked));
              return refusals.get(refusals.size() - 1);
            });
    assertThat(honest.json().path("outcome").asString()).isEqualTo("finished");
    TlsEnd.Told earlier = refusals.get(0);

    Map<String, TlsEnd.Mischief> fronts =
        Map.of(
            "unsigned, as by an older node",
                (node, asked) -> new TlsEnd.Told(403, Map.of(), earlier.body()),
            "malformed",
                (node, asked) ->
                    new TlsEnd.Told(403, Map.of(NotAdminException.HEADER, "0x12"), earlier.body()),
            "replayed", (node, asked) -> earlier,
            "for an altered request",
                (node, asked) ->
                    node.ask(
                        new TlsEnd.Asked(
                            asked.method(),
                            asked.target().replaceFirst("digest=\\w+", "digest=" + "0".repeat(64)),
                            asked.headers(),
                            asked.body())));
    fronts.forEach(
        (name, mischief) -> {
          Result result = check(next, mischief);
          assertThat(result.status()).as(name).isEqualTo(1);
          assertThat(result.err()).as(name).contains("not an admin", "app 2 was not checked");
          assertThat(StrictJson.value(result.out()).path("unchecked_apps")).hasToString("[2]");
        });
  }

  /** Lists the node at the front's URL, and gives the contracts to a wallet that it returns. */
  private String handOver() throws IOException {
    change("enroll", "1.0").ok();
    change(
            "register",
            "--as-node",
            "--wallet",
            NODE.node().wallet(),
            "--tee-pubkey",
            NODE.node().publicKey().hex(),
            "--url",
            front.url())
        .ok();
    // The second of anvil's funded accounts.
    String next = "0x70997970c51812dc3a010c7d01b50e0d17dc79c8";
    Path key =
        Files.writeString(
            directory.resolve("next.key"),
            "59c6995e998f97a5a0044966f0945389dc9e86dae88c7a8412f4603b6b78690d");
    change("transfer", next).ok();
    change("accept", "--key", key).ok();
    return next;
  }

  private Result check(String next, TlsEnd.Mischief mischief) {
    front.does(
        (node, asked) ->
            asked.target().startsWith("/apps/") ? mischief.answer(node, asked) : node.ask(asked));
    return change("transfer", next, "--json");
  }
}
