package io.novakms.message;

import io.novakms.crypto.LenientJson;
import io.novakms.model.KmsException;
import io.novakms.model.Wallet;
import io.novakms.quorum.MemoryState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The response to a {@link ReadRequest}.
 *
 * @param memory the member's incarnation, and whether it counts in reads
 * @param hasClaims whether it also remembers every promise and proposal
 * @param answers one for each question, in the same order
 * @param data stored and settled records that may win over the named ones
 */
public record ReadResponse(
    MemoryState memory, boolean hasClaims, List<Answer> answers, RecordData data) {
  private static final String HAS_CLAIMS = "has_claims";
  private static final String ANSWERS = "answers";
  private static final String CONFIRMS = "confirms";
  private static final String STORED = "stored";
  private static final String ACCEPTED = "accepted";
  private static final String COPIED = "copied";
  private static final String SETTLED = "settled";
  private static final String BYTES = "bytes";
  private static final String FORGOTTEN = "forgotten";
  private static final String PROMISED = "promised";
  private static final String BUSY = "busy";
  private static final String SAME = "same";
  private static final String KEYS = "keys";
  private static final String OPEN = "open";
  private static final String MORE = "more";

  /** The answer to one question. */
  public sealed interface Answer {}

  /**
   * What a member has under one key.
   *
   * @param confirmed the record for which the member counts in a read's majority, if any
   * @param accepted a proposal that is later than the stored record
   * @param isCopied whether the member has that proposal from another one, and did not accept it
   * @param settled a record that is known to have taken effect with its present time
   * @param bytes the size of the records that a fetch would bring
   * @param isPromised whether the member has promised a ballot that is later than its record
   * @param isBusy whether the member is writing the key
   */
  public record Copy(
      RecordStamp stored,
      Optional<RecordStamp> confirmed,
      RecordStamp accepted,
      boolean isCopied,
      RecordStamp settled,
      int bytes,
      boolean isPromised,
      boolean isBusy)
      implements Answer {
    /** Returns the latest record that may have been acknowledged with this member's help. */
    public RecordStamp newest() {
      return accepted.exists() ? accepted : stored;
    }
  }

  /** Says whether the member's list has the digest of the question. */
  public record Comparison(boolean isSame) implements Answer {}

  /**
   * A member's list.
   *
   * @param keys the keys that have a live value or an open proposal, in the order of their bytes
   * @param open those that have an open proposal
   * @param hasMore whether further keys may follow the last one
   */
  public record Page(List<String> keys, List<String> open, boolean hasMore) implements Answer {
    /** Checks that a cut list says where it ends. */
    public Page {
      if (hasMore && keys.isEmpty()) {
        throw new IllegalArgumentException("a list that continues must have a key");
      }
    }

    @Override
    public String toString() {
      return "Page[" + keys.size() + " keys]";
    }
  }

  /**
   * Reads the response of {@code peer} to {@code request}.
   *
   * @throws NotAcknowledgedException if it is malformed
   */
  public static ReadResponse of(JsonNode json, ReadRequest request, Wallet peer) {
    SyncJson.requireOk(json, "its response is not the result of a read");
    try {
      List<Answer> answers = new ArrayList<>();
      for (ReadRequest.Question question : request.questions()) {
        answers.add(answer(json.path(ANSWERS).path(answers.size()), question));
      }
      return new ReadResponse(
          IncarnationViewJson.memory(json, peer),
          json.path(HAS_CLAIMS).booleanValue(false),
          answers,
          new RecordData(json.path(SyncJson.DATA)));
    } catch (IllegalArgumentException | KmsException e) {
      throw new NotAcknowledgedException("its response to a read is malformed");
    }
  }

  private static Answer answer(JsonNode json, ReadRequest.Question question) {
    if (!(question instanceof ReadRequest.OfList list)) {
      RecordStamp stored = RecordStamp.read(json.path(STORED));
      RecordStamp confirmed = json.has(FORGOTTEN) ? RecordStamp.read(json.get(FORGOTTEN)) : stored;
      return new Copy(
          stored,
          flag(json, CONFIRMS) ? Optional.of(confirmed) : Optional.empty(),
          RecordStamp.read(json.path(ACCEPTED)),
          json.path(COPIED).booleanValue(false),
          RecordStamp.read(json.path(SETTLED)),
          (int) LenientJson.number(json.path(BYTES)),
          json.path(PROMISED).booleanValue(false),
          json.path(BUSY).booleanValue(false));
    }
    return list.digest().isPresent()
        ? new Comparison(flag(json, SAME))
        : new Page(texts(json.path(KEYS)), texts(json.path(OPEN)), flag(json, MORE));
  }

  /** Each kind of answer has a required flag, so that a missing answer is not an absent key. */
  private static boolean flag(JsonNode json, String name) {
    if (!json.path(name).isBoolean()) {
      throw new IllegalArgumentException("an answer is missing");
    }
    return json.path(name).booleanValue(false);
  }

  private static List<String> texts(JsonNode array) {
    return array.valueStream().map(value -> value.asString("")).toList();
  }

  /** Returns the response as it goes into the envelope. */
  public ObjectNode toJson() {
    ObjectNode json = IncarnationViewJson.write(SyncJson.ok(), memory);
    ArrayNode all = json.put(HAS_CLAIMS, hasClaims).putArray(ANSWERS);
    for (Answer answer : answers) {
      ObjectNode one = all.addObject();
      switch (answer) {
        case Copy copy -> write(copy, one);
        case Page page -> {
          page.keys().forEach(one.put(MORE, page.hasMore()).putArray(KEYS)::add);
          page.open().forEach(one.putArray(OPEN)::add);
        }
        case Comparison comparison -> one.put(SAME, comparison.isSame());
      }
    }
    return json.set(SyncJson.DATA, data.json());
  }

  private static void write(Copy copy, ObjectNode json) {
    json.put(CONFIRMS, copy.confirmed().isPresent());
    copy.confirmed()
        .filter(stamp -> !stamp.equals(copy.stored()))
        .ifPresent(stamp -> stamp.writeTo(json, FORGOTTEN));
    copy.stored().writeTo(json, STORED);
    copy.accepted().writeTo(json, ACCEPTED);
    SyncJson.putIfSet(json, COPIED, copy.isCopied());
    copy.settled().writeTo(json, SETTLED);
    if (copy.bytes() > 0) {
      json.put(BYTES, copy.bytes());
    }
    SyncJson.putIfSet(json, PROMISED, copy.isPromised());
    SyncJson.putIfSet(json, BUSY, copy.isBusy());
  }
}
