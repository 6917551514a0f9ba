package io.novakms.admin;

import static io.novakms.admin.Shown.INTEGER;
import static io.novakms.admin.Shown.LONG;
import static io.novakms.admin.Shown.STRING;
import static io.novakms.admin.Shown.all;

import io.novakms.config.AppLimits;
import io.novakms.metrics.RecentRequests;
import io.novakms.metrics.RecentRequests.Totals;
import io.novakms.model.AppId;
import io.novakms.registry.AppStatus;
import io.novakms.registry.AppStatuses;
import io.novakms.registry.rpc.ChainException;
import io.novakms.store.AppStorage;
import io.novakms.store.StoreLimits;
import io.novakms.usage.UseReport;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToLongFunction;

/**
 * The storage and the recent load of the largest and the busiest apps at one node.
 *
 * @param apps the largest first, followed by the busiest of the others
 * @param omitted the number of further apps with values or requests
 * @param quotaBytes the quota of an app without an exception
 * @param withoutChannel the apps that have recently called without a channel
 * @param keyUse the generations that all apps have used, at any member
 */
record UsageReport(
    List<Row> apps, long omitted, long quotaBytes, List<String> withoutChannel, UseReport keyUse) {
  private static final Shown<Row> ROW =
      new Fields<Row>()
          .with("appId", STRING.of(row -> row.storage().app().toString()))
          .with("status", STRING.of(Row::statusWord))
          .with("values", LONG.of(row -> row.storage().values()))
          .with("bytes", LONG.of(row -> row.storage().bytes()))
          .with("quotaBytes", LONG.of(Row::quotaBytes))
          .with("liveBytes", LONG.of(row -> row.storage().liveBytes()))
          .with("historyBytes", LONG.of(row -> row.storage().historyBytes()))
          .with("maxHistoryBytes", LONG.maybe(Row::maxHistoryBytes))
          .with("requests", LONG.of(row -> row.load().answered()))
          .with("errors", LONG.of(row -> row.load().failed()))
          .with("refusals", LONG.of(row -> row.load().refused()))
          .with("rateLimitPerMinute", INTEGER.maybe(Row::rateLimit))
          .as("AppData");

  static final Shown<UsageReport> SHOWN =
      new Fields<UsageReport>()
          .with("apps", all(ROW).of(UsageReport::apps))
          .with("omitted", LONG.of(UsageReport::omitted))
          .with("quotaBytes", LONG.of(UsageReport::quotaBytes))
          .with("windowSeconds", LONG.of(report -> RecentRequests.WINDOW.toSeconds()))
          .with("appsWithoutChannel", all(STRING).of(UsageReport::withoutChannel))
          .with("keyUse", KeyUseReport.SHOWN.of(UsageReport::keyUse))
          .as("AppUsageData");

  private static final int MAX_LARGEST = 1_000;
  private static final int MAX_BUSIEST = 100;
  private static final Totals IDLE = new Totals(0, 0, 0);

  /** One app. Its status is empty if the registry did not tell it. */
  record Row(
      AppStorage storage,
      long quotaBytes,
      Totals load,
      Optional<Integer> rateLimit,
      Optional<AppStatus> status) {
    /** Returns the present limit of the history; empty if the app stores nothing. */
    Optional<Long> maxHistoryBytes() {
      return storage.bytes() > 0 ? Optional.of(storage.maxHistoryBytes()) : Optional.empty();
    }

    String statusWord() {
      return status.map(known -> known.name().toLowerCase(Locale.ROOT)).orElse("unknown");
    }
  }

  /** Combines {@code stored}, which is what each app stores, with the node's recent requests. */
  static UsageReport of(
      List<AppStorage> stored,
      Map<AppId, Totals> loads,
      Set<AppId> withoutChannel,
      StoreLimits limits,
      AppLimits settings,
      AppStatuses registry,
      UseReport keyUse) {
    Map<AppId, AppStorage> storage = new HashMap<>();
    stored.forEach(one -> storage.put(one.app(), one));
    Set<AppId> listed = new LinkedHashSet<>(top(storage, AppStorage::bytes, MAX_LARGEST));
    listed.addAll(top(loads, Totals::answered, MAX_BUSIEST));
    loads.keySet().forEach(app -> storage.putIfAbsent(app, new AppStorage(app, 0, 0)));

    Map<AppId, AppStatus> statuses = statusesIfReadable(registry, listed);
    List<Row> rows = new ArrayList<>();
    for (AppId app : listed) {
      Totals load = loads.getOrDefault(app, IDLE);
      Optional<AppStatus> status = Optional.ofNullable(statuses.get(app));
      rows.add(new Row(storage.get(app), limits.quotaOf(app), load, settings.rateOf(app), status));
    }
    return new UsageReport(
        rows,
        storage.size() - rows.size(),
        limits.maxAppBytes(),
        withoutChannel.stream()
            .sorted(Comparator.comparing(AppId::value))
            .map(AppId::toString)
            .toList(),
        keyUse);
  }

  private static <T> List<AppId> top(Map<AppId, T> apps, ToLongFunction<T> size, int max) {
    return apps.keySet().stream()
        .sorted(
            Comparator.<AppId>comparingLong(app -> size.applyAsLong(apps.get(app)))
                .reversed()
                .thenComparing(AppId::value))
        .limit(max)
        .toList();
  }

  private static Map<AppId, AppStatus> statusesIfReadable(AppStatuses registry, Set<AppId> apps) {
    try {
      return apps.isEmpty() ? Map.of() : registry.statuses(apps);
    } catch (ChainException e) {
      return Map.of();
    }
  }
}
