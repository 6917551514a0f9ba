package io.novakms.http.guard;

import io.novakms.auth.BusyException;
import io.novakms.http.exchange.MemoryBudget;
import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.model.Wallet;
import io.novakms.wiring.World;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.time.Duration;
import java.util.function.Supplier;

/**
 * Limits how many request threads wait for other members or for the disk. Of the 64 threads that
 * {@code server-config} sets, eight always remain for calls that need neither, and for the status
 * and the metrics. Members have places of their own, because the apps' calls at other nodes wait
 * for them. Thread-safe.
 */
@ApplicationScoped
public class WaitingCalls {
  /** An app may have 32 requests in progress. Even two such apps leave room for others. */
  private static final Places.Limits OF_APPS = new Places.Limits(44, 4, 32);

  /** A member has up to six pushes and a comparison in flight. */
  private static final Places.Limits OF_MEMBERS = new Places.Limits(12, 0, 12);

  /** The owner of all calls whose signers are not yet known to be admins. */
  private static final Object UNKNOWN_PERSONS = new Object();

  private static final Duration RETRY_AFTER = Duration.ofSeconds(1);
  private static final String REFUSED =
      "too many requests at this node are waiting for other members or for its disk, so this one"
          + " was not executed";

  private final Places ofApps;
  private final Places ofMembers;

  /** Only for the container's proxy. */
  public WaitingCalls() {
    this.ofApps = null;
    this.ofMembers = null;
  }

  /** Creates the places of a node. */
  @Inject
  public WaitingCalls(World world) {
    this.ofApps = new Places(OF_APPS, world.scheduler(), world.ticker());
    this.ofMembers = new Places(OF_MEMBERS, world.scheduler(), world.ticker());
  }

  /** Returns the place for a request of {@code app}, whose refusal is a delayed 429. */
  public Place ofApp(AppId app, MemoryBudget.Reservation request) {
    return new Place(ofApps, app, () -> request.overload(REFUSED, RETRY_AFTER));
  }

  /** Returns the place for a request of {@code member}, whose refusal is a 503. */
  public Place ofMember(Wallet member) {
    return new Place(ofMembers, member, WaitingCalls::busy);
  }

  /** Returns the place for the check of a person's permission, whose refusal is a 503. */
  public Place ofUnknownPerson() {
    return new Place(ofApps, UNKNOWN_PERSONS, WaitingCalls::busy);
  }

  private static KmsException busy() {
    return new BusyException(REFUSED, RETRY_AFTER);
  }

  /** The place that one request takes if it has to wait. Used by the request's thread. */
  public final class Place implements AutoCloseable {
    private final Object owner;
    private final Supplier<KmsException> refusal;
    private Places places;
    private boolean isTaken;

    private Place(Places places, Object owner, Supplier<KmsException> refusal) {
      this.places = places;
      this.owner = owner;
      this.refusal = refusal;
    }

    /** Takes the place, unless the request has it already, or throws the refusal. */
    void take() {
      isTaken = isTaken || places.take(owner);
      if (!isTaken) {
        throw refusal.get();
      }
    }

    /**
     * As {@link #take}, for a member's vote on a claim. A member can have more votes than pushes in
     * flight, so the votes leave half of the members' places, and then share those of the apps.
     */
    void takeForVote() {
      isTaken = isTaken || places.takeIfMostAreFree(owner);
      places = isTaken ? places : ofApps;
      take();
    }

    @Override
    public void close() {
      if (isTaken) {
        isTaken = false;
        places.release(owner);
      }
    }
  }
}
