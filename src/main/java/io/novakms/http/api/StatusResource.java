package io.novakms.http.api;

import io.novakms.audit.AuditLog;
import io.novakms.audit.AuditStatus;
import io.novakms.config.KmsConfig;
import io.novakms.diagnostics.LogContext;
import io.novakms.diagnostics.LogOutput;
import io.novakms.http.guard.PubliclyLimited;
import io.novakms.node.Finding;
import io.novakms.node.NodeFindings;
import io.novakms.node.NodeObserver;
import io.novakms.node.NodeSnapshot;
import io.novakms.node.Verdicts;
import io.novakms.peer.PeerDetails;
import io.novakms.peer.ProcessProbe;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.MediaType;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** {@code GET /status}: what this node knows and does, for peers and for people. */
@ApplicationScoped
@Path("/status")
@Produces(MediaType.APPLICATION_JSON)
@PubliclyLimited
public class StatusResource {
  private final NodeObserver observer;
  private final KmsConfig config;
  private final AuditLog audit;

  /** For the container's proxy, which calls no method of it. */
  public StatusResource() {
    this(null, null, null);
  }

  /** A resource that shows what {@code observer} sees. */
  @Inject
  public StatusResource(NodeObserver observer, KmsConfig config, AuditLog audit) {
    this.observer = observer;
    this.config = config;
    this.audit = audit;
  }

  /** The status now, with a proof of this process if the request has a {@code challenge}. */
  @GET
  public JsonNode status(@QueryParam("challenge") String challenge) {
    Optional<ObjectNode> proof = Optional.ofNullable(challenge).flatMap(observer::proveProcess);
    ObjectNode status = (ObjectNode) status();
    proof.ifPresent(field -> status.set(ProcessProbe.FIELD, field));
    return status;
  }

  /** The status now. No peer, chain or TEE is asked for it. */
  public JsonNode status() {
    Facts logs =
        new Facts()
            .with("audit", auditLog(audit.describe()))
            .with("general", log(LogContext.output().status()));
    NodeSnapshot now = observer.snapshot();
    JsonNode status = StatusResponse.of(now, config.chain()).with("log", logs).json();
    List<Finding> findings = NodeFindings.of(observer, now, config);
    ObjectNode node = status.withObjectProperty("node");
    node.set("verdict", Verdicts.of(observer.rules(), now, findings).json());
    ArrayNode countsIn = node.putArray("counts_in");
    observer.rules().countsIn().forEach(service -> countsIn.add(service.word()));
    node.put("write_concern", now.replication().concern().word())
        .put("url_problem", observer.urlProblem().orElse(null))
        .put("data_problem", observer.dataProblem().orElse(null))
        .put("backup_age_ms", backupAgeMs(now).orElse(null))
        .putArray("findings")
        .addAll(findings.stream().map(Finding::json).toList());
    ObjectNode roundTrips = status.withObjectProperty("cluster").putObject("round_trip_ms");
    now.cluster().roundTrips(now.takenAt(), observer.settings().current()).entrySet().stream()
        .limit(PeerDetails.MAX_SEEN)
        .forEach(time -> roundTrips.put(time.getKey().address(), time.getValue().toMillis()));
    return status;
  }

  /** For the other members' pages. It is public only if this node's own page shows it to all. */
  private Optional<Long> backupAgeMs(NodeSnapshot now) {
    boolean isPublic = config.http().console() && !config.inEnclave();
    Optional<Instant> saved = observer.vitals().lastBackup().get().filter(any -> isPublic);
    return saved.map(time -> Math.max(0, time.until(now.takenAt(), ChronoUnit.MILLIS)));
  }

  private static Facts auditLog(AuditStatus status) {
    return log(status.output())
        .with("refuses_apps", status.refusesApps())
        .with("run_sha256", status.runSha256())
        .with("seq", status.seq())
        .with("left_out", status.leftOut());
  }

  private static Facts log(LogOutput.Status status) {
    return new Facts().with("failing", status.failing()).with("lost_lines", status.lostLines());
  }
}
