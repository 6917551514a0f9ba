package io.novakms.journal;

import io.novakms.crypto.JournalKey;
import io.novakms.crypto.MasterSecret;
import io.novakms.disk.Disk;
import io.novakms.disk.DiskFile;
import io.novakms.disk.DiskFullException;
import io.novakms.disk.Draft;
import io.novakms.journal.JournalException.Problem;
import io.novakms.journal.SegmentHeader.Purpose;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/** The segments of one identity as files of a disk. */
final class SegmentFiles {
  private static final String SUFFIX = ".segment";
  private static final String ANY = "journal-[0-9a-f]{16}-[0-9a-f]{16}-[0-9]{12}\\.segment";
  private static final int DIGITS = 12;
  private static final String ANOTHER = "it is another file under this name";

  private final Disk disk;
  private final JournalIdentity identity;
  private final JournalKey key;
  private final List<SecretHash> earlier;
  private final JournalSetup setup;

  /** The segments that this object has created and not deleted, by number. */
  private final Map<Long, Created> created = new ConcurrentHashMap<>();

  /** The numbers of the segments that this object has opened. */
  private final Set<Long> opened = ConcurrentHashMap.newKeySet();

  /** Whether another program has put a file in the place of the next segment. */
  private volatile boolean isObstructed;

  /** A segment's file, and its {@link Disk#identity} when it was created. */
  private record Created(GuardedFile file, Optional<Object> identity) {}

  /** The segments of the node with {@code wallet} under {@code secret}. */
  SegmentFiles(JournalSetup setup, Wallet wallet, MasterSecret secret) {
    this(setup, wallet, secret, secret.generation());
  }

  /** The segments that it wrote while {@code generation} was the newest one of {@code secret}. */
  SegmentFiles(JournalSetup setup, Wallet wallet, MasterSecret secret, int generation) {
    this(
        setup,
        new JournalIdentity(wallet, secret.hashes().get(generation)),
        secret.keys(generation).journalKey(),
        secret.hashes().subList(0, generation));
  }

  private SegmentFiles(
      JournalSetup setup, JournalIdentity identity, JournalKey key, List<SecretHash> earlier) {
    this.setup = setup;
    this.disk = setup.disk();
    this.identity = identity;
    this.key = key;
    this.earlier = earlier;
  }

  /** The wallet of the node that writes them. */
  Wallet wallet() {
    return identity.wallet();
  }

  /**
   * The segments under the same secret that nodes with other wallets wrote.
   *
   * @throws DamagedException if no file of a journal says whose it is
   */
  List<SegmentFiles> ofOtherWallets() throws IOException {
    List<SegmentFiles> found = new ArrayList<>();
    for (List<String> names : namesByWallet()) {
      if (!names.get(0).startsWith(identity.filePrefix())) {
        found.add(of(owner(names)));
      }
    }
    return List.copyOf(found);
  }

  /** Returns the sorted names of each wallet's segments under this secret. Opens no file. */
  Collection<List<String>> namesByWallet() throws IOException {
    int prefix = identity.filePrefix().length();
    return disk.list().stream()
        .filter(name -> isSegment(name) && isUnder(identity.secret(), name))
        .sorted()
        .collect(
            Collectors.groupingBy(
                name -> name.substring(0, prefix), TreeMap::new, Collectors.toList()))
        .values();
  }

  /** Returns the number in a segment's name. */
  static long numberOf(String name) {
    int end = name.length() - SUFFIX.length();
    return Long.parseLong(name.substring(end - DIGITS, end));
  }

  /** Returns {@code file} as a segment; empty if its header is lost, or is that of another file. */
  Optional<Segment> ofAnyWallet(String name, DiskFile file) throws IOException {
    return SegmentHeader.decodeDamaged(SegmentHeader.readEncoded(file, name))
        .filter(header -> header.purpose() == Purpose.SEGMENT)
        .filter(header -> header.identity().secret().equals(identity.secret()))
        .filter(header -> of(header.identity()).name(header.number()).equals(name))
        .map(header -> new Segment(name, header, file, key));
  }

  private static boolean isSegment(String name) {
    return name.matches(ANY);
  }

  private boolean isUnder(SecretHash secret, String name) {
    return name.contains("-" + new JournalIdentity(wallet(), secret).secretDigits() + "-");
  }

