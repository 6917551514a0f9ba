package io.novakms.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.novakms.cli.TestShell.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Locks through the command, at real nodes, of which one comes from release 1.11.0 and goes back.
 */
@Tag("long")
class LocksWithReleaseIT {
  private static final String KEY = "agent";

  @AutoClose private final OperatedCluster cluster = new OperatedCluster();

  @Test
  void locksStartWithTheLastUpgradeAndNoNodeGoesBackPastThem() throws IOException {
    cluster.start(
        LocksWithReleaseIT.class,
        Map.of("KMS_GATE_LEASE_SECONDS", "60"),
        List.of(Release.present(), Release.present(), Release.previous()));
    OperatedNode first = cluster.nodes().get(0);
    OperatedNode last = cluster.nodes().get(2);
    String wallet = last.contact().wallet().address();
    byte[] key = derive(last);
    eventually(() -> assertThat(key("disable", KEY).err()).contains("2.0.0", wallet));

    replace(last, Release.present());
    eventually(() -> key("disable", KEY).ok());
    for (OperatedNode node : cluster.nodes()) {
      assertThatThrownBy(() -> derive(node)).hasMessageContaining("was disabled by");
    }

    last.stop();
    Map<Path, Integer> journal = segments(last);
    last.install(Release.previous());
    last.start();
    eventually(() -> assertThat(reason(last)).isEqualTo("journal_unusable"));
    assertThat(last.log()).contains("later release");
    assertThat(segments(last)).isNotEmpty().isEqualTo(journal);

    // Without its journal, it still has the master secret.
    last.stop();
    Files.move(last.file("data"), last.file("aside"));
    last.start();
    eventually(() -> assertThat(reason(last)).isEqualTo("journal_lost"));
    eventually(() -> assertThat(first.status().toString()).contains("member_ignores_locks"));
    Result pending = key("disable", "other");
    assertThat(pending.status()).as(pending.err()).isEqualTo(3);
    assertThat(pending.err()).contains(wallet);
    assertThat(last.isHealthy()).isFalse();

    key("enable", "other");
    key("enable", KEY).ok();
    eventually(() -> assertThat(derive(last)).isEqualTo(key));
    eventually(() -> assertThat(last.status().at("/node/vouches").asBoolean()).isTrue());

    // Its new journal has no key record, and it compares its data with the others.
    replace(last, Release.previous());
    assertThat(last.log()).doesNotContain("bad_app_id");
  }

  private Result key(String... arguments) {
    Stream<String> line =
        Stream.of(new String[] {"key"}, arguments, new String[] {"--app", "2"}).flatMap(Stream::of);
    return cluster.asOwner().run(line.toArray());
  }

  private byte[] derive(OperatedNode node) {
    return cluster.client(node).derive(KEY, "", 32);
  }

  private static String reason(OperatedNode node) {
    return node.status().at("/node/reason").asString();
  }

  private static void replace(OperatedNode node, Release release) {
    node.stop();
    node.install(release);
    node.start();
    await().atMost(Clusters.DEADLINE).until(node::isHealthy);
  }

  private static Map<Path, Integer> segments(OperatedNode node) throws IOException {
    Map<Path, Integer> hashes = new TreeMap<>();
    try (Stream<Path> files = Files.list(node.file("data"))) {
      for (Path file : files.filter(path -> path.toString().contains(".segment")).toList()) {
        hashes.put(file, Arrays.hashCode(Files.readAllBytes(file)));
      }
    }
    return hashes;
  }

  private static void eventually(ThrowingRunnable check) {
    await()
        .atMost(Clusters.DEADLINE)
        .pollInterval(Duration.ofSeconds(1))
        .ignoreExceptions()
        .untilAsserted(check);
  }
}
