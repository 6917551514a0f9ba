package io.novakms.sync.process;

import io.novakms.diagnostics.LogContext;
import io.novakms.journal.Disk;
import io.novakms.journal.JournalPosition;
import io.novakms.journal.SmallFile;
import io.novakms.model.Wallet;
import io.novakms.peer.PeerSet;
import io.novakms.quorum.IncarnationView;
import io.novakms.quorum.Incarnations;
import io.novakms.quorum.KnownIncarnations;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Remembers how far each member's journal reached, and ends the incarnation of a process that
 * continues it from an earlier position. That process was started from an old copy, or another one
 * has acted for its wallet. It then catches up like a node that starts empty. Thread-safe.
 */
public final class MemberPositions {
  private static final System.Logger LOG = LogContext.logger("io.novakms.sync");
  private static final String FILE = "positions";
  private static final int MAX_FILE_BYTES = 1 << 20;
  private static final Pattern LINE =
      Pattern.compile("1 (0x[0-9a-f]{40}) ([0-9a-f]{32}) ([0-9/]+)");

  private final KnownIncarnations incarnations;
  private final Optional<SmallFile> file;

  // Guarded by the lock of this object.
  private final Map<Wallet, Heard> heard = new TreeMap<>();
  private boolean isLoaded;

  // Used only by the tick.
  private volatile String saved = "";

  private record Heard(String process, JournalPosition position) {}

  /** Creates an instance that keeps the positions on {@code disk}, if there is one. */
  public MemberPositions(KnownIncarnations incarnations, Optional<Disk> disk) {
    this.incarnations = incarnations;
    this.file = disk.map(found -> new SmallFile(found, FILE));
  }

  /**
   * Records the statement of the process that counts for {@code member}.
   *
   * @return false if the process is behind, so that its incarnation has just been ended
   */
  synchronized boolean accept(Wallet member, ProcessStatement statement) {
    if (statement.position().isEmpty()) {
      return true;
    }
    load();
    JournalPosition now = statement.position().get();
    Heard last = heard.get(member);
    boolean isSame = last != null && last.process().equals(statement.id());
    boolean isBehind =
        last != null
            && !isSame
            && last.position().incarnation() == now.incarnation()
            && statement.base().map(base -> base.isBefore(last.position())).orElse(true);
    if (!isSame || last.position().isBefore(now)) {
      heard.put(member, new Heard(statement.id(), now));
    }
    if (isBehind) {
      LOG.log(
          Level.WARNING,
          "member {0} runs with an old copy of its journal, or another process has used its keys."
              + " It has to catch up before it confirms that a value is absent",
          member);
      incarnations.learn(new IncarnationView(member, now.incarnation() + 1, Incarnations.NONE));
    }
    return !isBehind;
  }

  private void load() {
    if (isLoaded || file.isEmpty()) {
      return;
    }
    try {
      String text =
          new String(
              file.get().read(MAX_FILE_BYTES).orElse(new byte[0]), StandardCharsets.US_ASCII);
      text.lines()
          .map(LINE::matcher)
          .filter(Matcher::matches)
          .forEach(
              line ->
                  JournalPosition.parse(line.group(3))
                      .ifPresent(
                          at ->
                              heard.put(
                                  Wallet.parse(line.group(1)), new Heard(line.group(2), at))));
    } catch (IOException | IllegalArgumentException e) {
      LOG.log(Level.WARNING, "can't read " + FILE + " in KMS_DATA_DIR", e);
    }
    isLoaded = true;
  }

  /** Forgets former members, and writes the positions to the disk if they have changed. */
  void save(PeerSet members) {
    String text = text(members);
    if (file.isPresent() && !text.isEmpty() && !text.equals(saved)) {
      try {
        file.get().write(text.getBytes(StandardCharsets.US_ASCII));
        saved = text;
      } catch (IOException e) {
        // The journal reports a disk that is full or failing, and the next tick tries again.
        LOG.log(Level.DEBUG, "can't write " + FILE + " to KMS_DATA_DIR", e);
      }
    }
  }

  private synchronized String text(PeerSet members) {
    load();
    heard.keySet().removeIf(wallet -> !members.mayBePeer(wallet));
    return heard.entrySet().stream()
        .map(
            one ->
                "1 "
                    + one.getKey().address()
                    + " "
                    + one.getValue().process()
                    + " "
                    + one.getValue().position()
                    + "\n")
        .collect(Collectors.joining());
  }
}
