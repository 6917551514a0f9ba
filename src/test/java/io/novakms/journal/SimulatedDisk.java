package io.novakms.journal;

import io.novakms.disk.Disk;
import io.novakms.disk.DiskFile;
import io.novakms.disk.DiskFullException;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;

/**
 * A disk in memory that is as bad as a disk may be, by seed. At a power failure it loses any part
 * of what was not synced, in any order, down to bytes within a sector. A sync that fails leaves
 * behind what can be read but is not on the disk, and never will be.
 */
public final class SimulatedDisk implements Disk {
  /** The power went off in the middle of an operation; nothing can be done any more. */
  static final class PowerFailure extends Error {
    private static final long serialVersionUID = 1L;
  }

  /** A change of a name: to another file, or to none. */
  private record NameChange(String name, Inode inode) {
    void apply(TreeMap<String, Inode> names) {
      if (inode == null) {
        names.remove(name);
      } else {
        names.put(name, inode);
      }
    }
  }

  private final TreeMap<String, Inode> names = new TreeMap<>();
  private final TreeMap<String, Inode> durableNames = new TreeMap<>();
  private final List<NameChange> nameChanges = new ArrayList<>();
  private long capacity = Long.MAX_VALUE;
  private boolean copiesOnWrite;
  private long operations;
  private long failureAt = Long.MAX_VALUE;
  private Random failing;
  private long eventAt = Long.MAX_VALUE;
  private Runnable event;
  private boolean power = true;
  private boolean locked;
  private int incarnation;
  private double failureRate;
  private DiskWatch watch;
  private String doomed = "";
  private boolean isDoomed;

  /** Returns the record of operations, which begins with the first call. */
  synchronized DiskWatch watch() {
    if (watch == null) {
      watch = new DiskWatch();
    }
    return watch;
  }

  /** Makes each operation fail with this probability. */
  public synchronized void setFailing(double probability, Random outcome) {
    failureRate = probability;
    failing = outcome;
  }

  /**
   * Makes the next operation that matches {@code pattern} fail, once. An operation is a verb and a
   * file's name, such as {@code sync positions}. The directory's name is a dot.
   */
  public synchronized void failNext(String pattern) {
    doomed = pattern;
  }

  /** Returns whether operations fail at random. */
  public synchronized boolean isFailing() {
    return failureRate > 0;
  }

  /** Leaves no free space, or unlimited space. */
  public void setFull(boolean isFull) {
    capacity(isFull ? 0 : Long.MAX_VALUE);
  }

  /** Leaves that much free space for new files. */
  public synchronized void leaveFree(long bytes) {
    capacity += bytes - room();
  }

  /** Returns approximately how much heap the files take. */
  public synchronized long heapBytes() {
    return names.values().stream()
        .mapToLong(inode -> inode.seen.heapBytes() + inode.durable.heapBytes())
        .sum();
  }

  /** How many changes and syncs there were. */
  synchronized long operations() {
    return operations;
  }

  /** The power goes off at the operation that comes as the {@code number}-th from now on. */
  synchronized void powerFailsAt(long number) {
    failureAt = operations + number;
    failing = null;
  }

  /** That operation fails, and the disk goes on. */
  synchronized void failsAt(long number, Random outcome) {
    failureAt = operations + number;
    failing = outcome;
  }

  /** Something else happens while that operation is under way. */
  public synchronized void meanwhileAt(long number, Runnable what) {
    eventAt = operations + number;
    event = what;
  }

  @Override
  public synchronized long freeBytes() {
    return Math.max(0, room());
  }

  private long room() {
    return capacity - names.values().stream().mapToLong(inode -> inode.seen.length()).sum();
  }

  synchronized void capacity(long bytes) {
    capacity = bytes;
  }

  /**
   * To overwrite takes room, too, as on btrfs and ZFS; {@link #capacity} 0 leaves none. The write
   * says so, or the sync.
   */
  public synchronized void copiesOnWrite() {
    copiesOnWrite = true;
  }

  /** Another machine takes the locks that are held, as where the disk keeps none between them. */
  synchronized void letLocksGo() {
    locked = false;
  }

  /** The process ended; the system goes on, with all that it has in memory. */
  public synchronized void processEnds() {
    incarnation++;
    locked = false;
    power = true;
    failureAt = Long.MAX_VALUE;
    if (watch != null) {
      watch.open.clear();
    }
  }

