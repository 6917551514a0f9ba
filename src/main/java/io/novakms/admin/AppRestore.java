package io.novakms.admin;

import io.novakms.config.TypedText;
import io.novakms.journal.BackupUse;
import io.novakms.model.AppId;
import io.novakms.model.ErasableKeys;
import io.novakms.model.KmsException;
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
 * @param includesErased whether to copy erasable keys that the app has erased since the backup
 */
public record AppRestore(
    AppId app, String name, String prefix, boolean isDryRun, boolean includesErased) {
  static final Shown<Result> RESULT =
      new Fields<Result>()
          .with("appId", Shown.STRING.of(done -> done.request().app().toString()))
          .with("target", Shown.STRING.of(done -> done.request().target()))
          .with("values", Shown.LONG.of(Result::values))
          .with("copied", Shown.LONG.of(done -> done.count(Fate.COPIED)))
          .with("present", Shown.LONG.of(done -> done.count(Fate.PRESENT)))
          .with("conflicting", Shown.LONG.of(done -> done.count(Fate.CONFLICTING)))
          .with("erased", Shown.LONG.of(done -> done.count(Fate.ERASED)))
          .with("tooLong", Shown.LONG.of(done -> done.count(Fate.TOO_LONG)))
          .with("remaining", Shown.LONG.of(done -> done.count(Fate.REMAINING)))
          .as("AppRestoreData");

  /** The prefix of the keys of all copies. */
  public static final String ROOT = "nova-kms/restored/";

  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_][A-Za-z0-9_.-]{0,63}");

  /** What became of one value. */
  enum Fate {
    /** It was copied, or would be in a dry run. */
    COPIED,
    /** An equal copy exists. */
    PRESENT,
    /** The copy's key has another value, which stays. */
    CONFLICTING,
    /** It is an erasable key that has been erased since. */
    ERASED,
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
          + request.target()
          + (request.includesErased() ? "; erased keys included" : "");
    }
  }

  /** Rejects app 0 and a malformed name with BAD_REQUEST. */
  public AppRestore {
    if (app.equals(AppId.CLUSTER)) {
      throw KmsException.badRequest("app 0 holds the cluster's budgets, and cannot be copied");
    }
    if (!NAME.matcher(name).matches()) {
      throw KmsException.badRequest(
          "the name of the copies must have 1 to 64 of the characters A-Z, a-z, 0-9, '_', '.' and"
              + " '-', and must not begin with '.' or '-'");
    }
  }

  /** Parses a request; throws BAD_REQUEST if {@code app} is not an id. */
  public static AppRestore of(
      String app, String name, String prefix, boolean isDryRun, boolean includesErased) {
    String requirement = "app must be an app's id in the registry, such as 2";
    AppId id = KmsException.parse(() -> AppId.parse(TypedText.unquoted(app)), requirement);
    return new AppRestore(id, name, prefix, isDryRun, includesErased);
  }

  /** Returns how to read the backup. Copies that are in it are not copied again. */
  public BackupUse use(boolean allowsOlder) {
    return new BackupUse(
        false, allowsOlder, Optional.of(new BackupUse.Selection(app, prefix, ROOT)));
  }

  /** Returns whether the value of {@code key} must be left out if the app has erased it. */
  boolean respectsErasureOf(String key) {
    return key.startsWith(ErasableKeys.PREFIX) && !includesErased && !key.equals(prefix);
  }

  String target() {
    return ROOT + name + "/";
  }

  @Override
  public String toString() {
    return "AppRestore[app " + app + " as " + name + ", prefix hidden]";
  }
}
