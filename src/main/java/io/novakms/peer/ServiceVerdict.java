package io.novakms.peer;

import io.novakms.model.Reason;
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
 * @param caution what an operator must know before stopping any node
 */
public record ServiceVerdict(
    Optional<Refusal> keys,
    Optional<Refusal> reads,
    Optional<Refusal> writes,
    Optional<String> caution) {
  private static final int MAX_TEXT = 400;
  private static final Pattern INVISIBLE = Pattern.compile("\\p{C}");

  /**
   * Why a kind of request fails.
   *
   * @param code the reason of a closed gate, or the code of a finding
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
    caution = caution.map(ServiceVerdict::displayable);
  }

  /** Reads the result of {@link #json}; empty if {@code json} has another form. */
  public static Optional<ServiceVerdict> parse(JsonNode json) {
    if (!Stream.of("keys", "reads", "writes").allMatch(name -> isOutcome(json.path(name)))) {
      return Optional.empty();
    }
    return Optional.of(
        new ServiceVerdict(
            refusal(json.path("keys")),
            refusal(json.path("reads")),
            refusal(json.path("writes")),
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

  /** Returns the first refusal in the order keys, reads, writes; empty if apps get everything. */
  public Optional<Refusal> firstRefusal() {
    return keys.or(() -> reads).or(() -> writes);
  }

  /** Returns the verdict in one or two words. */
  public String headline() {
    if (keys.isPresent()) {
      return Reason.of(keys.get().code()).isPresent() ? "Closed" : "Refusing";
    }
    if (reads.isPresent()) {
      return writes.isPresent() ? "Keys only" : "No reads";
    }
    return writes.isPresent() ? "No writes" : "Serving";
  }

  /** Returns the verdict as {@code /status} has it. */
  public ObjectNode json() {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    json.put(
        "service", keys.isPresent() ? "none" : firstRefusal().isPresent() ? "limited" : "full");
    json.put("headline", headline());
    describe(keys, json.putObject("keys"));
    describe(reads, json.putObject("reads"));
    describe(writes, json.putObject("writes"));
    return json.put("caution", caution.orElse(null));
  }

  private static void describe(Optional<Refusal> refusal, ObjectNode json) {
    json.put("served", refusal.isEmpty())
        .put("code", refusal.map(Refusal::code).orElse(null))
        .put("why", refusal.map(Refusal::why).orElse(null));
  }

  private static String displayable(String text) {
    String bounded = text.length() <= MAX_TEXT ? text : text.substring(0, MAX_TEXT - 1) + "…";
    return INVISIBLE.matcher(bounded).replaceAll("?");
  }
}
