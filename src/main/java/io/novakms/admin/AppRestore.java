package io.novakms.admin;

import io.novakms.config.TypedText;
import io.novakms.journal.BackupUse;
import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.model.Ticker;
import io.novakms.model.WriteConcern;
import io.novakms.node.GatePermit;
import io.novakms.secret.VerifiedSecret;
import io.novakms.store.DataRecord;
import io.novakms.store.KeyText;
import io.novakms.store.RecordsUnderSecret;
import io.novakms.sync.claim.Condition;
import io.novakms.sync.claim.ConditionalWrite;
import io.novakms.sync.claim.Outcome;
import io.novakms.sync.claim.WriteIdentity;
import io.novakms.wiring.NodeGraph;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A request to copy an app's values from a backup to {@code nova-kms/restored/NAME/}, where they
 * stay for a week. Each copy is a conditional write to a key without a value, so the operator
 * changes no live value. Ledgers belong to no app, so no budget is touched.
 *
 * @param name the last segment of the copies' prefix
 * @param prefix only values whose keys start with it are copied
 * @param isDryRun whether to count the values without writing any
 */
public record AppRestore(AppId app, String name, String prefix, boolean isDryRun) {
  static final Shown<Result> RESULT =
      new Fields<Result>()
          .with("appId", Shown.STRING.of(done -> done.request().app().toString()))
          .with("target", Shown.STRING.of(done -> done.request().target()))
          .with("values", Shown.LONG.of(Result::values))
          .with("copied", Shown.LONG.of(done -> done.count(Fate.COPIED)))
          .with("present", Shown.LONG.of(done -> done.count(Fate.PRESENT)))
          .with("conflicting", Shown.LONG.of(done -> done.count(Fate.CONFLICTING)))
          .with("tooLong", Shown.LONG.of(done -> done.count(Fate.TOO_LONG)))
          .with("remaining", Shown.LONG.of(done -> done.count(Fate.REMAINING)))
          .as("AppRestoreData");

  private static final String ROOT = "nova-kms/restored/";
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_][A-Za-z0-9_.-]{0,63}");
  private static final Duration LIFETIME = Duration.ofDays(7);
  private static final Duration TIME_LIMIT = Duration.ofMinutes(4);
  private static final WriteIdentity IF_ABSENT =
      new WriteIdentity("", true, Optional.empty(), Optional.empty(), 0);

  /** What became of one value. */
  private enum Fate {
    /** It was copied, or would be in a dry run. */
    COPIED,
    /** An equal copy exists. */
    PRESENT,
    /** The copy's key has another value, which stays. */
    CONFLICTING,
    /** The copy's key would be too long. */
    TOO_LONG,
    /** The time limit ended first. */
    REMAINING
  }

  /** The fate of each selected value. */
  record Result(AppRestore request, List<Fate> fates) {
    long values() {
      return fates.size();
    }

    private long count(Fate fate) {
      return fates.stream().filter(fate::equals).count();
    }

    /** Returns the detail of the audit event, which must not name a key. */
    String summary() {
      return ("app " + request.app() + ": " + count(Fate.COPIED) + " of " + values() + " values ")
          + (request.isDryRun() ? "would be copied to " : "copied to ")
          + request.target();
    }
  }

  /** Rejects app 0 and a malformed name with BAD_REQUEST. */
  public AppRestore {
    if (app.equals(AppId.CLUSTER)) {
      throw invalid("app 0 holds the cluster's budgets, and cannot be copied");
    }
    if (!NAME.matcher(name).matches()) {
      throw invalid(
          "the name of the copies must have 1 to 64 of the characters A-Z, a-z, 0-9, '_', '.' and"
              + " '-', and must not begin with '.' or '-'");
    }
  }

  /** Parses a request; throws BAD_REQUEST if {@code app} is not an id. */
  public static AppRestore of(String app, String name, String prefix, boolean isDryRun) {
    try {
      return new AppRestore(AppId.parse(TypedText.unquoted(app)), name, prefix, isDryRun);
    } catch (IllegalArgumentException e) {
      throw invalid("app must be an app's id in the registry, such as 2");
    }
  }

  /** Returns how to read the backup. Copies that are in it are not copied again. */
  public BackupUse use(boolean allowsOlder) {
    return new BackupUse(
        false, allowsOlder, Optional.of(new BackupUse.Selection(app, prefix, ROOT)));
  }

  /** Copies the {@code values} that {@link #use} selected. Repeating it continues the work. */
  Result copy(NodeGraph node, List<DataRecord> values) {
    try (GatePermit permit = node.gate().enter()) {
      permit.requireChain("to copy an app's values");
      return new Result(this, new Copier(this, node, permit.secret()).copy(values));
    }
  }

  private String target() {
    return ROOT + name + "/";
  }

  private static KmsException invalid(String why) {
    return new KmsException(KmsException.Kind.BAD_REQUEST, why);
  }

  private record Copier(AppRestore request, NodeGraph node, VerifiedSecret secret) {
    List<Fate> copy(List<DataRecord> values) {
      requireSpace(values);
      Ticker ticker = node.ticker();
      long deadline = ticker.nanos() + TIME_LIMIT.toNanos();
      List<Fate> fates = new ArrayList<>();
      for (DataRecord value : values) {
        // A drain must not have to wait for all of the values.
        boolean mayWrite = deadline - ticker.nanos() > 0 && !node.gate().isDrained();
        fates.add(withoutWriting(value).orElseGet(() -> mayWrite ? write(value) : Fate.REMAINING));
      }
      return fates;
    }

    private void requireSpace(List<DataRecord> values) {
      long needed =
          values.stream()
              .filter(value -> withoutWriting(value).isEmpty())
              .mapToLong(value -> value.chargedBytes() + 2L * request.target().length())
              .sum();
      long free =
          node.store().limits().quotaOf(request.app()) - stored().storage(request.app()).bytes();
      if (needed > Math.max(0, free)) {
        throw new KmsException(
            KmsException.Kind.CONFLICT,
            ("nothing was copied: the copies need " + needed + " bytes, and the app's quota")
                + (" has " + Math.max(0, free) + " left. Choose fewer")
                + " values with --prefix");
      }
    }

    private Optional<Fate> withoutWriting(DataRecord value) {
      if (KeyText.utf8Bytes(keyOf(value)) > DataRecord.MAX_KEY_BYTES) {
        return Optional.of(Fate.TOO_LONG);
      }
      return stored().get(request.app(), keyOf(value)).map(live -> compare(value, live));
    }

    private Fate write(DataRecord value) {
      if (request.isDryRun()) {
        return Fate.COPIED;
      }
      // Sealed anew, so that the copy has its own version and the newest generation's key.
      byte[] plaintext = open(value);
      byte[] sealed = node.values().seal(secret.keys().dataKey(request.app()), plaintext);
      Arrays.fill(plaintext, (byte) 0);
      Outcome outcome =
          node.claims()
              .write(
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

    private Fate compare(DataRecord value, DataRecord live) {
      byte[] wanted = open(value);
      byte[] present = open(live);
      boolean isEqual = MessageDigest.isEqual(wanted, present);
      Arrays.fill(wanted, (byte) 0);
      Arrays.fill(present, (byte) 0);
      return isEqual ? Fate.PRESENT : Fate.CONFLICTING;
    }

    private byte[] open(DataRecord record) {
      return node.values().open(secret.keys().dataKey(request.app()), record.ciphertext());
    }

    private String keyOf(DataRecord value) {
      return request.target() + value.key();
    }

    private RecordsUnderSecret stored() {
      return node.store().under(secret.hash());
    }
  }
}
