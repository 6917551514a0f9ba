package io.novakms.message;

import io.novakms.crypto.LenientJson;
import io.novakms.model.Wallet;
import io.novakms.quorum.MemoryState;
import io.novakms.store.StoreDigest;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The answer to a {@link RepairRequest}: to a digest, a {@link Comparison}; to ranges, the sums of
 * their buckets; to buckets, an {@link Exchange}; to records, how many were rejected.
 *
 * @param comparison of the digest
 * @param buckets for each range that was asked for, the sum of each of its buckets
 * @param exchange what differs in the buckets that were asked for
 * @param rejected how many of the records that came were refused
 */
public record RepairResponse(
    Optional<Comparison> comparison,
    List<Hashes> buckets,
    Optional<Exchange> exchange,
    OptionalLong rejected) {
  static final String EQUAL = "equal";
  static final String RANGES = "ranges";
  static final String WANTED = "wanted";
  static final String REFUSED = "refused";
  static final String WHOLE = "whole";
  private static final String BUCKETS = "buckets";
  private static final String REJECTED = "rejected";

  /**
   * Whether both hold the same.
   *
   * @param ranges where they don't, the sum of each range
   * @param memory what was compared, as it was before, where the sender reported its own
   * @param isCaughtUp whether that has caught up
   */
  public record Comparison(
      Optional<Hashes> ranges, Optional<MemoryState> memory, boolean isCaughtUp) {}

  /**
   * What differs in some buckets.
   *
   * @param data records that the sender of the request lacks
   * @param offered what the node says of each of those
   * @param wanted the hashes of the sender's records that the node lacks
   * @param refused how many more it lacks, and does not accept now
   * @param whole of how many of the buckets that is all
   */
  public record Exchange(
      RecordData data, List<OfferedRecord> offered, Hashes wanted, int refused, int whole) {}

  /** Whether both hold the same. */
  public static RepairResponse of(Comparison comparison) {
    return new RepairResponse(
        Optional.of(comparison), List.of(), Optional.empty(), OptionalLong.empty());
  }

  /** The sums of the buckets of some ranges. */
  public static RepairResponse ofBuckets(List<Hashes> buckets) {
    return new RepairResponse(Optional.empty(), buckets, Optional.empty(), OptionalLong.empty());
  }

  /** What differs in some buckets. */
  public static RepairResponse of(Exchange exchange) {
    return new RepairResponse(
        Optional.empty(), List.of(), Optional.of(exchange), OptionalLong.empty());
  }

  /** How many records were refused. */
  public static RepairResponse ofRecords(long rejected) {
    return new RepairResponse(
        Optional.empty(), List.of(), Optional.empty(), OptionalLong.of(rejected));
  }

  /**
   * Reads the answer of {@code peer} to {@code request}.
   *
   * @throws NotAcknowledgedException where it is none
   */
  public static RepairResponse of(JsonNode answer, RepairRequest request, Wallet peer) {
    SyncJson.requireOk(answer, "its response is not the result of a comparison");
    return SyncJson.read(
        () ->
            new RepairResponse(
                request.digest().map(asked -> comparison(answer, peer)),
                buckets(answer, request),
                request.buckets().isEmpty()
                    ? Optional.empty()
                    : Optional.of(exchange(answer, request)),
                request.data().isPresent()
                    ? OptionalLong.of(LenientJson.coerced(required(answer, REJECTED)))
                    : OptionalLong.empty()),
        "its answer to a comparison is malformed");
  }

  private static Comparison comparison(JsonNode answer, Wallet peer) {
    required(answer, EQUAL);
    return new Comparison(
        answer.optional(RANGES).map(sums -> Hashes.read(sums, RepairRequest.RANGES)),
        Optional.of(IncarnationViewJson.memory(answer, peer)),
        answer.path(IncarnationViewJson.CAUGHT_UP).asBoolean(false));
  }

  private static List<Hashes> buckets(JsonNode answer, RepairRequest request) {
    List<Hashes> buckets =
        answer
            .path(BUCKETS)
            .valueStream()
            .map(sums -> Hashes.read(sums, StoreDigest.BUCKETS / RepairRequest.RANGES))
            .toList();
    if (buckets.size() != request.ranges().size()) {
      throw new IllegalArgumentException("it is about other ranges");
    }
    return buckets;
  }

  private static Exchange exchange(JsonNode answer, RepairRequest request) {
    return new Exchange(
        new RecordData(answer.path(SyncJson.DATA)),
        OfferedRecord.read(answer.path(OfferedRecord.OFFERED)),
        Hashes.read(answer.path(WANTED)),
        (int) LenientJson.coerced(answer.path(REFUSED)),
        RepairRequest.number(answer.path(WHOLE), request.buckets().size() + 1));
  }

  private static JsonNode required(JsonNode answer, String name) {
    if (!answer.hasNonNull(name)) {
      throw new IllegalArgumentException("'" + name + "' is missing");
    }
    return answer.path(name);
  }

  /** The answer as it goes into the envelope. */
  public ObjectNode toJson() {
    ObjectNode json = SyncJson.ok();
    comparison.ifPresent(
        compared -> {
          json.put(EQUAL, compared.ranges().isEmpty());
          compared.ranges().ifPresent(sums -> json.put(RANGES, sums.toString()));
          compared.memory().ifPresent(state -> IncarnationViewJson.write(json, state));
          json.put(IncarnationViewJson.CAUGHT_UP, compared.isCaughtUp());
        });
    buckets.forEach(sums -> json.withArrayProperty(BUCKETS).add(sums.toString()));
    exchange.ifPresent(
        differing -> {
          OfferedRecord.write(json, differing.data(), differing.offered());
          json.put(WANTED, differing.wanted().toString());
          json.put(REFUSED, differing.refused()).put(WHOLE, differing.whole());
        });
    rejected.ifPresent(count -> json.put(REJECTED, count));
    return json;
  }
}
