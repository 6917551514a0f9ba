package io.novakms.admin;

import io.novakms.admin.AppRestore.Fate;
import io.novakms.crypto.StoredValues;
import io.novakms.crypto.Wipe;
import io.novakms.model.ErasableKeys;
import io.novakms.model.KmsException;
import io.novakms.model.Ticker;
import io.novakms.model.WriteConcern;
import io.novakms.node.Gate;
import io.novakms.node.GatePermit;
import io.novakms.secret.VerifiedSecret;
import io.novakms.store.DataRecord;
import io.novakms.store.DataStore;
import io.novakms.store.KeyText;
import io.novakms.store.RecordsUnderSecret;
import io.novakms.sync.claim.Condition;
import io.novakms.sync.claim.ConditionalWrite;
import io.novakms.sync.claim.ConditionalWrites;
import io.novakms.sync.claim.Outcome;
import io.novakms.sync.claim.WriteIdentity;
import jakarta.enterprise.context.Dependent;
import jakarta.inject.Inject;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.function.Supplier;

/** Writes the copies that an {@link AppRestore} asks for. */
@Dependent
record AppCopier(
    Gate gate, DataStore store, StoredValues sealing, ConditionalWrites claims, Ticker ticker) {
  private static final Duration LIFETIME = Duration.ofDays(7);
  private static final Duration TIME_LIMIT = Duration.ofMinutes(4);
  private static final WriteIdentity IF_ABSENT =
      new WriteIdentity("", true, Optional.empty(), Optional.empty(), 0);

  @Inject
  AppCopier {}

  /** Copies the {@code values} that {@code request} selected. Repeating it continues the work. */
  AppRestore.Result copy(AppRestore request, List<DataRecord> values) {
    try (GatePermit permit = gate.enter()) {
      permit.requireChain("to copy an app's values");
      return new AppRestore.Result(request, new Run(request, permit.secret()).copy(values));
    }
  }

  private final class Run {
    private final AppRestore request;
    private final VerifiedSecret secret;

    Run(AppRestore request, VerifiedSecret secret) {
      this.request = request;
      this.secret = secret;
    }

    List<Fate> copy(List<DataRecord> values) {
      requireSpace(values);
      long deadline = ticker.nanos() + TIME_LIMIT.toNanos();
      List<Fate> fates = new ArrayList<>();
      for (DataRecord value : values) {
        // A drain must not have to wait for all of the values.
        boolean mayWrite = deadline - ticker.nanos() > 0 && !gate.isDrained();
        fates.add(withoutWriting(value).orElseGet(() -> mayWrite ? write(value) : Fate.REMAINING));
      }
      return fates;
    }

    private void requireSpace(List<DataRecord> values) {
      LongSummaryStatistics sizes =
          values.stream()
              .filter(value -> withoutWriting(value).isEmpty())
              .mapToLong(value -> value.chargedBytes() + 2L * request.target().length())
              .summaryStatistics();
      long used = stored().storage(request.app()).bytes();
      long free = Math.max(0, store.limits().quotaOf(request.app()) - used);
      if (sizes.getSum() > free) {
        String remedy =
            sizes.getMin() <= free
                ? "Choose fewer values with --prefix"
                : "Raise it in KMS_APP_STORAGE_EXCEPTIONS, or have the app delete values";
        throw new KmsException(
            KmsException.Kind.CONFLICT,
            "nothing was copied: the copies need %s bytes, and the app's quota has %s left. %s"
                .formatted(sizes.getSum(), free, remedy));
      }
    }

    private Optional<Fate> withoutWriting(DataRecord value) {
      if (wasErased(value, () -> stored().get(request.app(), value.key()))) {
        return Optional.of(Fate.ERASED);
      }
      if (KeyText.utf8Bytes(keyOf(value)) > DataRecord.MAX_KEY_BYTES) {
        return Optional.of(Fate.TOO_LONG);
      }
      return stored().get(request.app(), keyOf(value)).map(live -> compare(value, live));
    }

    private Fate write(DataRecord value) {
      if (request.isDryRun()) {
        return Fate.COPIED;
      }
      // This node may have missed the erasure.
      if (wasErased(value, () -> claims.read(secret, request.app(), value.key()))) {
        return Fate.ERASED;
      }
      // Sealed anew, so that the copy has its own version and the newest generation's key.
      byte[] plaintext = open(value);
      byte[] sealed = sealing.seal(secret.keys().dataKey(request.app()), plaintext);
      Arrays.fill(plaintext, (byte) 0);
      Outcome outcome =
          claims.write(
              secret,
              new ConditionalWrite(
                  request.app(),
                  keyOf(value),
                  Condition.ABSENT,
                  Optional.of(new ConditionalWrite.SealedValue(sealed, LIFETIME.toMillis())),
                  Optional.empty(),
                  WriteConcern.MAJORITY,
                  IF_ABSENT));
      if (outcome instanceof Outcome.Conflict conflict && conflict.present().isPresent()) {
        return compare(value, conflict.present().get());
      }
      return outcome instanceof Outcome.Written ? Fate.COPIED : Fate.REMAINING;
    }

    private boolean wasErased(DataRecord value, Supplier<Optional<DataRecord>> present) {
      return request.respectsErasureOf(value.key())
          && !isErasure(value)
          && present.get().filter(this::isErasure).isPresent();
    }

    private boolean isErasure(DataRecord record) {
      return Wipe.after(open(record), ErasableKeys::isErased);
    }

    private Fate compare(DataRecord value, DataRecord live) {
      byte[] wanted = open(value);
      byte[] present = open(live);
      boolean isEqual = MessageDigest.isEqual(wanted, present);
      Arrays.fill(wanted, (byte) 0);
      Arrays.fill(present, (byte) 0);
      return isEqual ? Fate.PRESENT : Fate.CONFLICTING;
    }

    private byte[] open(DataRecord record) {
      return sealing.open(secret.keys().dataKey(request.app()), record.ciphertext());
    }

    private String keyOf(DataRecord value) {
      return request.target() + value.key();
    }

    private RecordsUnderSecret stored() {
      return store.under(secret.hash());
    }
  }
}
