package io.novakms.simulation;

import static io.novakms.testing.TestApp.object;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.cli.setup.ChainTiming;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.WalletKey;
import io.novakms.grant.GrantToken;
import io.novakms.simulation.AppClient.Reply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Grants in a cluster of three with the settings of {@code init} and the default rate limits. */
@Tag("ci")
class GrantsTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final String ENDED = "grant_ended";

  @AutoClose private final ChangingCluster cluster = new ChangingCluster(1, 3, settings());
  private final AppClient issuer = cluster.app();
  private final AppClient holder = cluster.nodes().app();
  private final List<Machine> nodes = cluster.machines();
  private final Machine a = nodes.get(0);
  private final Machine b = nodes.get(1);
  private final Machine c = nodes.get(2);

  @Tag("long")
  @Test
  void oneIssuerAdmitsFiveThousandHoldersInAMinuteWithoutAFurtherCallToAProvider() {
    List<AppClient> jobs = Stream.generate(cluster.nodes()::app).limit(10).toList();
    issue(a);
    long usual = providerCalls(() -> cluster.pass(MINUTE.multipliedBy(2)));
    List<String> codes = new ArrayList<>();
    long start = cluster.nodes().now();

    List<CompletableFuture<Long>> ends =
        jobs.stream()
            .map(
                job -> cluster.nodes().begin(job.process(), Duration.ZERO, () -> admit(job, codes)))
            .toList();
    long calls = providerCalls(() -> cluster.pass(MINUTE.multipliedBy(2)));

    assertThat(ends).allMatch(end -> end.getNow(Long.MAX_VALUE) - start < MINUTE.toNanos());
    assertThat(codes).hasSize(5_000).containsOnly("");
    assertThat(calls).isLessThanOrEqualTo(usual);
  }

  @Test
  void revocationNamesAMemberThatIsDownAndHoldsThereOnceItIsBack() {
    issue(a);
    assertThat(nodes).map(this::derive).containsOnly("");
    c.kill();

    JsonNode pending = call(issuer, a, "/kms/grants/revoke", object().put("name", "job")).body();
    c.start();
    cluster.awaitServing(c);

    assertThat(pending.get("pending"))
        .map(JsonNode::asString)
        .containsExactly(c.wallet().address());
    assertThat(nodes).map(this::derive).containsOnly(ENDED);
    issue(c);
    assertThat(nodes).map(this::derive).containsOnly("");
  }

  @Test
  void nodeThatRestartsAloneIssuesAndHonorsGrants() {
    cluster.pass(MINUTE);
    nodes.forEach(Machine::kill);
    a.start();
    cluster.nodes().becomes(a::isOpen);

    issue(a);

    assertThat(derive(a)).isEmpty();
  }

  @Test
  void holdersCallsKeepItsIssuerKnownForTheGracePeriod() {
    issue(a);
    for (int i = 0; i < 8; i++) {
      cluster.pass(MINUTE.multipliedBy(3));
      assertThat(derive(b)).isEmpty();
    }

    cluster.nodes().provider(1).silence(Long.MAX_VALUE);
    cluster.pass(MINUTE.multipliedBy(10));

    assertThat(derive(b)).isEmpty();
  }

  private long providerCalls(Runnable work) {
    long before = cluster.nodes().provider(1).calls();
    work.run();
    return cluster.nodes().provider(1).calls() - before;
  }

  /** Lets {@code job} call as 500 new holders, and returns the time of the last response. */
  private long admit(AppClient job, List<String> codes) {
    for (int i = 0; i < 500; i++) {
      WalletKey key = WalletKey.generate(CryptoProviders.available());
      job.hold(token(issuer.call(a, "POST", "/kms/grants/issue", terms(job, key))), key);
      codes.add(job.call(a, "POST", "/kms/derive", object().put("path", "a")).code());
    }
    return cluster.nodes().now();
  }

  private void issue(Machine node) {
    WalletKey key = WalletKey.generate(CryptoProviders.available());
    holder.hold(token(call(issuer, node, "/kms/grants/issue", terms(holder, key))), key);
  }

  private String token(Reply issued) {
    assertThat(issued.code()).as(issued.message()).isEmpty();
    String unsigned = issued.body().get("unsigned_token").asString();
    return unsigned + "." + issuer.tee().sign(GrantToken.issuerText(unsigned));
  }

  private String derive(Machine node) {
    return call(holder, node, "/kms/derive", object().put("path", "a")).code();
  }

  private Reply call(AppClient caller, Machine node, String route, ObjectNode body) {
    return cluster.nodes().within(caller.process(), () -> caller.call(node, "POST", route, body));
  }

  private static ObjectNode terms(AppClient caller, WalletKey key) {
    ObjectNode terms = object().put("name", "job").put("valid_seconds", 86_400);
    terms.putArray("allow").add("derive:a");
    terms
        .putObject("holder")
        .put("wallet", key.wallet().address())
        .put("tee_pubkey", caller.tee().publicKey().hex());
    return terms;
  }

  private static Map<String, String> settings() {
    Map<String, String> all = new HashMap<>(ChainTiming.forPublicChain(SimulatedChain.BLOCK, 1));
    all.putAll(
        Map.of(
            "KMS_DATA_DIR", "/data",
            "KMS_CHAIN_GRACE_SECONDS", "3600",
            "NODE_URL", "http://chain-1:8545",
            "RATE_LIMIT_PER_MINUTE", ""));
    return all;
  }
}
