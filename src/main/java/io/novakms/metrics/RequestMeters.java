package io.novakms.metrics;

import io.micrometer.core.instrument.Timer;
import io.novakms.diagnostics.Counts;
import io.novakms.model.Ticker;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Counts and times requests by method, route and status. A route is a template, of which there are
 * as many as the application has, so that no caller can make up another; nor can it a method.
 *
 * <p>Each such series begins with its first request. What apps were refused by no fault of theirs
 * is counted apart, from the start, so that an alert sees the first burst, too.
 */
public final class RequestMeters {
  /** The route of all requests that took none. */
  public static final String UNMATCHED = "unmatched";

  private static final String OTHER = "other";
  private static final Set<String> METHODS =
      Set.of("GET", "HEAD", "POST", "PUT", "DELETE", "OPTIONS");
  private static final String APP_ROUTES = "/kms/";
  private static final int FIRST_OF_CLIENT = 400;
  private static final int NOT_FOUND = 404;
  private static final int FIRST_OF_SERVER = 500;

  /** With which this node refuses what is right; any other is counted as {@link #OTHER}. */
  private static final List<String> FAILURES = List.of("500", "503", "507", OTHER);

  /** Steps of five seconds. */
  private static final int STEPS = 60;

  private record Kind(String method, String route, int status) {}

  private final Meters meters;
  private final Ticker ticker;
  private final ConcurrentMap<Kind, Timer> timers = new ConcurrentHashMap<>();
  private final Counts<String> failures = new Counts<>(FAILURES);
  private final RecentRequests recent;

  RequestMeters(Meters meters, Ticker ticker) {
    this.meters = meters;
    this.ticker = ticker;
    this.recent = new RecentRequests(ticker, STEPS);
    String help = "Requests of apps that this node answered with 500 or above, by status";
    meters.counters("app.requests.failed", help, "status", failures, Function.identity());
  }

  /** The time that {@link #record} counts from, in nanoseconds of no particular origin. */
  public long now() {
    return ticker.nanos();
  }

  /**
   * A request was answered.
   *
   * @param method of HTTP, as it was sent
   * @param route its template, never its path; {@link #UNMATCHED} where there is none
   * @param status of HTTP
   * @param start when it came, by {@link #now}
   */
  public void record(String method, String route, int status, long start) {
    String known = METHODS.contains(method) ? method : OTHER;
    timers
        .computeIfAbsent(new Kind(known, route, status), this::timer)
        .record(ticker.nanos() - start, TimeUnit.NANOSECONDS);
    if (route.startsWith(APP_ROUTES)) {
      recent.answered(isRefusal(status));
      countIfFailed(status);
    }
  }

  /** Returns the counts of the apps' latest requests. */
  public RecentRequests.Totals recent() {
    return recent.totals();
  }

  /** Counts a request of an app as failed if {@code status} is 500 or above. */
  public void countIfFailed(int status) {
    if (isFailure(status)) {
      String word = Integer.toString(status);
      failures.add(FAILURES.contains(word) ? word : OTHER);
      recent.failed();
    }
  }

  /** Returns whether {@code status} is a client error other than 404, a read's usual answer. */
  static boolean isRefusal(int status) {
    return status >= FIRST_OF_CLIENT && status < FIRST_OF_SERVER && status != NOT_FOUND;
  }

  static boolean isFailure(int status) {
    return status >= FIRST_OF_SERVER;
  }

  private Timer timer(Kind kind) {
    return meters.timer(
        "http.request.duration",
        "Time from the arrival of a request's body until its response was ready",
        "method",
        kind.method(),
        "route",
        kind.route(),
        "status",
        Integer.toString(kind.status()));
  }
}
