package io.novakms.http.exchange;

import io.novakms.auth.BusyException;
import io.novakms.auth.RateLimitedException;
import io.novakms.config.KmsConfig;
import io.novakms.model.AddressBlock;
import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.Wallet;
import io.novakms.wiring.NodeScoped;
import jakarta.inject.Inject;
import jakarta.servlet.ServletRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;

/**
 * Bounds the memory that requests take together: their bodies, what is made of them, and their
 * answers until they have left. It is reserved before it is used. A client address, an app and a
 * member have a share each, and a quarter is for {@code /sync} alone, so that none shuts the others
 * out. It bounds how many requests each has under way, too, except for the {@linkplain Deferral
 * deferred} ones of clients and apps, which hold none of the server's threads.
 *
 * <p>At an address that is everybody's, a client can't be told from a stranger that sends or reads
 * as slowly as it can. So none of them keeps its place for good: when others there need room, those
 * whose clients are waited for since longest are ended. A short request from a prompt client is
 * neither ended nor refused for the address's share. Safe for use by many threads.
 */
@NodeScoped
public class MemoryBudget {
  static final String ATTRIBUTE = "io.novakms.http.memory";

  /** What a request takes at least, with the first piece of its body and of its answer. */
  static final int ITSELF = 32_768;

  /** The maximum number of short responses at a shared address that are never ended for room. */
  static final int MAX_SPARED = 32;

  /** An app whose other requests hold less than this has little in progress. */
  private static final int LITTLE = 4 * ITSELF;

  private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

  private final long all;
  private final long ofOthers;

  // Guarded by the lock of this object.
  private final Map<Object, Owner> owners = new HashMap<>();
  private long taken;
  private long takenByOthers;

  /** What {@code config} allows. */
  @Inject
  public MemoryBudget(KmsConfig config) {
    this(config.http().exchange().memoryBytes());
  }

  /** An unused budget of {@code bytes}. */
  public MemoryBudget(long bytes) {
    this.all = bytes;
    this.ofOthers = bytes - bytes / 4;
  }

  /**
   * An empty reservation, for a request.
   *
   * @param ofMembers whether it is of the route of members
   */
  public Reservation begin(boolean ofMembers) {
    return new Reservation(ofMembers);
  }

  /** What {@code request} holds, which it was {@link Reservation#attachTo attached} to. */
  public static Reservation of(ServletRequest request) {
    return (Reservation) request.getAttribute(ATTRIBUTE);
  }

  /** How many clients, apps and members hold something. */
  public synchronized int owners() {
    return owners.size();
  }

  /** How many bytes are reserved. */
  public synchronized long taken() {
    return taken;
  }

  /** Who has a share. */
  private enum Share {
    /** Twice the 64 threads for requests that {@code server-config} sets. */
    OF_CLIENT(128, true),
    /** Only memory limits them, since a stranger could have all places. */
    OF_SHARED_ADDRESS(Integer.MAX_VALUE, true),
    /** Half of the server's threads. */
    OF_APP(32, false),

    /** Half of their app's, so that its instances keep the rest. */
    OF_HOLDERS(16, false),

    /** Half of what all holders of its app have. */
    OF_HOLDER(8, false),
    /** A node has eight claims under way at most, and one request of each other kind. */
    OF_MEMBER(16, false);

    private final int requests;

    /** Whether a request counts until its answer has left, and not only until it is handled. */
    private final boolean toTheEnd;

    Share(int requests, boolean toTheEnd) {
      this.requests = requests;
      this.toTheEnd = toTheEnd;
    }

    /** Returns whether this is a part of an app's share. Any single request fits into it. */
    boolean isPart() {
      return this == OF_HOLDERS || this == OF_HOLDER;
    }

    boolean isWithinApp() {
      return this == OF_APP || isPart();
    }
  }

  /** A caller as a client, and not as the member that it may be. */
  private record Known(Wallet wallet) {}

  /** One holder of an app's grants, or all of them. */
  private record Holders(AppId app, Optional<Wallet> only) {}

  /** The refusals of a caller that are being sealed. */
  private record Refused(Object caller) {}

  /** A client address, an app or a member that holds something. Guarded by the budget's lock. */
  private static final class Owner {
    private final Object key;
    private final Share share;
    private final long most;

    /** At a shared address, the requests whose clients are waited for; the longest first. */
    private final Set<Reservation> waitedFor = new LinkedHashSet<>();

