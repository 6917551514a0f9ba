package io.novakms.sync.claim;

import io.novakms.journal.ClaimEntry;
import io.novakms.journal.ClaimEntry.Kind;
import io.novakms.message.Ballot;
import io.novakms.message.KeyIds;
import io.novakms.message.RecentWrites;
import io.novakms.message.RecentWrites.Effect;
import io.novakms.message.RecordKey;
import io.novakms.message.RecordStamp;
import io.novakms.model.Wallet;
import io.novakms.quorum.ChainPosition;
import io.novakms.quorum.Incarnations;
import io.novakms.store.DataRecord;
import io.novakms.sync.claim.ClaimJournal.Standing;
import io.novakms.sync.claim.ClaimMemory.Kept;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** Writes and reads the content of claim entries (docs/design/journal.md). */
final class ClaimCodec {
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();

  private ClaimCodec() {}

  static ClaimEntry promised(RecordKey key, Kept kept) {
    return new ClaimCodec()
        .put(kept.promised().timeMs(), kept.promised().number())
        .put(kept.preceding().atMs(), kept.preceding().mark())
        .entry(Kind.PROMISED, key, Optional.empty());
  }

  static ClaimEntry accepted(RecordKey key, Kept kept) {
    Proposal proposal = kept.accepted();
    ClaimCodec codec =
        new ClaimCodec()
            .put(proposal.ballot().timeMs(), proposal.ballot().number())
            .put(kept.isCopied() ? 1 : 0, proposal.past().sinceMs());
    Map<String, Effect> writes = proposal.past().writes();
    writes.forEach(
        (name, did) -> codec.put(name).put(did.atMs()).put(did.version()).put(did.request()));
    return codec.entry(Kind.ACCEPTED, key, proposal.record());
  }

  static ClaimEntry ids(RecordKey key, KeyIds ids) {
    ClaimCodec codec = new ClaimCodec().put(ids.sinceMs());
    ids.firstClaims().forEach((id, atMs) -> codec.put(id, atMs));
    return codec.entry(Kind.IDS, key, Optional.empty());
  }

  static ClaimEntry forgotten(RecordKey key) {
    return new ClaimCodec().entry(Kind.FORGOTTEN, key, Optional.empty());
  }

  static ClaimEntry standing(Standing standing) {
    ClaimCodec codec =
        new ClaimCodec()
            .put(standing.incarnation(), standing.sinceMs())
            .put(standing.membership().seconds(), standing.membership().block());
    standing.known().byWallet().forEach((wallet, number) -> codec.put(wallet).put(number));
    return ClaimEntry.ofMember(Kind.STANDING, codec.out.toByteArray());
  }

  /** Returns {@code kept} with the promise or the proposal of {@code entry}. */
  static Kept applied(ClaimEntry entry, Kept kept) {
    ByteBuffer in = ByteBuffer.wrap(entry.content());
    Ballot ballot = new Ballot(in.getLong(), in.getLong());
    if (entry.kind() == Kind.PROMISED) {
      return kept.promising(ballot, new RecordStamp(in.getLong(), in.getLong()));
    }
    boolean isCopied = in.getLong() != 0;
    long sinceMs = in.getLong();
    Map<String, Effect> writes = new LinkedHashMap<>();
    while (in.hasRemaining()) {
      writes.put(text(in), new Effect(in.getLong(), text(in), text(in)));
    }
    return kept.accepting(
        new Proposal(ballot, entry.record(), new RecentWrites(sinceMs, writes)), isCopied);
  }

  static KeyIds readIds(ClaimEntry entry) {
    ByteBuffer in = ByteBuffer.wrap(entry.content());
    long sinceMs = in.getLong();
    Map<Long, Long> firstClaims = new LinkedHashMap<>();
    while (in.hasRemaining()) {
      firstClaims.put(in.getLong(), in.getLong());
    }
    return new KeyIds(sinceMs, firstClaims);
  }

  static Standing readStanding(ClaimEntry entry) {
    ByteBuffer in = ByteBuffer.wrap(entry.content());
    long incarnation = in.getLong();
    long sinceMs = in.getLong();
    ChainPosition membership = new ChainPosition(in.getLong(), in.getLong());
    Map<Wallet, Long> known = new HashMap<>();
    while (in.hasRemaining()) {
      known.put(Wallet.of(bytes(in, Wallet.BYTES)), in.getLong());
    }
    return new Standing(incarnation, sinceMs, membership, new Incarnations(known));
  }

  private static String text(ByteBuffer in) {
    return new String(bytes(in, in.getInt()), StandardCharsets.UTF_8);
  }

  private static byte[] bytes(ByteBuffer in, int length) {
    byte[] bytes = new byte[length];
    in.get(bytes);
    return bytes;
  }

  private ClaimCodec put(long... numbers) {
    for (long number : numbers) {
      out.writeBytes(ByteBuffer.allocate(Long.BYTES).putLong(number).array());
    }
    return this;
  }

  private ClaimCodec put(String text) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    out.writeBytes(ByteBuffer.allocate(Integer.BYTES).putInt(bytes.length).array());
    out.writeBytes(bytes);
    return this;
  }

  private ClaimCodec put(Wallet wallet) {
    out.writeBytes(wallet.bytes());
    return this;
  }

  private ClaimEntry entry(Kind kind, RecordKey key, Optional<DataRecord> record) {
    return new ClaimEntry(kind, key.app(), key.key(), out.toByteArray(), record);
  }
}
