package io.novakms.message;

import io.novakms.model.KmsException;
import io.novakms.model.Wallet;
import io.novakms.quorum.IncarnationView;
import io.novakms.store.StoreDigest;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Compares what two nodes store, or exchanges what differs ({@code repair}): only towards a node
 * that names {@code repair} under {@code node.protocol}. {@link RepairResponse} answers it. A
 * request has one of four parts: the digest of all; the ranges to look into; buckets, and what the
 * sender holds of them; or records.
 *
 * @param digest of all that the sender holds
 * @param ranges numbers of ranges whose buckets differ
 * @param buckets numbers of buckets that differ
 * @param held the hashes of the records that the sender holds in each of those buckets
 * @param data records that the receiver lacks
 * @param offered what the sender says of each of those
 */
public record RepairRequest(
    Optional<Digest> digest,
    List<Integer> ranges,
    List<Integer> buckets,
    List<Hashes> held,
    Optional<RecordData> data,
    List<OfferedRecord> offered) {
  /** The value of {@code type}. */
  public static final String TYPE = "repair";

  /** How many ranges there are. */
  public static final int RANGES = 256;

  /** How many ranges a request may ask for. */
  public static final int MOST_RANGES = 64;

  /** How many buckets a request may ask for. */
  public static final int MOST_BUCKETS = 1024;

  private static final String DIGEST = "digest";
  private static final String RANGES_FIELD = "ranges";
  private static final String BUCKETS = "buckets";
  private static final String HELD = "held";

  /**
   * All that the sender holds.
   *
   * @param sum that of the hashes of all its records
   * @param view the incarnation of the sender and the incarnations that it knows of, where it has
   *     not caught up; the answer then tells the memory that was compared
   */
  public record Digest(long sum, Optional<IncarnationView> view) {}

  /** Checks that what belongs together is there. */
  public RepairRequest {
    if (held.size() != buckets.size()) {
      throw new IllegalArgumentException("'held' is about other buckets");
    }
    ranges = List.copyOf(ranges);
    buckets = List.copyOf(buckets);
    held = List.copyOf(held);
    offered = List.copyOf(offered);
  }

  /** Compares the digest of all. */
  public static RepairRequest ofDigest(long sum, Optional<IncarnationView> view) {
    Digest digest = new Digest(sum, view);
    return new RepairRequest(
        Optional.of(digest), List.of(), List.of(), List.of(), Optional.empty(), List.of());
  }

  /** Looks into {@code ranges}. */
  public static RepairRequest ofRanges(List<Integer> ranges) {
    return new RepairRequest(
        Optional.empty(), ranges, List.of(), List.of(), Optional.empty(), List.of());
  }

  /** Tells what the sender {@code held} of {@code buckets}. */
  public static RepairRequest ofBuckets(List<Integer> buckets, List<Hashes> held) {
    return new RepairRequest(
        Optional.empty(), List.of(), buckets, held, Optional.empty(), List.of());
  }

  /** Brings records. */
  public static RepairRequest ofRecords(RecordData data, List<OfferedRecord> offered) {
    return new RepairRequest(
        Optional.empty(), List.of(), List.of(), List.of(), Optional.of(data), offered);
  }

  /**
   * Reads a request.
   *
   * @param caller who sent it, proven
   * @throws KmsException BAD_REQUEST where it is malformed
   */
  public static RepairRequest of(JsonNode body, Wallet caller) {
    return KmsException.parse(
        () ->
            new RepairRequest(
                body.has(DIGEST) ? Optional.of(digest(body, caller)) : Optional.empty(),
                numbers(body.path(RANGES_FIELD), RANGES, MOST_RANGES),
                numbers(body.path(BUCKETS), StoreDigest.BUCKETS, MOST_BUCKETS),
                body.path(HELD).valueStream().map(Hashes::read).toList(),
                body.optional(SyncJson.DATA).map(RecordData::new),
                OfferedRecord.read(body.path(OfferedRecord.OFFERED))),
        "a request for repair is malformed");
  }

  private static Digest digest(JsonNode body, Wallet caller) {
    long sum = Hashes.read(body.path(DIGEST), 1).first();
    return new Digest(sum, IncarnationViewJson.read(body, caller));
  }

  /** The request as it goes into the envelope. It names no sender, which keeps it small. */
  public ObjectNode toJson() {
    ObjectNode body = SyncJson.request(TYPE);
    digest.ifPresent(
        all -> {
          body.put(DIGEST, Hashes.of(all.sum()).toString());
          all.view().ifPresent(statement -> IncarnationViewJson.write(body, statement));
        });
    ranges.forEach(range -> body.withArrayProperty(RANGES_FIELD).add(range));
    buckets.forEach(bucket -> body.withArrayProperty(BUCKETS).add(bucket));
    held.forEach(hashes -> body.withArrayProperty(HELD).add(hashes.toString()));
    data.ifPresent(records -> OfferedRecord.write(body, records, offered));
    return body;
  }

  /**
   * A whole number from 0 to below {@code end}.
   *
   * @throws IllegalArgumentException where {@code json} is none
   */
  static int number(JsonNode json, int end) {
    return (int) SyncJson.whole(json, 0, end - 1);
  }

  private static List<Integer> numbers(JsonNode json, int end, int most) {
    if (json.size() > most) {
      throw new IllegalArgumentException("at most " + most + " numbers are allowed");
    }
    return json.valueStream().map(number -> number(number, end)).toList();
  }

  /** Adds to {@code request} that its sender is known to lack data. */
  public static void markFromDebtor(ObjectNode request) {
    request.put(IncarnationViewJson.IN_DEBT, true);
  }

  /** Returns whether the sender of {@code request} states that it has a debt. */
  public static boolean isFromDebtor(JsonNode request) {
    return IncarnationViewJson.isInDebt(request);
  }
}
