package io.novakms.http.api;

import io.novakms.crypto.CiphertextHeader;
import io.novakms.crypto.KeyDerivation;
import io.novakms.crypto.SigningAlgorithm;
import io.novakms.crypto.SigningKey;
import io.novakms.crypto.StoredValues;
import io.novakms.grant.Right;
import io.novakms.http.guard.AppRequest;
import io.novakms.http.guard.RequestGuard.Handler;
import io.novakms.keys.AppLocks;
import io.novakms.keys.KeyLocks;
import io.novakms.keys.Revocations;
import io.novakms.model.AppId;
import io.novakms.model.SecretName;
import io.novakms.model.Wallet;
import io.novakms.secret.VerifiedSecret;
import io.novakms.store.DataRecord;
import io.novakms.usage.AppUse;
import io.novakms.usage.Coverage;
import io.novakms.usage.UsePoll;
import io.novakms.usage.UseReport;
import io.novakms.usage.UsedName;
import io.novakms.usage.UsedName.Kind;
import jakarta.enterprise.context.Dependent;
import jakarta.inject.Inject;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Lists an app's keys and secrets with their state and last use, for its admins, its owner and the
 * cluster's operators.
 */
@Dependent
public record KeyListing(
    UsePoll poll, KeyLocks locks, AppData data, StoredValues values, AppAdmins admins) {
  private static final int MAX_SECRETS = 1_000;

  private static final Comparator<UsedName> ORDER =
      Comparator.comparing(UsedName::kind)
          .thenComparing(UsedName::name)
          .thenComparing(UsedName::generation)
          .thenComparing(UsedName::algorithm, Comparator.comparing(Optional::toString))
          .thenComparing(UsedName::policy, Comparator.comparing(Optional::toString));

  /** Asks the members through {@code poll}, and lists the secrets through {@code data}. */
  @Inject
  public KeyListing {}

  JsonNode list(AppRequest request) {
    AppId app = request.app();
    request.require(Right.Kind.INSPECT, "");
    request.reserveWait();
    AppLocks appLocks = locks.read(request.secret(), app);
    KeyLists.Keys secrets = data.lists().secrets(request, Optional.empty(), MAX_SECRETS + 1);
    List<DataRecord> stored =
        data.lists().records(request, secrets.all().stream().limit(MAX_SECRETS).toList());
    UseReport report = poll.of(request.secret(), app);
    AppUse use = report.of(app);
    if (!report.apps().containsKey(app) && stored.isEmpty() && appLocks.all().isEmpty()) {
      // A mistyped id must not look like an app that has left its old generations.
      admins.requireActive(app);
    }

    ObjectNode response = request.response();
    Rows rows = new Rows(request, appLocks, use.lastUseOfNames(), response.putArray("keys"));
    rows.addKeys();
    stored.forEach(record -> rows.addSecret(record, values));
    addGrants(response.putArray("grants"), use.lastUseOfNames());
    ObjectNode cut = response.putObject("cut");
    use.cutKinds().forEach((kind, hour) -> cut.put(kind.word(), hour.toEpochMilli()));
    response.put("more_secrets", secrets.all().size() > MAX_SECRETS || !secrets.isComplete());
    response.setAll(appLocks.toJson());
    response.put("min_generation", appLocks.minGeneration());
    addGenerations(response, use, request.secret().generation());
    addCoverage(response, report);
    request.reserveTexts(response.toString().length());
    return response;
  }

  /**
   * Returns {@code revoke}, whose response then says in {@code listed} whether a grant has the
   * revoked name. The field is absent if that is unknown, or if all grants were revoked.
   */
  Handler checkingName(Handler revoke) {
    return request -> {
      ObjectNode response = (ObjectNode) revoke.answer(request);
      String name = request.fields().text("name");
      AppId app = request.app();
      if (!name.equals(Revocations.ALL)) {
        poll.of(request.secret(), app)
            .hasGrant(app, name)
            .ifPresent(isListed -> response.put("listed", isListed));
      }
      return response;
    };
  }

  private static void addGrants(ArrayNode rows, Map<UsedName, Instant> used) {
    used.keySet().stream()
        .filter(name -> name.kind().isGrant())
        .map(name -> name.as(Kind.GRANT))
        .distinct()
        .sorted(ORDER)
        .forEach(grant -> putLastUse(rows.addObject().put("name", grant.name()), used.get(grant)));
  }

  /** Another member may already have served a generation that this node has not seen. */
  private static void addGenerations(ObjectNode response, AppUse use, int latest) {
    ArrayNode generations = response.put("latest_generation", latest).putArray("generations");
    Map<Integer, Instant> used = use.lastUseOfGenerations();
    int last = used.keySet().stream().reduce(latest, Math::max);
    for (int generation = 0; generation <= last; generation++) {
      putLastUse(generations.addObject().put("generation", generation), used.get(generation));
    }
  }

  private static void addCoverage(ObjectNode response, UseReport report) {
    response
        .put("since_ms", report.coverage().map(Coverage::sinceMs).orElse(null))
        .put("complete_since_ms", report.completeSinceMs().orElse(null));
    report.unknown().forEach(response.putArray("unknown")::add);
  }

  private static void putLastUse(ObjectNode row, Instant hourOrNull) {
    row.put("last_used_hour_ms", hourOrNull == null ? null : hourOrNull.toEpochMilli());
  }

  /** Writes the rows of one response into {@code rows}. */
  private record Rows(
      AppRequest request, AppLocks locks, Map<UsedName, Instant> used, ArrayNode rows) {
    void addKeys() {
      used.keySet().stream()
          .filter(name -> name.kind() != Kind.SECRET && !name.kind().isGrant())
          .map(name -> name.kind() == Kind.PUBLIC_KEY ? name.as(Kind.SIGNING) : name)
          .distinct()
          .sorted(ORDER)
          .forEach(this::addKey);
    }

    private void addKey(UsedName key) {
      ObjectNode row = add(key);
      key.algorithm().ifPresent(algorithm -> row.put("algorithm", algorithm.word()));
      key.policy().ifPresent(hash -> row.put("policy_hash", hash.toString()));
      address(key).ifPresent(address -> row.put("address", address.address()));
      row.put("generation", key.generation()).put("state", state(key.name(), key.generation()));
    }

    /** A secret with a policy is as usable as the key that decrypts it. Locks stop no other. */
    void addSecret(DataRecord record, StoredValues values) {
      ObjectNode row = add(UsedName.secret(record.key().substring(SecretName.KEY_PREFIX.length())));
      Optional<CiphertextHeader> header = AppValue.policyHeader(request, record, values);
      header.ifPresent(known -> row.put("generation", known.generation()));
      row.put(
          "state", header.map(known -> state(known.path(), known.generation())).orElse("enabled"));
    }

    private ObjectNode add(UsedName name) {
      ObjectNode row = rows.addObject().put("kind", name.kind().word()).put("name", name.name());
      putLastUse(row, used.get(name));
      return row;
    }

    private String state(String name, int generation) {
      if (!locks.disabling(name).isEmpty()) {
        return "disabled";
      }
      return generation < locks.minGeneration() ? "retired" : "enabled";
    }

    private Optional<Wallet> address(UsedName key) {
      VerifiedSecret secret = request.secret();
      if (!key.algorithm().equals(Optional.of(SigningAlgorithm.SECP256K1))
          || key.generation() > secret.generation()) {
        return Optional.empty();
      }
      AppId app = request.app();
      KeyDerivation keys = secret.keys(key.generation());
      try (SigningKey signing =
          key.policy().isPresent()
              ? keys.signingKey(app, key.policy().get(), SigningAlgorithm.SECP256K1, key.name())
              : keys.signingKey(app, SigningAlgorithm.SECP256K1, key.name())) {
        return signing.address();
      }
    }
  }
}
