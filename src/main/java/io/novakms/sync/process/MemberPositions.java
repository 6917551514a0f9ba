package io.novakms.sync.process;

import io.novakms.diagnostics.LogContext;
import io.novakms.disk.FileLane;
import io.novakms.disk.NodeFiles;
import io.novakms.disk.SmallFile;
import io.novakms.journal.JournalPosition;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import io.novakms.peer.PeerSet;
import io.novakms.quorum.IncarnationView;
import io.novakms.quorum.Incarnations;
import io.novakms.quorum.KnownIncarnations;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/**
 * Remembers how far each member's journal reached, and objects to a process that starts from an
 * earlier position. That process was started from an old copy, or another one has acted for its
 * wallet. Its incarnation ends, and {@link LossReports} tells it about the loss. Thread-safe.
 */
public final class MemberPositions {
  private static final System.Logger LOG = LogContext.logger("io.novakms.sync");
  private static final String FILE = "positions";
  private static final String SECRET = "secret ";
  private static final String CHECKSUM = "crc ";
  private static final int MAX_FILE_BYTES = 1 << 20;
  private static final Pattern LINE =
      Pattern.compile("1 (0x[0-9a-f]{40}) ([0-9a-f]{32}) ([0-9/]+)");

  private final KnownIncarnations incarnations;
  private final Optional<FileLane> lane;
  private volatile boolean isLoaded;

  // Guarded by the lock of this object.
  private final Map<Wallet, Heard> heard = new TreeMap<>();
  private final Map<Wallet, Objection> objections = new HashMap<>();
  private SecretHash secret;
  private String secretLine = "";

  // Used only by the lane.
  private String saved = "";

  /** The last position that a process has stated, and the phase of that statement. */
  record Heard(String process, JournalPosition position, long phase) {}

  /** The finding that {@code process} started behind an {@code earlier} one. */
  record Objection(String process, Heard earlier) {}

  /** Creates an instance that keeps the positions in the data directory, if there is one. */
  public MemberPositions(KnownIncarnations incarnations, NodeFiles files) {
    this.incarnations = incarnations;
    this.lane = files.newDirectoryLane(FILE);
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
    JournalPosition now = statement.position().get();
    Heard last = heard.get(member);
    boolean isSame = last != null && last.process().equals(statement.id());
    Optional<Objection> objection = objectionTo(member, statement);
    boolean startedBehind = objection.isPresent();
    boolean isBehind = startedBehind && last.position().incarnation() == now.incarnation();
    if (startedBehind) {
      objections.put(member, objection.get());
    } else if (!isSame) {
      objections.remove(member);
    }
    boolean mayLower = isSame && statement.isOwed() && statement.phase() >= last.phase();
    if (!isSame || mayLower || last.position().isBefore(now)) {
      heard.put(member, new Heard(statement.id(), now, statement.phase()));
    }
    if (isBehind || startedBehind && statement.base().isPresent()) {
      LOG.log(
          Level.WARNING,
          "member {0} runs with an old copy of its journal, or another process has used its keys."
              + " It has to catch up before it confirms that a value is absent",
          member);
    }
    if (isBehind) {
      incarnations.learn(new IncarnationView(member, now.incarnation() + 1, Incarnations.NONE));
    }
    return !isBehind;
  }

  /** Returns the objection to a process of {@code member}, if any, and records nothing. */
  synchronized Optional<Objection> objectionTo(Wallet member, ProcessStatement statement) {
    Heard last = heard.get(member);
    if (last == null || last.process().equals(statement.id())) {
      return Optional.empty();
    }
    // An objection that the last process has not read passes to its successor.
    Heard known =
        objection(member)
            .map(Objection::earlier)
            .filter(unread -> last.position().isBefore(unread.position()))
            .filter(unread -> !unread.process().equals(statement.id()))
            .orElse(last);
    boolean isBehind = statement.base().map(base -> base.isBefore(known.position())).orElse(true);
    return isBehind ? Optional.of(new Objection(statement.id(), known)) : Optional.empty();
  }

