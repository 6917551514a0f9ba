package io.novakms.sync.read;

import io.novakms.message.ReadRequest;
import io.novakms.message.ReadResponse;
import io.novakms.message.RecordData;
import io.novakms.message.RecordKey;
import io.novakms.secret.VerifiedSecret;
import io.novakms.store.Change;
import io.novakms.store.DataRecord;
import io.novakms.sync.SyncHandler;
import io.novakms.sync.SyncRequest;
import io.novakms.sync.claim.OwnCopies;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.node.ObjectNode;

/** Answers a {@link ReadRequest} from memory, without waiting for anything. Thread-safe. */
record ReadHandler(ReadParts node) implements SyncHandler {

  @Override
  public ObjectNode answer(SyncRequest request) {
    ReadRequest asked = ReadRequest.of(request.inner(), request.caller());
    VerifiedSecret secret = request.secret();
    node.context().catchUp().learn(asked.view());
    OwnCopies.Standing standing = node.copies().standing(secret);
    Map<RecordKey, List<OwnCopies.Offer>> offers =
        node.offers(secret, asked.data(), request.caller());

    Records records = new Records();
    OwnPages pages = new OwnPages(node, secret);
    List<ReadResponse.Answer> answers = new ArrayList<>();
    for (ReadRequest.Question question : asked.questions()) {
      switch (question) {
        case ReadRequest.OfKey one -> {
          List<OwnCopies.Offer> brought = offers.getOrDefault(one.key(), List.of());
          OwnCopies.Held held =
              node.copies().look(secret, one.key(), Optional.of(one.named()), brought);
          records.add(one, held);
          answers.add(held.copy());
        }
        case ReadRequest.OfList list -> answers.add(pages.answer(list));
      }
    }
    return new ReadResponse(
            standing.memory(), standing.hasClaims(), answers, RecordData.of(records.all))
        .toJson();
  }

  /** The records of a response. A few small ones are sent unasked, which saves a round trip. */
  private static final class Records {
    private final List<Change> all = new ArrayList<>();
    private long unaskedBytes;
    private long fetchedBytes;

    void add(ReadRequest.OfKey question, OwnCopies.Held held) {
      int bytes = held.copy().bytes();
      if (question.fetches() && (fetchedBytes == 0 || fetchedBytes + bytes <= Ask.MAX_BULK_BYTES)) {
        fetchedBytes += bytes;
      } else if (unaskedBytes + bytes <= Ask.MAX_SMALL_BYTES) {
        unaskedBytes += bytes;
      } else {
        return;
      }
      for (DataRecord record : held.rivalsOf(question.named())) {
        all.add(new Change(question.key().app(), record));
      }
    }
  }
}
