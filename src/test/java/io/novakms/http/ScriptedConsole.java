package io.novakms.http;

import io.novakms.crypto.StrictJson;
import io.novakms.http.api.Facts;
import io.novakms.model.WriteConcern;
import io.novakms.node.ClusterFindings;
import io.novakms.node.ClusterFindings.Member;
import io.novakms.node.ClusterFindings.State;
import io.novakms.node.Finding;
import io.novakms.peer.Service;
import io.novakms.peer.ServiceVerdict;
import io.novakms.peer.ServiceVerdict.Refusal;
import io.novakms.testing.ConsoleServer;
import io.novakms.testing.Members;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The console's files as they are, under its headers, with a state that the test makes up. */
final class ScriptedConsole implements AutoCloseable {

  static final String HOSTILE = "<img src=x onerror=document.title='hacked'><script>x</script>";

  private static final long LEASE_MS = 6000;

  private static final String USUAL =
      """
      {"node": {"version": "1.0.0", "boot_epoch": "0f0b4f1c-5b8e-4c1c-8d2a-6f3e9b7c5a10",
         "is_operator": true, "in_enclave": true,
         "attestation": {"policy": "require", "measurement": "%s", "problem": null,
           "allowed_measurements": [], "allowed_signer": "%s", "predecessors": [],
           "refused_measurements": [], "legacy_handover": false,
           "secret_access": "the running image, images signed with 5e5e5e5e5e5e"}},
       "master_secret": {"state": "synced", "synced_from": "https://node-1.example",
         "synced_from_wallet": "%s"},
       "ticks": {"interval_ms": 2000},
       "chain": {"age_ms": 10},
       "data_store": {"namespaces": 2, "tombstones": 3, "bytes": 381233, "max_bytes": 536870912,
         "max_app_bytes": 10485760, "set_aside_secrets": 0, "set_aside_bytes": 0, "changes": 14},
       "journal": {"bytes": 33554432, "queued_records": 0},
       "signatures": {"messages": 1204, "digests": 0, "typed_data": 1, "transactions": 2,
         "authorizations": 0},
       "secrets": {"set": 3, "deleted": 1},
       "batches": {"requests": 12, "operations": 840, "list_pages": 3},
       "cluster": {"kms_app_id": 1, "registry_address": "%s", "kms_registry_address": "%s",
         "push_interval_ms": 2000, "total_rejected": 1, "total_unusable": 1,
         "rejected": [{"wallet": "%s", "why": "its version is REVOKED"}],
         "unusable": [{"wallet": "%s", "why": "its URL in the registry can't be used"}]}}
      """
          .formatted(
              "a0".repeat(48),
              "b0".repeat(48),
              wallet(1),
              wallet(500),
              wallet(501),
              wallet(502),
              wallet(503));

  private final ConsoleServer server;

  volatile boolean open = true;
  volatile String reason;
  volatile String detail;
  volatile String rotation;
  volatile String rewrite = "complete";
  volatile int nodes = 3;
  volatile boolean lastNodeIsUnreachable;
  volatile String host = "localhost";
  volatile long tick = 100;

  /** The reasons for which the first ticks stopped. */
  volatile List<String> firstReasons = List.of();

  volatile int status = 200;
  volatile boolean isDevelopment;
  volatile List<Finding> ownFindings = List.of();
  volatile boolean showsTraffic = true;
  volatile Duration certificateLeft = Duration.ofDays(61).plusHours(1);

  ScriptedConsole() {
    server = new ConsoleServer(this::state, () -> status);
  }

  URI page() {
    return server.page();
  }

  /** How often the state was asked for. */
  int asked() {
    return server.asked();
  }

  @Override
  public void close() {
    server.close();
  }