  /** Returns whether any wallet has a segment under this secret. */
  boolean hasAnyWallet() throws IOException {
    return !namesByWallet().isEmpty();
  }

  /**
   * Returns whether one of the segments with these numbers was removed, replaced or overwritten.
   */
  boolean lacksAny(List<Long> expected) throws IOException {
    try {
      Set<String> names = new HashSet<>(disk.list());
      for (long number : expected) {
        if (!names.contains(name(number)) || isReplaced(number)) {
          return true;
        }
      }
      return isObstructed;
    } catch (NoSuchFileException e) {
      return true;
    }
  }

  private boolean isReplaced(long number) throws IOException {
    Created own = created.get(number);
    return own != null
        && (!disk.identity(name(number)).equals(own.identity()) || own.file().isOverwritten());
  }

  /** Returns the damage that a check of a segment in use has found, if any. */
  Optional<DamagedException> decay() {
    return created.values().stream().flatMap(own -> own.file().decay().stream()).findFirst();
  }

  /** Returns false if the disk is known to lack room for a copy of that size and a segment. */
  boolean mayHaveRoomFor(long copyBytes) {
    try {
      return disk.freeBytes() >= copyBytes + setup.segmentBytes();
    } catch (IOException e) {
      return true;
    }
  }

  /** Closes the segments that this object has created. */
  void closeCreated() {
    created.values().forEach(own -> JournalWriter.closeQuietly(own.file()));
  }

  /** Returns the generation of the master secret that seals the segments. */
  int generation() {
    return earlier.size();
  }

  /** Returns whether this identity has a segment, finished or not. */
  boolean hasAnyFile() throws IOException {
    return disk.list().stream().anyMatch(name -> name.startsWith(identity.filePrefix()));
  }

  private SegmentFiles of(JournalIdentity other) {
    return new SegmentFiles(setup, other, key, earlier);
  }

  /** Tolerates as much as {@link JournalRemains}, which leaves the journal of a member alone. */
  private JournalIdentity owner(List<String> names) throws IOException {
    for (String name : names) {
      try (DiskFile file = disk.open(name)) {
        Optional<JournalIdentity> owner =
            SegmentHeader.decodeDamaged(SegmentHeader.readEncoded(file, name))
                .map(SegmentHeader::identity);
        if (owner.isEmpty()) {
          continue;
        }
        if (!name.startsWith(owner.get().filePrefix())
            || !owner.get().secret().equals(identity.secret())) {
          throw new DamagedException(name, 0, ANOTHER);
        }
        return owner.get();
      }
    }
    throw new DamagedException(names.get(0), 0, "its header is damaged");
  }

