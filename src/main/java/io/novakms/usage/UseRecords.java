package io.novakms.usage;

import io.novakms.keys.KeyRecords;
import io.novakms.model.AppId;
import io.novakms.secret.VerifiedSecret;
import io.novakms.store.KeyRecordName;
import io.novakms.sync.lookup.UndecidedException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The key records that hold each app's {@link AppUse}. They are never deleted. Thread-safe. */
public record UseRecords(KeyRecords records) {
  /**
   * Merges notes into several records, and keeps count of the room that they all take. Thread-safe.
   */
  final class Batch {
    private final VerifiedSecret secret;
    private int apps;
    private long bytes;

    private Batch(VerifiedSecret secret) {
      this.secret = secret;
      List<AppId> all = apps(secret);
      this.apps = all.size();
      this.bytes = all.stream().mapToLong(app -> records.storedBytes(secret, name(app))).sum();
    }

    /**
     * Starts to merge {@code notes} into the app's record. It writes nothing if this node's copy
     * has them already, or if {@linkplain #isFull no further app} gets a record.
     */
    synchronized CompletableFuture<Void> merge(AppId app, AppUse notes) {
      Optional<byte[]> own = records.local(secret, name(app));
      int ownBytes = own.map(value -> value.length).orElse(0);
      int room = UseLimits.roomBeside(bytes - ownBytes);
      byte[] next = merged(own, notes, room);
      if (own.isPresent() ? Arrays.equals(own.get(), next) : apps >= UseLimits.MAX_APPS) {
        return CompletableFuture.completedFuture(null);
      }
      apps += own.isPresent() ? 0 : 1;
      bytes += next.length - ownBytes;
      return records.updateInBackground(
          secret, name(app), present -> Optional.of(merged(present, notes, room)));
    }
  }

  Batch batch(VerifiedSecret secret) {
    return new Batch(secret);
  }

  /** Returns the apps that have a record in this node's copy. */
  List<AppId> apps(VerifiedSecret secret) {
    return records.names(secret, KeyRecordName.USAGE_KIND).stream()
        .map(KeyRecordName::app)
        .toList();
  }

  /** Returns whether the use of an app without a record is no longer stored. */
  boolean isFull(VerifiedSecret secret) {
    return apps(secret).size() >= UseLimits.MAX_APPS;
  }

  /**
   * Returns this node's copy of an app's record.
   *
   * @throws UndecidedException if it is unreadable, since it must not pass for an empty one
   */
  Optional<AppUse> local(VerifiedSecret secret, AppId app) {
    try {
      return records.local(secret, name(app)).map(UseCodec::decode);
    } catch (IllegalArgumentException e) {
      throw new UndecidedException(
          "this node cannot read the use of app " + app + ": try a node of the newest release");
    }
  }

  /** Returns the size of this node's copy of an app's record. */
  int storedBytes(VerifiedSecret secret, AppId app) {
    return records.storedBytes(secret, name(app));
  }

  private static byte[] merged(Optional<byte[]> present, AppUse notes, int room) {
    AppUse use = present.map(UseCodec::decode).orElseGet(AppUse::new);
    return UseCodec.encode(use.merge(notes).trim(room));
  }

  private static KeyRecordName name(AppId app) {
    return KeyRecordName.of(KeyRecordName.USAGE_KIND, app);
  }
}