  /** What the power failure left, and power again. Even single sectors can be torn. */
  public synchronized void powerFails(Random outcome) {
    powerFails(outcome, true);
  }

  /** As above. Unless it {@code tearsSectors}, the disk writes each completely or not at all. */
  public synchronized void powerFails(Random outcome, boolean tearsSectors) {
    processEnds();
    // Now and then all, or nothing, so that orders between files are met, too.
    double kept = new double[] {0, 0.5, 0.5, 0.9, 1}[outcome.nextInt(5)];
    for (NameChange change : nameChanges) {
      if (outcome.nextDouble() < kept) {
        change.apply(durableNames);
      }
    }
    nameChanges.clear();
    durableNames
        .values()
        .forEach(inode -> inode.settle(() -> outcome.nextDouble() < kept, tearsSectors));
    durableNames.replaceAll((name, inode) -> new Inode(inode.durable));
    names.clear();
    names.putAll(durableNames);
  }

  /** The bytes of a file, as they are on the disk. */
  public synchronized byte[] content(String name) {
    FileContent durable = names.get(name).durable;
    byte[] bytes = new byte[(int) durable.length()];
    durable.read(0, bytes, 0, bytes.length);
    return bytes;
  }

  /** Puts other bytes into a file, and onto the disk. */
  synchronized void content(String name, byte[] bytes) {
    Inode inode = names.get(name);
    inode.resize(0);
    inode.write(0, bytes);
    inode.settle(() -> true);
  }

  /** Fills a file with zeros on the disk, from the sector that has this byte to its end. */
  public synchronized void zeroSectorsFrom(String name, int index) {
    Inode inode = names.get(name);
    int from = index - index % Inode.SECTOR_BYTES;
    inode.write(from, new byte[(int) inode.durable.length() - from]);
    inode.settle(() -> true);
  }

  /** Flips the lowest bit of a byte of a file, on the disk. */
  public synchronized void flip(String name, int index) {
    flip(name, index, 0);
  }

  /** Flips one bit of a byte of a file, on the disk. */
  public synchronized void flip(String name, int index, int bit) {
    Inode inode = names.get(name);
    for (FileContent content : List.of(inode.seen, inode.durable)) {
      byte[] one = new byte[1];
      if (content.read(index, one, 0, 1) == 1) {
        one[0] ^= (byte) (1 << bit);
        content.write(index, one, 0, 1);
      }
    }
  }

  /** The names of all segments, sorted. */
  public synchronized List<String> segments() {
    return files().stream().filter(name -> name.endsWith(".segment")).toList();
  }

  /** A disk with the same content. */
  public synchronized SimulatedDisk copy() {
    SimulatedDisk copy = new SimulatedDisk();
    copy.overwriteWith(this);
    return copy;
  }

  /** Replaces all files with copies of those on {@code other}. */
  public synchronized void overwriteWith(SimulatedDisk other) {
    removeAll();
    addFilesOf(other, "");
  }

  /** Adds copies of the files of {@code other} whose names start with {@code prefix}. */
  public synchronized void addFilesOf(SimulatedDisk other, String prefix) {
    other.files().stream()
        .filter(name -> name.startsWith(prefix))
        .forEach(name -> names.put(name, new Inode(other.names.get(name).seen)));
    syncNames();
  }

  /** Removes all files. Those that are open can still be written, as on a real file system. */
  public synchronized void removeAll() {
    names.clear();
    syncNames();
  }

  /** Returns the sorted names of all files. Unlike {@link #list}, it is not a watched operation. */
  public synchronized List<String> files() {
    requirePower();
    return List.copyOf(names.keySet());
  }

  @Override
  public synchronized List<String> list() throws IOException {
    note("list", ".");
    return files();
  }

  @Override
  public synchronized DiskFile create(String name, long bytes) throws IOException {
    note("create", name);
    operate();
    if (bytes > room()) {
      throw new DiskFullException("full", null);
    }
    Inode inode = new Inode(new FileContent());
    inode.resize(bytes);
    rename(new NameChange(name, inode));
    return new SimulatedFile(name);
  }

  @Override
  public synchronized DiskFile open(String name) throws IOException {
    note("open", name);
    requirePower();
    return new SimulatedFile(name);
  }

  @Override
  public synchronized void rename(String from, String to) throws IOException {
    note("rename", from);
    operate();
    Inode inode = find(from);
    inode.name = to;
    rename(new NameChange(from, null));
    rename(new NameChange(to, inode));
  }