    /** At a shared address, the newest short responses, which normally leave in one write. */
    private final SequencedSet<Reservation> spared = new LinkedHashSet<>();

    private final CpuQueue cpu = new CpuQueue();
    private int requests;
    private long bytes;

    Owner(Object key, Share share, long most) {
      this.key = key;
      this.share = share;
      this.most = most;
    }

    void spare(Reservation request) {
      spared.add(request);
      if (spared.size() > MAX_SPARED) {
        waitedFor.add(spared.removeFirst());
      }
    }

    /** Checks for {@code more} bytes of a request whose {@code own} bytes are already counted. */
    void requireRoom(long own, long more) {
      if (more > 0 && bytes + more > most && !(share.isPart() && bytes == own)) {
        throw over("your requests in progress use too much memory together");
      }
    }

    KmsException over(String what) {
      return share == Share.OF_MEMBER
          ? new BusyException(what, RETRY_AFTER)
          : new RateLimitedException(what, RETRY_AFTER);
    }
  }

  /**
   * What one request holds, until its answer has left or its connection has ended. For one thread
   * at a time, but for {@link #close}.
   */
  public final class Reservation implements AutoCloseable {
    private final boolean ofMembers;

    // Guarded by the lock of the budget.
    private final List<Owner> charged = new ArrayList<>(2);
    private final List<Owner> counted = new ArrayList<>(2);
    private Runnable end = () -> {};
    private long held;
    private boolean mayWait;
    private volatile boolean isDeferred;
    private volatile boolean coversAnswer;
    private volatile boolean isOverload;
    private boolean closed;

    private Reservation(boolean ofMembers) {
      this.ofMembers = ofMembers;
    }

    /** Lets {@link #of} find it. */
    public void attachTo(ServletRequest request) {
      request.setAttribute(ATTRIBUTE, this);
    }

    /**
     * Counts the request for its client, with what it takes itself.
     *
     * @throws RateLimitedException where the client has its share already
     * @throws BusyException where there is no room for another request
     */
    public void ofClient(AddressBlock client) {
      synchronized (MemoryBudget.this) {
        enter(client, Share.OF_CLIENT, ofOthers / 2);
        reserve(ITSELF);
      }
    }

    /**
     * As {@link #ofClient}, for an address that is everybody's: requests there whose clients are
     * waited for make room for this one, as it may have to for others.
     *
     * <p>If no request can be ended, this one exceeds the address's share, because it may be an
     * app's. The share is then held by requests that are being handled or closed, so the server's
     * threads and the limits on look-ups, permission checks and {@linkplain #ofRefused refusals}
     * bound the excess.
     *
     * @param end ends the connection of this request, which closes this
     */
    void ofSharedAddress(AddressBlock address, Runnable end) {
      this.end = end;
      withRoom(
          address,
          ITSELF,
          () -> {
            enter(address, Share.OF_SHARED_ADDRESS, ofOthers / 2);
            takeFromBudget(ITSELF);
          });
    }

    /**
     * Counts the request for {@code caller}, who is known to this node, and no longer for its
     * address, which is everybody's: it gives way to none.
     *
     * @throws RateLimitedException where the caller has its share already
     */
    void ofKnown(Wallet caller) {
      synchronized (MemoryBudget.this) {
        enter(new Known(caller), Share.OF_CLIENT, ofOthers / 2);
        leave(charged.remove(0));
      }
    }

    /** Notes that the route runs on a virtual thread, so only its memory counts for its client. */
    void leaveServerThread() {
      synchronized (MemoryBudget.this) {
        isDeferred = true;
        charged.forEach(this::uncount);
      }
    }

    /**
     * Counts the request for {@code app}, too, until it is handled; and no longer for its address,
     * where that is everybody's. A deferred request then counts only with its memory, and waits for
     * its app's turn at a CPU.
     *
     * @throws RateLimitedException where the app has its share already, or the turn is too late
     */
    public void ofApp(AppId app) {
      Owner owner;
      boolean hasToQueue;
      synchronized (MemoryBudget.this) {
        owner = enter(app, Share.OF_APP, ofOthers / 2);
        if (charged.get(0).share == Share.OF_SHARED_ADDRESS) {
          leave(charged.remove(0));
        }
        if (isDeferred) {
          charged.stream().filter(one -> one.share.isWithinApp()).forEach(this::uncount);
        }
        hasToQueue = isDeferred && owner.bytes > held;
      }
      if (hasToQueue && !owner.cpu.passWithin(CpuQueue.MAX_WAIT)) {
        throw overload(
            "too many of your requests are waiting for this node's CPU, so this one was not executed",
            RETRY_AFTER);
      }
    }

