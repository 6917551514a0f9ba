package io.novakms.peer;

import io.novakms.model.Reason;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * What apps get from a node now: {@code node.verdict} of {@code GET /status}. It is for operators,
 * and no decision of a node depends on it.
 *
 * @param keys why the node derives no keys and makes no signatures; empty if it does
 * @param reads why default reads fail; empty if they succeed
 * @param writes why writes fail; empty if they succeed
 * @param claims the same for each service that needs a claim. Release 2.0.0 states none of these
 * @param refusesAbsence whether reads are served, except for keys without a value
 * @param caution a risk that the refusals do not show, such as that of a restart
 */
public record ServiceVerdict(
    Optional<Refusal> keys,
    Optional<Refusal> reads,
    Optional<Refusal> writes,
    Map<Service, Optional<Refusal>> claims,
    boolean refusesAbsence,
    Optional<String> caution) {
  private static final int MAX_TEXT = 1600;
  private static final Pattern INVISIBLE = Pattern.compile("\\p{C}");

  /**
   * Why a kind of request fails.
   *
   * @param code the reason of a closed gate, the code of a finding, or another cause
   * @param why the cause in whole sentences. It may quote others, so it is shortened, and
   *     characters that can't be seen are replaced
   */
  public record Refusal(String code, String why) {
    /** Makes {@code why} safe to display. */
    public Refusal {
      why = displayable(why);
    }
  }

  /** Makes {@code caution} safe to display. */
  public ServiceVerdict {
    claims = Map.copyOf(claims);
    caution = caution.map(ServiceVerdict::displayable);
  }

  /** Reads the result of {@link #json}; empty if {@code json} has another form. */
  public static Optional<ServiceVerdict> parse(JsonNode json) {
    if (!Stream.of("keys", "reads", "writes").allMatch(name -> isOutcome(json.path(name)))) {
      return Optional.empty();
    }
    Map<Service, Optional<Refusal>> claims = new EnumMap<>(Service.class);
    Stream.of(Service.CONDITIONAL_WRITES, Service.PAYMENTS, Service.LOCKS)
        .filter(service -> isOutcome(json.path(service.word())))
        .forEach(service -> claims.put(service, refusal(json.path(service.word()))));
    return Optional.of(
        new ServiceVerdict(
            refusal(json.path("keys")),
            refusal(json.path("reads")),
            refusal(json.path("writes")),
            claims,
            json.at("/reads/partial").booleanValue(false),
            Optional.ofNullable(json.path("caution").stringValue(null))));
  }

  private static boolean isOutcome(JsonNode json) {
    return json.path("served").booleanValue(false)
        || PeerStatus.word(json.path("code")).isPresent();
  }

  private static Optional<Refusal> refusal(JsonNode json) {
    return PeerStatus.word(json.path("code"))
        .map(code -> new Refusal(code, json.path("why").asString("")));
  }

  /** Returns the refusal of each service that the node has judged, in the order of services. */
  public Map<Service, Optional<Refusal>> outcomes() {
    Map<Service, Optional<Refusal>> all =
        new EnumMap<>(Map.of(Service.KEYS, keys, Service.READS, reads, Service.WRITES, writes));
    all.putAll(claims);
    return all;
  }

  /** Returns the first refusal in the order of services; empty if apps get everything. */
  public Optional<Refusal> firstRefusal() {
    return outcomes().values().stream().flatMap(Optional::stream).findFirst();
  }

  /** Returns the verdict in one or two words. */
  public String headline() {
    if (keys.isPresent()) {
      return Reason.of(keys.get().code()).isPresent() ? "Closed" : "Refusing";
    }
    boolean hasNoWrites = writes.isPresent() && !isPartial(Service.WRITES);
    if (reads.isPresent()) {
      return hasNoWrites ? "Keys only" : "No reads";
    }
    if (hasNoWrites) {
      return "No writes";
    }
    return firstRefusal().isPresent() ? "Limited" : "Serving";
  }

  /**
   * Returns whether only some requests of {@code service} fail: writes that need room in a full
   * store, and reads of absent keys.
   */
  public boolean isPartial(Service service) {
    return service == Service.READS
        ? refusesAbsence
        : outcomes().get(service).map(Refusal::code).filter("store_full"::equals).isPresent();
  }

  /** Returns the outcome of one of the {@link #outcomes} in a few words, such as "Reads work". */
  public String summary(Service service) {
    if (isPartial(service)) {
      String name = service.word().replace('_', ' ');
      return service == Service.READS ? "Reads of absent keys fail" : "Large " + name + " fail";
    }
    return service.label() + (outcomes().get(service).isEmpty() ? " work" : " fail");
  }

  /** Returns the verdict as {@code /status} has it. */
  public ObjectNode json() {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    json.put(
        "service", keys.isPresent() ? "none" : firstRefusal().isPresent() ? "limited" : "full");
    json.put("headline", headline());
    outcomes()
        .forEach((service, refusal) -> describe(service, refusal, json.putObject(service.word())));
    return json.put("caution", caution.orElse(null));
  }

  private void describe(Service service, Optional<Refusal> refusal, ObjectNode json) {
    json.put("served", refusal.isEmpty())
        .put("partial", isPartial(service))
        .put("summary", summary(service))
        .put("code", refusal.map(Refusal::code).orElse(null))
        .put("why", refusal.map(Refusal::why).orElse(null));
  }

  private static String displayable(String text) {
    String bounded = text.length() <= MAX_TEXT ? text : text.substring(0, MAX_TEXT - 1) + "…";
    return INVISIBLE.matcher(bounded).replaceAll("?");
  }
}