  @Override
  public synchronized void delete(String name) throws IOException {
    note("delete", name);
    operate();
    rename(new NameChange(name, null));
  }

  @Override
  public synchronized void sync() throws IOException {
    note("sync", ".");
    operate();
    syncNames();
  }

  private void syncNames() {
    durableNames.clear();
    durableNames.putAll(names);
    nameChanges.clear();
  }

  @Override
  public synchronized Optional<Closeable> lock(String name) {
    requirePower();
    if (locked) {
      return Optional.empty();
    }
    locked = true;
    int mine = incarnation;
    return Optional.of(() -> locked &= incarnation != mine);
  }

  private void rename(NameChange change) {
    change.apply(names);
    nameChanges.add(change);
  }

  private Inode find(String name) throws IOException {
    return Optional.ofNullable(names.get(name)).orElseThrow(() -> new IOException("no such file"));
  }

  private void note(String verb, String name) throws IOException {
    if (watch != null) {
      watch.note(verb + " " + name);
    }
    isDoomed = !doomed.isEmpty() && (verb + " " + name).matches(doomed);
    if (isDoomed) {
      doomed = "";
      if (List.of("list", "open", "read").contains(verb)) {
        throw new IOException("Input/output error");
      }
    }
  }

  private void requirePower() {
    if (!power) {
      throw new PowerFailure();
    }
  }

  /** Counts an operation, which may be the one that fails. */
  private void operate() throws IOException {
    requirePower();
    if (++operations == eventAt) {
      event.run();
    }
    if (isDoomed) {
      throw new IOException("Input/output error");
    }
    if (operations == failureAt || isFailing() && failing.nextDouble() < failureRate) {
      if (failing != null) {
        throw new IOException("the disk failed");
      }
      power = false;
      throw new PowerFailure();
    }
  }

  /** Lets a part of what was not synced come to the disk, and forgets the rest. */
  private static void settle(Inode inode, double kept, Random outcome) {
    inode.settle(() -> outcome.nextDouble() < kept);
  }

  /** A handle, which ends with its process. */
  private final class SimulatedFile implements DiskFile {
    private final Inode inode;
    private final int mine = incarnation;

    SimulatedFile(String name) throws IOException {
      inode = find(name);
      inode.name = name;
      if (watch != null) {
        watch.open.put(this, inode);
      }
    }

    @Override
    public long size() throws IOException {
      synchronized (SimulatedDisk.this) {
        requireLife();
        return inode.seen.length();
      }
    }

    @Override
    public int read(long position, byte[] target, int offset, int length) throws IOException {
      synchronized (SimulatedDisk.this) {
        note("read", inode.name);
        requireLife();
        return inode.seen.read(position, target, offset, length);
      }
    }

    @Override
    public void write(long position, byte[] source, int offset, int length) throws IOException {
      synchronized (SimulatedDisk.this) {
        note("write", inode.name);
        requireLife();
        if (copiesOnWrite && capacity == 0 && operations % 2 == 0) {
          inode.write(position, Arrays.copyOfRange(source, offset, offset + length / 2));
          throw new DiskFullException("no room to overwrite", null);
        }
        // The power may fail in the middle: then a part of it may be there, as of all others.
        try {
          operate();
        } finally {
          inode.write(position, Arrays.copyOfRange(source, offset, offset + length));
        }
      }
    }

    @Override
    public void truncate(long bytes) throws IOException {
      synchronized (SimulatedDisk.this) {
        note("truncate", inode.name);
        requireLife();
        operate();
        inode.resize(bytes);
      }
    }

    @Override
    public void sync() throws IOException {
      synchronized (SimulatedDisk.this) {
        note("sync", inode.name);
        requireLife();
        if (copiesOnWrite && capacity == 0) {
          settle(inode, 0.5, new Random(operations));
          throw new DiskFullException("no room to write it back", null);
        }
        try {
          operate();
        } catch (IOException e) {
          settle(inode, 0.5, failing != null ? failing : new Random(operations));
          throw e;
        }
        inode.settle(() -> true);
      }
    }

    @Override
    public void close() {
      if (watch != null) {
        watch.open.remove(this);
      }
    }

    private void requireLife() throws IOException {
      requirePower();
      if (mine != incarnation) {
        throw new IOException("a handle of a process that ended");
      }
    }
  }
}