    /** As {@link #ofApp}, for the holder of a grant, which gets only a part of the app's share. */
    public void ofHolder(AppId app, Wallet holder) {
      synchronized (MemoryBudget.this) {
        enter(new Holders(app, Optional.of(holder)), Share.OF_HOLDER, ofOthers / 8);
        enter(new Holders(app, Optional.empty()), Share.OF_HOLDERS, ofOthers / 4);
      }
      ofApp(app);
    }

    /**
     * Lets the request of an app wait for other members or the disk. Waiting requests leave a
     * quarter of each share, and of the memory of all apps. Half of that is for apps that have
     * little in progress, and the rest for requests that do not wait.
     *
     * @throws RateLimitedException if other requests hold the rest, unless an earlier call
     *     succeeded
     */
    public void reserveWait() {
      synchronized (MemoryBudget.this) {
        requireOpen();
        int part = charged.getLast().bytes - held < LITTLE ? 8 : 4;
        mayWait =
            mayWait
                || leaves(part, takenByOthers, ofOthers)
                    && charged.stream().allMatch(owner -> leaves(part, owner.bytes, owner.most));
        if (!mayWait) {
          throw overload(
              "too many requests at this node are waiting for other members or for its disk, so"
                  + " this one was not executed",
              RETRY_AFTER);
        }
      }
    }

    private boolean leaves(int part, long used, long max) {
      return used - held <= max - max / part;
    }

    /**
     * Counts the request for {@code member}, until it is handled, and no longer for its client.
     *
     * @throws BusyException where the member has its share already
     */
    public void ofMember(Wallet member) {
      synchronized (MemoryBudget.this) {
        enter(member, Share.OF_MEMBER, ofOthers);
        leave(charged.remove(0));
      }
    }

    /**
     * Counts a deferred request that was refused before it got into the share of {@code caller}.
     * Sealing the refusal waits for the TEE, so such requests could otherwise fill their address.
     *
     * @throws RateLimitedException if too many refusals of that caller are in progress
     */
    public void ofRefused(Object caller) {
      synchronized (MemoryBudget.this) {
        boolean isInShare =
            charged.stream().anyMatch(o -> o.share == Share.OF_APP || o.share == Share.OF_MEMBER);
        if (isDeferred && !isInShare) {
          enter(new Refused(caller), Share.OF_CLIENT, ofOthers);
        }
      }
    }

    private Owner enter(Object key, Share share, long most) {
      requireOpen();
      Owner owner = owners.containsKey(key) ? owners.get(key) : new Owner(key, share, most);
      if (owner.requests >= share.requests && !(isDeferred && share.isWithinApp())) {
        String why = "too many of your requests are in progress";
        throw share.isWithinApp() ? overload(why, RETRY_AFTER) : owner.over(why);
      }
      owner.requireRoom(0, held);
      owners.put(key, owner);
      owner.requests++;
      owner.bytes += held;
      charged.add(owner);
      counted.add(owner);
      return owner;
    }

    private void uncount(Owner owner) {
      if (counted.remove(owner)) {
        owner.requests--;
      }
    }

    /**
     * Reserves {@code bytes} more.
     *
     * @throws RateLimitedException where they are over the share of the client or of the app
     * @throws BusyException where they are over what there is, or over the member's share
     * @throws KmsException TOO_LARGE where they never fit; in each case nothing is reserved
     */
    public void add(long bytes) {
      withRoom(sharedAddress().orElse(null), bytes, () -> reserve(bytes));
    }

    /** Like {@link #add}, for a response of {@code bytes}. A short one always fits. */
    public void addAnswer(long bytes) {
      if (bytes > HeldBytes.PIECE) {
        add(bytes - HeldBytes.PIECE);
      }
    }

    /**
     * Declares that the memory for the response is already reserved. From here on, the response is
     * never replaced by a refusal, which would be neither sealed nor audited.
     */
    public void coverAnswer() {
      coversAnswer = true;
    }

    boolean coversAnswer() {
      return coversAnswer;
    }

