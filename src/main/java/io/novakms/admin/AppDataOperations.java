package io.novakms.admin;

import static io.novakms.admin.Shown.BOOLEAN;
import static io.novakms.admin.Shown.LONG;
import static io.novakms.admin.Shown.STRING;

import io.novakms.config.LiveSettings;
import io.novakms.config.TypedText;
import io.novakms.metrics.NodeMetrics;
import io.novakms.model.AppId;
import io.novakms.model.Attempt;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.WriteConcern;
import io.novakms.node.Gate;
import io.novakms.node.GatePermit;
import io.novakms.registry.AppStatus;
import io.novakms.registry.AppStatuses;
import io.novakms.secret.VerifiedSecret;
import io.novakms.store.AppStorage;
import io.novakms.store.DataStore;
import io.novakms.store.RecordsUnderSecret;
import io.novakms.store.Stamping;
import io.novakms.sync.push.ReplicatedWrites;
import io.novakms.sync.push.ReplicatedWrites.Write;
import io.novakms.sync.repair.Repair;
import io.novakms.usage.UsePoll;
import jakarta.enterprise.context.Dependent;
import jakarta.inject.Inject;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Gatherers;

/**
 * Shows what each app stores, and deletes the values of an app that the registry shows as revoked.
 * The ledgers of budgets are not among an app's values, so they are never deleted.
 */
@Dependent
record AppDataOperations(
    Gate gate,
    DataStore store,
    ReplicatedWrites writes,
    Repair repair,
    UsePoll poll,
    AppStatuses registry,
    NodeMetrics metrics,
    LiveSettings settings) {
  static final Shown<Deletion> DELETION =
      new Fields<Deletion>()
          .with("appId", STRING.of(done -> done.left().app().toString()))
          .with("deleted", LONG.of(Deletion::deleted))
          .with("remaining", LONG.of(done -> done.left().values()))
          .with("bytes", LONG.of(done -> done.left().bytes()))
          .with("complete", BOOLEAN.of(Deletion::isComplete))
          .as("AppDeletionData");

  /** One call deletes at most this many values, on the strength of one reading of the registry. */
  private static final int MAX_DELETED = 1_000;

  private static final int BATCH = 100;

  /**
   * The result of a deletion or of its dry run.
   *
   * @param isComplete whether no value is left, and this node is known to have had them all
   */
  record Deletion(long deleted, AppStorage left, boolean isComplete) {}

  @Inject
  AppDataOperations {}

  UsageReport usage() {
    return UsageReport.of(
        withSecret(secret -> store.under(secret.hash()).storage()),
        metrics.appLoads().totals(),
        metrics.envelopeCallers().recent(),
        store.limits(),
        settings.current().apps(),
        registry,
        withSecret(poll::generationsOfAll));
  }

  Deletion checkDeletion(String id) {
    AppId app = revoked(id);
    return withSecret(secret -> result(store.under(secret.hash()), app, 0));
  }

  /** Returns the app with {@code id} if the registry says now that it is revoked. */
  private AppId revoked(String id) {
    AppId app = parse(id);
    AppStatus status = registry.statuses(Set.of(app)).get(app);
    if (status != AppStatus.REVOKED) {
      throw new KmsException(
          Kind.CONFLICT,
          (status == null
                  ? "the registry has no readable record of app " + app
                  : "app " + app + " is " + status + " in the registry")
              + ". Only the data of a REVOKED app can be deleted. Nothing was changed");
    }
    return app;
  }

  Deletion delete(String id) {
    AppId app = revoked(id);
    try (GatePermit permit = gate.enter()) {
      permit.requireChain("to delete an app's data");
      RecordsUnderSecret records = store.under(permit.secret().hash());
      List<String> keys = records.keys(app, "", Optional.empty(), MAX_DELETED);
      long deleted = 0;
      for (List<String> some : keys.stream().gather(Gatherers.windowFixed(BATCH)).toList()) {
        List<Write> batch = some.stream().map(key -> deletion(records, app, key)).toList();
        deleted +=
            writes.writeAll(batch).stream().map(Attempt::get).filter(Optional::isPresent).count();
      }
      return result(records, app, deleted);
    }
  }

  private static Write deletion(RecordsUnderSecret records, AppId app, String key) {
    return new Write(app, key, WriteConcern.MAJORITY, () -> records.delete(app, key, Stamping.ANY));
  }

  private Deletion result(RecordsUnderSecret records, AppId app, long deleted) {
    // Asked before the records are counted, because those that complete the store arrive first.
    boolean hasAll = repair.isComplete();
    AppStorage left = records.storage(app);
    return new Deletion(deleted, left, hasAll && left.values() == 0);
  }

  private <T> T withSecret(Function<VerifiedSecret, T> reader) {
    try (GatePermit permit = gate.enterAsPeer()) {
      return reader.apply(permit.secret());
    }
  }

  static AppId parse(String id) {
    String requirement = "app must be an app's id in the registry, such as 2";
    AppId app = UnfitArgument.unlessParsed(() -> AppId.parse(TypedText.unquoted(id)), requirement);
    if (app.equals(AppId.CLUSTER)) {
      throw new UnfitArgument("app 0 holds the cluster's own records, and is not an app");
    }
    return app;
  }
}