  /** The numbers of all that there are. */
  TreeSet<Long> numbers() throws IOException {
    String prefix = identity.filePrefix();
    return disk.list().stream()
        .filter(name -> name.startsWith(prefix) && isSegment(name))
        .map(SegmentFiles::numberOf)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** The segments under other master secrets, which are left alone. */
  List<String> underOtherSecrets() throws IOException {
    return disk.list().stream()
        .filter(name -> isSegment(name) && !isUnder(identity.secret(), name))
        .filter(name -> earlier.stream().noneMatch(secret -> isUnder(secret, name)))
        .sorted()
        .toList();
  }

  /**
   * Makes the segment {@code number}, in the place of one that was never written to. When this
   * returns, it is there after a crash, too.
   *
   * @throws JournalException {@link Problem#FULL} where the disk has no room for it, {@link
   *     Problem#NO_SEGMENT} where it fails to make it; nothing has changed then
   * @throws IOException where the disk can't say whether the segment will be there, or another
   *     program has put one there
   */
  Segment create(long number) throws IOException {
    // Only the first segment replaces a file: the unused one that the loader has checked.
    boolean wasChecked = created.isEmpty() && opened.contains(number);
    if (!wasChecked && !created.containsKey(number) && exists(number)) {
      isObstructed = true;
      throw GuardedFile.overwritten(name(number));
    }
    SegmentHeader header = newHeader(number, setup.segmentBytes());
    Draft draft = prepare(header);
    try {
      GuardedFile file = new GuardedFile(name(number), draft.commitOpen(), header);
      created.put(number, new Created(file, disk.identity(name(number))));
      return new Segment(name(number), header, file, key);
    } catch (IOException e) {
      JournalWriter.closeQuietly(draft.file());
      JournalWriter.closeQuietly(draft);
      throw e;
    }
  }

  /** A segment that is still a draft. */
  record Unfinished(Segment segment, Draft draft) {}

  /**
   * Creates the draft of a {@link JournalCopy}, which grows as it is written.
   *
   * @throws JournalException as {@link #create}
   */
  Unfinished draftCopy(long number) {
    SegmentHeader header = newHeader(number, 0);
    Draft draft = prepare(header);
    return new Unfinished(new Segment(name(number), header, draft.file(), key), draft);
  }

  private SegmentHeader newHeader(long number, long length) {
    byte[] salt = new byte[JournalKey.SALT_BYTES];
    setup.random().nextBytes(salt);
    short format = earlier.isEmpty() ? SegmentHeader.FIRST_FORMAT : SegmentHeader.ROTATED_FORMAT;
    return new SegmentHeader(Purpose.SEGMENT, number, length, identity, salt, format);
  }

  private boolean exists(long number) {
    try {
      return disk.list().contains(name(number));
    } catch (IOException e) {
      throw new JournalException(Problem.NO_SEGMENT, e);
    }
  }

  private Draft prepare(SegmentHeader header) {
    try {
      Draft draft = Draft.of(disk, name(header.number()), header.bytes());
      try {
        draft.file().write(0, header.encoded(), 0, SegmentHeader.BYTES);
        // Before the commit, because a failure here leaves the journal usable.
        draft.file().sync();
        return draft;
      } catch (IOException e) {
        draft.close();
        throw e;
      }
    } catch (IOException e) {
      throw new JournalException(
          e instanceof DiskFullException ? Problem.FULL : Problem.NO_SEGMENT, e);
    }
  }

  /**
   * Opens the segment {@code number}, which exists.
   *
   * @throws DamagedException where it is not that one
   */
  Segment open(long number) throws IOException {
    DiskFile file = disk.open(name(number));
    try {
      Segment segment = new Segment(name(number), header(file, number), file, key);
      opened.add(number);
      return segment;
    } catch (IOException e) {
      file.close();
      throw e;
    }
  }

  private SegmentHeader header(DiskFile file, long number) throws IOException {
    SegmentHeader header =
        SegmentHeader.decode(SegmentHeader.readEncoded(file, name(number)))
            .orElseThrow(() -> new DamagedException(name(number), 0, "its header is damaged"));
    if (!header.identity().equals(identity)
        || header.number() != number
        || header.purpose() != Purpose.SEGMENT) {
      throw new DamagedException(name(number), 0, ANOTHER);
    }
    return header;
  }

  /** Deletes the segment {@code number}; it may come back until the disk is synced. */
  void delete(long number) throws IOException {
    disk.delete(name(number));
    created.remove(number);
  }

  /** Gives all that there are names that begin with {@code former-} and {@code atMs}. */
  List<String> setAside(long atMs) throws IOException {
    List<String> names = new ArrayList<>();
    for (long number : numbers()) {
      names.add(setAside(number, atMs));
    }
    disk.sync();
    return names;
  }

  /**
   * Sets one segment aside, and returns its new name. It may come back until the disk is synced.
   */
  String setAside(long number, long atMs) throws IOException {
    return FormerFiles.rename(disk, name(number), atMs);
  }

  /**
   * Deletes all that there are, the oldest first, each for good before the next one: whenever that
   * is interrupted, no deletion is gone before what it deleted.
   */
  void deleteAll() throws IOException {
    for (long number : numbers()) {
      delete(number);
      sync();
    }
    deleteUnfinished();
    sync();
  }

  ReplacedMark replacedMark() {
    return new ReplacedMark(disk, name(0));
  }

  /** Deletes what was never finished. */
  void deleteUnfinished() throws IOException {
    for (String name : disk.list()) {
      if (name.startsWith(identity.filePrefix()) && name.endsWith(SUFFIX + Draft.SUFFIX)) {
        disk.delete(name);
      }
    }
  }

  /** Returns once what was made and deleted is so after a crash, too. */
  void sync() throws IOException {
    disk.sync();
  }

  String name(long number) {
    return identity.filePrefix() + String.format(Locale.ROOT, "%0" + DIGITS + "d", number) + SUFFIX;
  }
}