  /**
   * Returns a position that covers everything which {@code member} has acknowledged to this node;
   * empty if it has been out of the registry since, or has run without that journal.
   */
  synchronized Optional<JournalPosition> latest(Wallet member) {
    return Optional.ofNullable(heard.get(member))
        .map(Heard::position)
        .filter(at -> at.incarnation() == incarnations.others().of(member));
  }

  /** Returns the objection that {@code member} is not known to have read. */
  synchronized Optional<Objection> objection(Wallet member) {
    return Optional.ofNullable(objections.get(member));
  }

  /** Records that this process of {@code member} has read the objection to it. */
  synchronized void objected(Wallet member, String process) {
    objections.computeIfPresent(
        member, (wallet, open) -> open.process().equals(process) ? null : open);
  }

  /** Forgets the positions of journals under a master secret with another {@code origin}. */
  synchronized void useSecret(SecretHash origin) {
    if (origin.equals(secret)) {
      return;
    }
    String line = SECRET + origin;
    if (!secretLine.isEmpty() && !secretLine.equals(line)) {
      heard.clear();
      objections.clear();
    }
    secret = origin;
    secretLine = line;
  }

  /**
   * Reads the positions of the previous process, once. Must be called before any other method.
   *
   * @throws io.novakms.disk.DiskStalledException if the disk hangs
   */
  void load() {
    if (isLoaded || lane.isEmpty()) {
      return;
    }
    try {
      byte[] content = lane.get().call(() -> file().read(MAX_FILE_BYTES)).orElse(new byte[0]);
      restore(new String(content, StandardCharsets.US_ASCII));
    } catch (IOException | IllegalArgumentException e) {
      LOG.log(Level.WARNING, "can't read " + FILE + " in KMS_DATA_DIR", e);
    }
    isLoaded = true;
  }

  private SmallFile file() {
    return new SmallFile(lane.orElseThrow().directory(), FILE);
  }

  private synchronized void restore(String text) {
    if (isLoaded) {
      return;
    }
    // A wrong position would put a healthy member in debt. Earlier releases write no checksum.
    if (text.contains(CHECKSUM)
        && !text.equals(withChecksum(text.substring(0, text.indexOf(CHECKSUM))))) {
      throw new IllegalArgumentException("the file is damaged");
    }
    secretLine = text.lines().filter(line -> line.startsWith(SECRET)).findFirst().orElse("");
    for (Matcher line : text.lines().map(LINE::matcher).filter(Matcher::matches).toList()) {
      JournalPosition.parse(line.group(3))
          .ifPresent(at -> heard.put(Wallet.parse(line.group(1)), new Heard(line.group(2), at, 0)));
    }
    isLoaded = true;
  }

  /** Forgets former members, and begins to write the positions if they have changed. */
  void save(PeerSet members) {
    String text = text(members);
    if (!text.isEmpty()) {
      lane.ifPresent(files -> files.update(FileLane.Order.ANY, () -> write(text)));
    }
  }

  private void write(String text) {
    if (!text.equals(saved)) {
      try {
        file().write(withChecksum(text).getBytes(StandardCharsets.US_ASCII));
        saved = text;
      } catch (IOException e) {
        // The journal reports a disk that is full or failing, and the next tick tries again.
        LOG.log(Level.DEBUG, "can't write " + FILE + " to KMS_DATA_DIR", e);
      }
    }
  }

  private static String withChecksum(String lines) {
    CRC32C checksum = new CRC32C();
    checksum.update(lines.getBytes(StandardCharsets.US_ASCII));
    return lines + CHECKSUM + Long.toHexString(checksum.getValue()) + "\n";
  }

  private synchronized String text(PeerSet members) {
    boolean hasAnyLeft = heard.keySet().removeIf(wallet -> !members.mayBePeer(wallet));
    objections.keySet().retainAll(heard.keySet());
    if (heard.isEmpty() && !hasAnyLeft) {
      return "";
    }
    // After a restart, this node must raise an unread objection again.
    Map<Wallet, Heard> kept = new TreeMap<>(heard);
    objections.forEach((member, open) -> kept.put(member, open.earlier()));
    StringBuilder lines = new StringBuilder();
    kept.forEach(
        (member, last) ->
            lines.append(
                "1 " + member.address() + " " + last.process() + " " + last.position() + "\n"));
    return lines + secretLine + "\n";
  }
}
