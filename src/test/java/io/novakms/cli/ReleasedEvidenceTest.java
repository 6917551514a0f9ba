package io.novakms.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.cli.TestShell.Result;
import io.novakms.crypto.StrictJson;
import io.novakms.testing.FrozenCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads the audit files and key proofs of earlier releases. */
class ReleasedEvidenceTest {
  @TempDir private Path directory;

  static List<FrozenCluster> withAuditFiles() {
    return FrozenCluster.since("1.8.0");
  }

  static List<FrozenCluster> withProofs() {
    return FrozenCluster.since("1.3.0");
  }

  @ParameterizedTest
  @MethodSource("withAuditFiles")
  void auditFilesGiveAllEventsWithoutAGap(FrozenCluster frozen) throws IOException {
    Path node = frozen.unpack("a", directory);

    Result all = new TestShell().run("audit", node).ok();
    Result secret =
        new TestShell()
            .run("audit", "--app=2", "--name=TOKEN", node, frozen.unpack("b", directory))
            .ok();

    assertThat(all.out()).isEqualTo(frozen.text("a/audit/audit.log.0"));
    assertThat(all.err()).contains("no gap");
    if (frozen.isAtLeast("1.9.0")) {
      assertThat(all.err()).contains("up to date according to " + node.resolve("keys.p12.run"));
    }
    assertThat(StrictJson.value(secret.out()).path("event").asString()).isEqualTo("secret.set");
  }

  @ParameterizedTest
  @ValueSource(strings = "2.0.0")
  void auditFilesGiveTheEventsOfALockAndOfAnErasableKey(FrozenCluster frozen) throws IOException {
    Path a = frozen.unpack("a", directory);
    Path b = frozen.unpack("b", directory);

    assertThat(events("lifted", a, b)).containsExactlyInAnyOrder("key.disable", "key.enable");
    assertThat(events("nova-kms/erasable/customer-7", a, b))
        .contains("erasable_key.create", "erasable_key.erase");
  }

  @ParameterizedTest
  @ValueSource(strings = "3.0.0")
  void auditFilesGiveAHoldersCallByItsIssuer(FrozenCluster frozen) throws IOException {
    Path a = frozen.unpack("a", directory);
    Path b = frozen.unpack("b", directory);

    Result calls = new TestShell().run("audit", "--wallet", frozen.wallet("app"), a, b).ok();

    assertThat(calls.out().lines().map(StrictJson::value))
        .filteredOn(
            event -> event.path("wallet").asString("").equals(frozen.wallet("job").address()))
        .map(event -> event.required("grant").asString())
        .containsOnly("report");
  }

  @ParameterizedTest
  @MethodSource("withProofs")
  void proofVerifies(FrozenCluster frozen) throws IOException {
    Path proof = frozen.unpack("proof.json", directory);
    String signer = frozen.json("proof.json").at("/proof/signer").asString();

    Result result =
        new TestShell()
            .run("key", "verify", proof, "--app=2", "--cluster-key", signer, "--min-generation=0");

    assertThat(result.ok().out())
        .containsIgnoringCase(frozen.expected("addresses").get(0).asString());
  }

  private static List<String> events(String name, Path a, Path b) {
    return new TestShell()
        .run("audit", "--app=2", "--name", name, a, b)
        .ok()
        .out()
        .lines()
        .map(line -> StrictJson.value(line).path("event").asString())
        .toList();
  }
}
