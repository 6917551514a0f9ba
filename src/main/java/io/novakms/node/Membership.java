package io.novakms.node;

import io.novakms.diagnostics.LogContext;
import io.novakms.disk.DiskStalledException;
import io.novakms.disk.FileLane;
import io.novakms.disk.SmallFile;
import io.novakms.model.Wallet;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * When this node was last a member and reached another one, and what came after that. Times are in
 * Unix milliseconds.
 *
 * @param lastMs when that was
 * @param phase what the registry says since
 * @param usedMs when this node, as a member, last used what it has; maybe later, as it may reach
 *     nobody
 * @param isEmptied whether it gave up what it had, as others have everything, and has not got that
 *     yet
 * @param registration when the registration was made under which it last opened; or {@link
 *     #UNKNOWN}, or {@link #INTERRUPTED}
 */
record Membership(long lastMs, Phase phase, long usedMs, boolean isEmptied, long registration) {
  /** The node has not opened under this release and wallet. */
  static final long UNKNOWN = 0;

  /** Since the node last opened, the registry has listed other members without it. */
  static final long INTERRUPTED = -1;

  Membership withRegistration(long next) {
    return new Membership(lastMs, phase, usedMs, isEmptied, next);
  }

  private boolean differsOnlyInTimesFrom(Membership other) {
    return other != null
        && phase == other.phase
        && isEmptied == other.isEmptied
        && registration == other.registration;
  }

  /** What the registry says. */
  enum Phase {
    /** This node is a member. */
    MEMBER,
    /** There are other members that were there before, and this node is none. */
    REMOVED,
    /** There are none that were there before. */
    ALL_REMOVED
  }

  /**
   * Stores the membership in {@code KMS_DATA_DIR} (docs/design/journal.md). Only the tick uses it.
   */
  static final class Store {
    private static final System.Logger LOG = LogContext.logger("io.novakms.node");
    private static final String FILE = "membership";
    private static final int MOST_BYTES = 128;

    /** Stands behind the rest, where former releases don't look. */
    private static final int FORMAT = 1;

    private static final int FORMAT_AT = 4;
    private static final int WALLET_AT = 5;
    private static final int REGISTRATION_AT = 6;

    private final FileLane lane;
    private final SmallFile file;
    private final Supplier<Wallet> self;
    private final Duration mostAge;
    private Membership submitted;
    private Optional<Wallet> formerWriter = Optional.empty();
    private volatile boolean isOfOther;

    // Used only by the lane.
    private Membership written;
    private boolean isReported;

    /**
     * Creates a store on {@code lane}. The stored times may lag by at most {@code mostAge}.
     *
     * @param self this node's wallet, which stands in the file
     */
    Store(FileLane lane, Supplier<Wallet> self, Duration mostAge) {
      this.lane = lane;
      this.file = new SmallFile(lane.directory(), FILE);
      this.self = self;
      this.mostAge = mostAge;
    }

    /**
     * Begins to write {@code now}. The journal waits for that unless only the times have changed.
     */
    void update(Membership now) {
      boolean mayLag = now.differsOnlyInTimesFrom(submitted);
      submitted = now;
      lane.update(mayLag ? FileLane.Order.ANY : FileLane.Order.BEFORE_JOURNAL, () -> store(now));
    }

    /** Writes {@code now}, and returns whether it has reached the disk in time. */
    boolean write(Membership now) {
      submitted = null;
      try {
        return lane.call(() -> store(now));
      } catch (IOException | DiskStalledException e) {
        return false;
      }
    }

    /**
     * Writes {@code now}, where what is there is too old or says something else.
     *
     * @return whether it is there; a disk that takes no file is notified of once
     */
    private boolean store(Membership now) {
      if (now.differsOnlyInTimesFrom(written)
          && isNear(now.lastMs(), written.lastMs())
          && isNear(now.usedMs(), written.usedMs())
          && !file.isMissing()) {
        return true;
      }
      try {
        String line =
            String.format(
                Locale.ROOT,
                "%d %s %d %b %d %s%s\n",
                now.lastMs(),
                now.phase(),
                now.usedMs(),
                now.isEmptied(),
                FORMAT,
                self.get(),
                now.registration() == UNKNOWN ? "" : " " + now.registration());
        file.write(line.getBytes(StandardCharsets.US_ASCII));
        written = now;
        isOfOther = false;
        isReported = false;
        return true;
      } catch (IOException e) {
        if (!isReported) {
          isReported = true;
          LOG.log(Level.WARNING, "can't write " + FILE + " to KMS_DATA_DIR", e);
        }
        return false;
      }
    }

    /** What a former process wrote; empty where that can't be read, or nothing is there. */
    Optional<Membership> read() {
      try {
        return lane.call(() -> file.read(MOST_BYTES))
            .map(bytes -> new String(bytes, StandardCharsets.US_ASCII).strip().split(" "))
            .map(this::parsed);
      } catch (IOException | IllegalArgumentException | ArrayIndexOutOfBoundsException e) {
        LOG.log(Level.WARNING, "can't read " + FILE + " in KMS_DATA_DIR", e);
        return Optional.empty();
      }
    }

    /** Whether what is there was written by a node with another wallet. */
    boolean isOfOtherWallet() {
      return isOfOther;
    }

    /** Returns the wallet in the file that {@link #read} found; empty if it named none. */
    Optional<Wallet> formerWriter() {
      return formerWriter;
    }

    private Membership parsed(String[] words) {
      long lastMs = Long.parseLong(words[0]);
      Phase phase = Phase.valueOf(words[1]);
      if (words.length > FORMAT_AT && Integer.parseInt(words[FORMAT_AT]) > FORMAT) {
        throw new IllegalArgumentException("a later release wrote it");
      }
      // Former releases wrote two words, or four.
      long usedMs = words.length == 2 ? lastMs : Long.parseLong(words[2]);
      boolean isEmptied = words.length > 2 && Boolean.parseBoolean(words[3]);
      formerWriter =
          words.length > WALLET_AT ? Optional.of(new Wallet(words[WALLET_AT])) : Optional.empty();
      isOfOther = formerWriter.filter(wallet -> !wallet.equals(self.get())).isPresent();
      long registration =
          words.length > REGISTRATION_AT && !isOfOther
              ? Long.parseLong(words[REGISTRATION_AT])
              : UNKNOWN;
      return new Membership(lastMs, phase, usedMs, isEmptied, registration);
    }

    private boolean isNear(long oneMs, long otherMs) {
      return Math.abs(oneMs - otherMs) <= mostAge.toMillis();
    }
  }
}