  /** {@link #USUAL}, with what the test has set and what moves with time. */
  JsonNode state() {
    Instant now = Instant.now();
    ObjectNode state = StrictJson.object(USUAL).put("now", now.toString());
    state.withObject("/node").put("tee_wallet", wallet(0)).put("url", url(0));
    state
        .withObject("/gate")
        .put("open", open)
        .put("reason", reason)
        .put("detail", detail)
        .put("since", now.minusSeconds(42).toString())
        .put("lease_left_ms", open ? LEASE_MS - now.toEpochMilli() % 2000 : null)
        .putNull("grace_left_ms")
        .put("lease_ms", LEASE_MS);
    state.withObject("/ticks").set("last", last(now));
    // Number 95 hung.
    LongStream.rangeClosed(tick - 59, tick)
        .filter(number -> number != 95)
        .forEach(number -> state.withArray("/ticks/history").add(pastTick(number, now)));
    state
        .withObject("/chain")
        .put("block", 1000 + tick)
        .put("block_time", now.minusSeconds(2).toString())
        .put("read_at", now.toString());
    state.withObject("/data_store").put("keys", 1200 + tick);
    state
        .withObject("/journal")
        .put("state", "open")
        .putNull("problem")
        .put("rewrite", rewrite)
        .put("last_sync", now.minusSeconds(3).toString());
    ObjectNode secret = state.withObject("/master_secret").put("generation", 1).putNull("rotation");
    if (rotation != null) {
      secret
          .putObject("rotation")
          .put("state", rotation)
          .put("generation", 2)
          .put("hash", "0x" + "ab".repeat(32))
          .put("since", now.toString());
    }
    state.set("verdict", verdict(open).json());
    state.set("replication", replication());
    state.putArray("findings").addAll(findings().stream().map(Finding::json).toList());
    state.set("vitals", vitals(now));
    state.withObject("/cluster").put("total", nodes);
    IntStream.range(0, nodes).forEach(i -> state.withArray("/cluster/members").add(member(i, now)));
    return state;
  }

  private ServiceVerdict verdict(boolean isOpen) {
    Optional<Refusal> all = isOpen ? Optional.empty() : Optional.of(new Refusal(reason, detail));
    return new ServiceVerdict(
        all,
        all,
        all,
        Map.of(Service.CONDITIONAL_WRITES, all, Service.PAYMENTS, all, Service.LOCKS, all),
        false,
        Optional.empty());
  }

  private List<Finding> findings() {
    List<Member> members = new ArrayList<>();
    for (int i = 0; i < nodes; i++) {
      members.add(
          lastNodeIsUnreachable && i == nodes - 1
              ? Member.down(url(i), Optional.empty())
              : new Member(url(i), open || i > 0 ? State.SERVING : State.CLOSED, reason, false));
    }
    List<Finding> all = new ArrayList<>(ownFindings);
    all.addAll(ClusterFindings.of(members, WriteConcern.MAJORITY));
    return all;
  }

  private JsonNode vitals(Instant now) {
    Facts requests =
        new Facts()
            .with("window_ms", 300_000)
            .with("answered", 18_204)
            .with("refused", 7)
            .with("failed", lastNodeIsUnreachable ? 12 : 0);
    Facts backup =
        new Facts().with("completed_at", now.minus(Duration.ofHours(3))).with("member", null);
    return new Facts()
        .with("development", isDevelopment)
        .with("requests", showsTraffic ? requests : null)
        .with("backup", showsTraffic ? backup : null)
        .with(
            "certificate",
            new Facts()
                .with("expires_at", now.plus(certificateLeft))
                .with("problem", certificateLeft.isNegative() ? "certificate_expired" : null)
                .with("reload_failed", false))
        .with("balance_wei", "49871234567890123")
        .json();
  }

  private JsonNode replication() {
    boolean waits = lastNodeIsUnreachable;
    List<String> awaited = waits ? List.of(wallet(nodes - 1)) : List.of();
    int reachable = Math.max(1, nodes - awaited.size());
    return new Facts()
        .with("awaited", awaited)
        .with("total_awaited", awaited.size())
        .with("waiting_writes", waits ? 3 : 0)
        .with("not_replicated_writes", waits ? 12 : 0)
        .with("waiting_reads", waits ? 1 : 0)
        .with("undecided_reads", waits ? 4 : 0)
        .with("differing_peers", 0)
        .with("uncompared_peers", awaited.size())
        .with("repaired_records", 28)
        .with("conflicts", 5)
        .with("undecided_claims", waits ? 2 : 0)
        .with("claimed_keys", 1)
        .with("unprotected_by", awaited)
        .with(
            "majority",
            new Facts()
                .with("members", nodes)
                .with("needed", nodes / 2 + 1)
                .with("reachable", reachable)
                .with("available", reachable > nodes / 2))
        .with(
            "unreachable_members",
            awaited.stream()
                .map(
                    wallet ->
                        new Facts()
                            .with("wallet", wallet)
                            .with("instance_id", "17")
                            .with("url", "https://gone.example"))
                .toList())
        .with(
            "membership",
            new Facts()
                .with("settled", true)
                .with("behind", false)
                .with("members", List.of())
                .with("awaited", List.of()))
        .json();
  }

