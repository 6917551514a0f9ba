package io.novakms.usage;

import io.novakms.keys.KeyRecords;
import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.quorum.CatchUp;
import io.novakms.secret.VerifiedSecret;
import io.novakms.sync.SyncHandler;
import io.novakms.sync.SyncRequest;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The handler of {@link UsePoll#TYPE}. It tells this node and its peers what this node knows about
 * the use of keys. Thread-safe.
 */
public record OwnUse(
    UseNotes notes, UseRecords uses, KeyRecords records, OwnRun own, CatchUp catchUp)
    implements SyncHandler {
  @Override
  public ObjectNode answer(SyncRequest request) {
    Optional<AppId> app = Optional.ofNullable(request.inner().get("app_id")).map(OwnUse::app);
    ObjectNode response =
        read(request.secret(), app)
            .orElseThrow(() -> KmsException.unavailable("this node has not caught up"))
            .toJson();
    request.resources().accept(response.toString().length());
    return response;
  }

  /**
   * Returns everything about {@code app}, or without one the generations of all apps.
   *
   * @return empty if this node may lack records that it has acknowledged
   */
  Optional<MemberUse> read(VerifiedSecret secret, Optional<AppId> app) {
    if (catchUp.caughtUpView(secret.hash()).isEmpty()) {
      return Optional.empty();
    }
    // Notes move into records, and markers into the coverage, so each source is read first.
    Map<AppId, AppUse> noted = new LinkedHashMap<>();
    for (AppId id : app.map(List::of).orElseGet(notes::apps)) {
      notes.copy(id).ifPresent(copy -> add(noted, id, copy.use(), app.isPresent()));
    }
    Map<AppId, AppUse> apps = new LinkedHashMap<>();
    for (AppId id : app.map(List::of).orElseGet(() -> uses.apps(secret))) {
      uses.local(secret, id).ifPresent(use -> add(apps, id, use, app.isPresent()));
    }
    noted.forEach((id, use) -> apps.merge(id, use, AppUse::mergeWithinLimit));
    List<Run> marked = Run.marked(records, secret);
    Optional<Coverage> coverage = Coverage.local(records, secret);
    boolean hasRecord = app.filter(id -> uses.storedBytes(secret, id) > 0).isPresent();
    return Optional.of(
        new MemberUse(own.run(), marked, coverage, apps, !hasRecord && uses.isFull(secret)));
  }

  private static void add(Map<AppId, AppUse> apps, AppId app, AppUse use, boolean withNames) {
    apps.put(app, withNames ? use : new AppUse().mergeGenerations(use));
  }

  private static AppId app(JsonNode id) {
    return KmsException.parse(
        () -> AppId.parse(id.asString("")), "'app_id' must be a decimal number");
  }
}
