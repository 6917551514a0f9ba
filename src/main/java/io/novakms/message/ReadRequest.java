package io.novakms.message;

import io.novakms.crypto.LenientJson;
import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.model.Wallet;
import io.novakms.quorum.IncarnationView;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Asks a member to confirm the sender's copy of some keys and lists (protocol, "Fresh reads").
 * {@link ReadResponse} answers it.
 *
 * @param view the incarnations that the sender knows
 * @param questions at most {@link #MAX_QUESTIONS}
 * @param data records that the member merges before it answers
 */
public record ReadRequest(IncarnationView view, List<Question> questions, RecordData data) {
  /** The value of {@code type}. */
  public static final String TYPE = "read";

  /** Maximum number of questions in one request. */
  public static final int MAX_QUESTIONS = 128;

  private static final String STAMP = "stamp";
  private static final String FETCH = "fetch";
  private static final String PREFIX = "prefix";
  private static final String AFTER = "after";
  private static final String LIMIT = "limit";
  private static final String DIGEST = "digest";

  /** One entry of a request. */
  public sealed interface Question {}

  /**
   * Asks whether the member holds the record {@code named}.
   *
   * @param fetches whether the response must have the member's later records, however large
   */
  public record OfKey(RecordKey key, RecordStamp named, boolean fetches) implements Question {}

  /**
   * Asks for the first {@code limit} live keys that start with {@code prefix}.
   *
   * @param after the list starts behind this key
   * @param digest that of the sender's list, if the member only has to say whether it has the same
   */
  public record OfList(
      AppId app, String prefix, Optional<String> after, int limit, Optional<String> digest)
      implements Question {
    /** Maximum value of {@code limit}. */
    public static final int MAX_LIMIT = 10_001;

    /** Checks the limit. */
    public OfList {
      if (limit < 1 || limit > MAX_LIMIT) {
        throw new IllegalArgumentException("the limit of a list is out of range");
      }
    }

    @Override
    public String toString() {
      return "OfList[app " + app + ", keys hidden]";
    }
  }

  /** Checks the number of questions. */
  public ReadRequest {
    questions = List.copyOf(questions);
    if (questions.size() > MAX_QUESTIONS) {
      throw new IllegalArgumentException("a request has too many questions");
    }
  }

  /**
   * Reads a request of the authenticated member {@code caller}.
   *
   * @throws KmsException BAD_REQUEST if it is malformed
   */
  public static ReadRequest of(JsonNode body, Wallet caller) {
    Stream<JsonNode> entries =
        body.path(LookupRequest.KEYS).valueStream().limit(MAX_QUESTIONS + 1L);
    return KmsException.parse(
        () ->
            new ReadRequest(
                IncarnationViewJson.memory(body, caller).view(),
                entries.map(ReadRequest::question).toList(),
                new RecordData(body.path(SyncJson.DATA))),
        "'keys' must be an array of at most " + MAX_QUESTIONS + " well-formed keys and lists");
  }

  private static Question question(JsonNode json) {
    if (!json.has(PREFIX)) {
      return new OfKey(
          RecordKey.of(json),
          RecordStamp.read(json.path(STAMP)),
          json.path(FETCH).booleanValue(false));
    }
    return new OfList(
        AppId.parse(json.path(RecordKey.APP_ID).asString("")),
        LenientJson.text(json.path(PREFIX)),
        Optional.ofNullable(json.path(AFTER).stringValue(null)),
        (int) LenientJson.number(json.path(LIMIT)),
        Optional.ofNullable(json.path(DIGEST).stringValue(null)));
  }

  /** Returns the request as it goes into the envelope. */
  public ObjectNode toJson() {
    ObjectNode body = IncarnationViewJson.write(SyncJson.request(TYPE), view);
    for (Question question : questions) {
      ObjectNode json = body.withArrayProperty(LookupRequest.KEYS).addObject();
      switch (question) {
        case OfKey key -> write(key, json);
        case OfList list -> write(list, json);
      }
    }
    return body.set(SyncJson.DATA, data.json());
  }

  private static void write(OfKey asked, ObjectNode json) {
    asked.key().writeTo(json);
    asked.named().writeTo(json, STAMP);
    SyncJson.putIfSet(json, FETCH, asked.fetches());
  }

  private static void write(OfList asked, ObjectNode json) {
    json.put(RecordKey.APP_ID, asked.app().toString());
    json.put(PREFIX, asked.prefix()).put(LIMIT, asked.limit());
    asked.after().ifPresent(key -> json.put(AFTER, key));
    asked.digest().ifPresent(digest -> json.put(DIGEST, digest));
  }
}