  private JsonNode last(Instant now) {
    List<Facts> steps = new ArrayList<>();
    steps.add(step("discover", "ok", 9, nodes - 1 + " peers at block " + (1000 + tick)));
    steps.add(step("verify_self", "ok", 0, ""));
    if (open) {
      steps.add(step("check_secret", "ok", 1, "the secret's hash is the chain's"));
      steps.add(step("open_gate", "ok", 0, ""));
      steps.add(step("push", "ok", 2, "2 peers, 0 behind, 0 being pushed to, 0 failing"));
    } else {
      steps.add(step("check_secret", "stopped", 4, reason + ": " + detail));
    }
    return new Facts()
        .with("number", tick)
        .with("started_at", now.minusMillis(700))
        .with("duration_ms", 13)
        .with("chain_round_trips", 1)
        .with("steps", steps)
        .json();
  }

  private static Facts step(String step, String outcome, int millis, String detail) {
    return new Facts()
        .with("step", step)
        .with("outcome", outcome)
        .with("duration_ms", millis)
        .with("detail", detail);
  }

  /** Number 90 failed, and every eleventh stopped. */
  private JsonNode pastTick(long number, Instant now) {
    boolean isFirst = number >= 1 && number <= firstReasons.size();
    String seen =
        (isFirst ? firstReasons.get((int) number - 1) : "awaiting_chain") + ": what was seen";
    String outcome = number == 90 ? "failed" : isFirst || number % 11 == 0 ? "stopped" : "ok";
    return new Facts()
        .with("number", number)
        .with("started_at", now.minusSeconds(2 * (tick - number)))
        .with("duration_ms", number == 90 ? 5003 : 10 + number % 7)
        .with("step", outcome.equals("ok") ? "push" : "check_secret")
        .with("outcome", outcome)
        .with("detail", outcome.equals("ok") ? null : seen)
        .json();
  }

  private JsonNode member(int i, Instant now) {
    boolean lost = lastNodeIsUnreachable && i == nodes - 1;
    List<Integer> sees =
        IntStream.range(0, nodes)
            .filter(j -> j != i && !(lastNodeIsUnreachable && j == nodes - 1))
            .boxed()
            .toList();
    Facts probe =
        new Facts()
            .with("checked_at", now.minusSeconds(i % 4))
            .with("took_ms", 8 + tick % 20)
            .with("round_trip_ms", 2 + tick % 5)
            .with("http_code", lost ? null : 200)
            .with("fault", lost ? "timed_out" : null)
            .with("fault_detail", lost ? "it gave no answer in time" : null);
    Facts push =
        new Facts()
            .with("lag", lost ? 17 : 1)
            .with("overdue", lost)
            .with("under_way", false)
            .with("last_success", now)
            .with("failure", lost ? "timed_out" : null)
            .with("failure_detail", lost ? "no answer in time" : null)
            .with("back_off_until", null)
            .with("rejected", 0);
    return new Facts()
        .with("wallet", wallet(i))
        .with("url", url(i))
        .with("self", i == 0)
        .with("state", lost ? "unreachable" : i == 0 && !open ? "closed" : "open")
        .with("reason", i == 0 && !open ? reason : null)
        .with("secret", lost ? null : "synced")
        .with("version", lost ? null : "1.0.0")
        .with("block", lost ? null : 1000 + tick)
        .with("sees", lost ? null : sees)
        .with("vouches", lost ? null : i > 0 || !lastNodeIsUnreachable)
        .with("attestation", i == 1 ? "allowed" : null)
        .with("probe", i == 0 ? null : probe)
        .with("push", i == 0 ? null : push)
        .with("verdict", lost ? null : verdict(open || i > 0))
        .json();
  }

  private String url(int i) {
    return "https://" + host + ":" + (20_000 + i);
  }

  private static String wallet(int i) {
    return Members.wallet(0x1000 + i).address();
  }
}