    /**
     * Returns the refusal for an app that has too much in progress, and has the response
     * {@linkplain Pacing delayed}. Each refusal costs CPU time, which quick retries would take from
     * the app's accepted requests.
     */
    public RateLimitedException overload(String why, Duration retryAfter) {
      isOverload = true;
      return new RateLimitedException(why, retryAfter);
    }

    boolean isOverload() {
      return isOverload;
    }

    private void reserve(long bytes) {
      requireOpen();
      for (Owner owner : charged) {
        if (held + bytes > owner.most && !owner.share.isPart()) {
          throw new KmsException(
              Kind.TOO_LARGE, "the request or its response is too large for this node's memory");
        }
        owner.requireRoom(held, bytes);
      }
      takeFromBudget(bytes);
    }

    private void takeFromBudget(long bytes) {
      if (bytes > 0 && isFull(bytes)) {
        throw new BusyException("this node has no memory for the request now", RETRY_AFTER);
      }
      change(bytes);
    }

    private boolean isFull(long bytes) {
      return taken + bytes > all || !ofMembers && takenByOthers + bytes > ofOthers;
    }

    private Optional<Object> sharedAddress() {
      synchronized (MemoryBudget.this) {
        return shared().map(owner -> owner.key);
      }
    }

    /** An address comes before all other owners. */
    private Optional<Owner> shared() {
      return !charged.isEmpty() && charged.get(0).share == Share.OF_SHARED_ADDRESS
          ? Optional.of(charged.get(0))
          : Optional.empty();
    }

    /**
     * Ends others at {@code address} until {@code bytes} fit, or none is left to be ended, and does
     * {@code take} before anybody else can have the room.
     */
    private void withRoom(Object address, long bytes, Runnable take) {
      Optional<Runnable> slowest;
      do {
        synchronized (MemoryBudget.this) {
          slowest = inTheWay(address, bytes);
          if (slowest.isEmpty()) {
            take.run();
          }
        }
        // Not under the lock: it ends a connection.
        slowest.ifPresent(Runnable::run);
      } while (slowest.isPresent());
    }

    /** Ends the request whose client is waited for since longest, where {@code bytes} don't fit. */
    private Optional<Runnable> inTheWay(Object address, long bytes) {
      Owner owner = owners.get(address);
      if (owner == null
          || held + bytes > owner.most
          || owner.bytes + bytes <= owner.most && !isFull(bytes)) {
        return Optional.empty();
      }
      Optional<Reservation> slowest =
          owner.waitedFor.stream().filter(request -> request != this).findFirst();
      slowest.ifPresent(owner.waitedFor::remove);
      return slowest.map(request -> request.end);
    }

    /** Notes that the node now waits for the client, so the request may be ended to make room. */
    void waitForClient() {
      synchronized (MemoryBudget.this) {
        shared().ifPresent(owner -> owner.waitedFor.add(this));
      }
    }

    /** The request is here, and handled from now on: nobody waits for its client meanwhile. */
    void stopWaitingForClient() {
      synchronized (MemoryBudget.this) {
        charged.forEach(owner -> owner.waitedFor.remove(this));
      }
    }

    private void requireOpen() {
      if (closed) {
        throw new BusyException("the connection has ended", RETRY_AFTER);
      }
    }

    /** The request is handled: gives back all but what it takes itself and {@code answer} bytes. */
    void handled(long answer) {
      synchronized (MemoryBudget.this) {
        if (!closed) {
          change(ITSELF + answer - held);
          // A deferred response first queues for a thread of the server, with many others.
          charged.stream()
              .filter(owner -> isDeferred || !owner.share.toTheEnd)
              .forEach(this::uncount);
          if (answer > HeldBytes.PIECE) {
            waitForClient();
          } else {
            shared().ifPresent(owner -> owner.spare(this));
          }
        }
      }
    }

    /** Gives all back; a second call does nothing, and nothing can be added afterwards. */
    @Override
    public void close() {
      synchronized (MemoryBudget.this) {
        closed = true;
        charged.forEach(this::leave);
        charged.clear();
        change(-held);
      }
    }

    private void change(long bytes) {
      held += bytes;
      taken += bytes;
      takenByOthers += ofMembers ? 0 : bytes;
      charged.forEach(owner -> owner.bytes += bytes);
    }

    private void leave(Owner owner) {
      owner.waitedFor.remove(this);
      owner.spared.remove(this);
      owner.bytes -= held;
      uncount(owner);
      if (owner.requests == 0 && owner.bytes == 0) {
        owners.remove(owner.key);
      }
    }
  }
}
