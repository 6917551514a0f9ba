package io.novakms.message;

import io.novakms.crypto.LenientJson;
import io.novakms.model.Wallet;
import io.novakms.quorum.IncarnationView;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The acknowledgement of a {@link DeltaRequest}: what became of its records.
 *
 * @param skipReasons why records were skipped or rejected, with their counts
 * @param epoch the epoch of the memory that holds them, where the peer gives it
 * @param view the incarnation that holds them, and the incarnations that the peer knows of
 * @param uncounted which writes the peer does not count as held, since it promised something later
 */
public record DeltaResponse(
    long total,
    long merged,
    long skipped,
    long rejected,
    Map<String, Long> skipReasons,
    Optional<String> epoch,
    Optional<IncarnationView> view,
    UncountedWrites uncounted) {
  private static final String TOTAL = "total";
  private static final String MERGED = "merged";
  private static final String SKIPPED = "skipped";
  private static final String REJECTED = "rejected";
  private static final String SKIP_REASONS = "skip_reasons";

  private static final int MAX_REASONS = 16;
  private static final Pattern WORD = Pattern.compile("[a-z0-9_]{1,64}");
  private static final Pattern EPOCH_TEXT = Pattern.compile("[A-Za-z0-9_.:/-]{1,64}");

  /** Copies the reasons, in the order of their names. */
  public DeltaResponse {
    skipReasons = Collections.unmodifiableMap(new TreeMap<>(skipReasons));
  }

  /** The acknowledgement of an empty batch, which is not sent. */
  public static DeltaResponse ofNothing() {
    return new DeltaResponse(
        0, 0, 0, 0, Map.of(), Optional.empty(), Optional.empty(), UncountedWrites.NONE);
  }

  /**
   * Reads the answer of {@code peer} to a batch of {@code sent} records. Counts that it leaves out
   * are 0; {@code total} is as many as were sent. Only reasons and epochs that are fit for a log
   * are taken.
   *
   * @throws NotAcknowledgedException where it does not say that the batch was processed
   */
  public static DeltaResponse of(JsonNode answer, int sent, Wallet peer) {
    SyncJson.requireOk(answer, "its answer does not say that the batch was processed");
    JsonNode total = answer.path(TOTAL);
    if (!total.isMissingNode()
        && (!total.isIntegralNumber() || LenientJson.coerced(total) != sent)) {
      throw new NotAcknowledgedException("its response reports a different number of records");
    }
    return new DeltaResponse(
        sent,
        count(answer, MERGED, sent),
        count(answer, SKIPPED, sent),
        count(answer, REJECTED, sent),
        reasons(answer.path(SKIP_REASONS)),
        Optional.ofNullable(answer.path(SyncJson.EPOCH).stringValue(null))
            .filter(EPOCH_TEXT.asMatchPredicate()),
        IncarnationViewJson.read(answer, peer)
            .or(() -> Optional.of(IncarnationView.ofLegacyMember(peer))),
        UncountedWrites.of(answer));
  }

  private static long count(JsonNode answer, String name, int sent) {
    return Math.clamp(LenientJson.coerced(answer.path(name)), 0, sent);
  }

  private static Map<String, Long> reasons(JsonNode json) {
    return json.properties().stream()
        .limit(MAX_REASONS)
        .filter(reason -> WORD.matcher(reason.getKey()).matches())
        .filter(reason -> reason.getValue().isIntegralNumber())
        .collect(
            Collectors.toMap(Map.Entry::getKey, reason -> LenientJson.coerced(reason.getValue())));
  }

  /** The reasons with their counts, for a log. */
  public String reasons() {
    return skipReasons.isEmpty()
        ? "no reason given"
        : skipReasons.entrySet().stream()
            .map(reason -> reason.getKey() + ": " + reason.getValue())
            .collect(Collectors.joining(", "));
  }

  /** The answer as it goes into the envelope. */
  public ObjectNode toJson() {
    ObjectNode json = SyncJson.ok().put(TOTAL, total).put(MERGED, merged);
    json.put(SKIPPED, skipped).put(REJECTED, rejected);
    skipReasons.forEach(json.putObject(SKIP_REASONS)::put);
    epoch.ifPresent(text -> json.put(SyncJson.EPOCH, text));
    view.ifPresent(statement -> IncarnationViewJson.write(json, statement));
    return json;
  }
}
