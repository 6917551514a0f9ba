package io.novakms.client;

import java.math.BigInteger;
import java.time.Duration;
import java.util.Optional;

/** Why a call did not do what was asked. Each of its classes means one thing. */
public abstract sealed class NovaKmsException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private NovaKmsException(String message, Throwable cause) {
    super(message, cause);
  }

  /**
   * Returns the id by which an operator finds the request in the node's logs, if a node responded.
   * If several nodes did, it is the last one's. The message has the id of each.
   */
  public Optional<String> requestId() {
    return RequestIds.lastIn(String.valueOf(getMessage()));
  }

  /**
   * The cluster can't say. Of a read: whether there is a value; that is no "there is none", so make
   * no new one because of it. Of a write with a condition: whether it was carried out; send it
   * again under the same {@link Write#named name}.
   */
  public static final class Undecided extends NovaKmsException {
    private static final long serialVersionUID = 1L;

    Undecided(String message, Throwable cause) {
      super(message, cause);
    }
  }

  /** Too few nodes hold what was written. It may survive; to write it again does no harm. */
  public static final class NotReplicated extends NovaKmsException {
    private static final long serialVersionUID = 1L;

    NotReplicated(String message, Throwable cause) {
      super(message, cause);
    }
  }

  /** There is something else than the write expects. Nothing has changed: read, and decide anew. */
  public static final class Conflict extends NovaKmsException {
    private static final long serialVersionUID = 1L;

    private final String version;
    private final boolean isExpired;

    Conflict(String message, String version, Throwable cause) {
      this(message, version, false, cause);
    }

    Conflict(String message, String version, boolean isExpired, Throwable cause) {
      super(message, cause);
      this.version = version;
      this.isExpired = isExpired;
    }

    /**
     * Returns true if an earlier attempt of this write took effect, but its value has since expired
     * or been replaced. A caller that wrote a lock does not hold it.
     */
    public boolean isExpired() {
      return isExpired;
    }

    /** The {@link Value#version} of what is there; empty where there is nothing. */
    public Optional<String> version() {
      return Optional.of(version).filter(text -> !text.isEmpty());
    }
  }

  /** There is no room for the value. Nothing has changed. */
  public static final class StorageFull extends NovaKmsException {
    private static final long serialVersionUID = 1L;

    StorageFull(String message, Throwable cause) {
      super(message, cause);
    }
  }

  /**
   * The cluster does not do this for this instance, now or later: the request is wrong, or the
   * registry lists the instance as one that may not call. The message says what to change.
   */
  public static sealed class Refused extends NovaKmsException {
    private static final long serialVersionUID = 1L;

    Refused(String message, Throwable cause) {
      super(message, cause);
    }
  }

  /** The key's {@link Policy} forbids the request. The message names the field that failed. */
  public static sealed class PolicyDenied extends Refused {
    private static final long serialVersionUID = 1L;

    PolicyDenied(String message, Throwable cause) {
      super(message, cause);
    }
  }

  /** The key was disabled with {@code nova-kms key disable}. The message says by whom, and when. */
  public static final class KeyDisabled extends Refused {
    private static final long serialVersionUID = 1L;

    KeyDisabled(String message, Throwable cause) {
      super(message, cause);
    }
  }

  /** The client's {@link Grant} does not allow this. The message names the missing right. */
  public static final class NotGranted extends Refused {
    private static final long serialVersionUID = 1L;

    NotGranted(String message, Throwable cause) {
      super(message, cause);
    }
  }

  /** The client's {@link Grant} has ended, or is damaged, or is for another holder or cluster. */
  public static final class GrantRefused extends Refused {
    private static final long serialVersionUID = 1L;

    GrantRefused(String message, Throwable cause) {
      super(message, cause);
    }
  }

  /** The key's generation is below the minimum that {@code nova-kms key min-generation} has set. */
  public static final class GenerationRetired extends Refused {
    private static final long serialVersionUID = 1L;

    GenerationRetired(String message, Throwable cause) {
      super(message, cause);
    }
  }

  /** The cluster's key is not the one that a signer expects. The message names both addresses. */
  public static final class UnexpectedKey extends Refused {
    private static final long serialVersionUID = 1L;

    /** Creates the exception, for adapters to other libraries. */
    public UnexpectedKey(String message) {
      super(message, null);
    }
  }

  /**
   * The signature would exceed a budget of the key's {@link Policy}. Nothing was charged. If an
   * earlier attempt of the call got no response, a node may still charge that attempt once the
   * budget has room.
   */
  public static final class BudgetExceeded extends PolicyDenied {
    private static final long serialVersionUID = 1L;

    private final String budget;
    private final BigInteger remaining;
    private final Duration retryAfter;

    BudgetExceeded(
        String message,
        String budget,
        BigInteger remaining,
        Optional<Duration> retryAfter,
        Throwable cause) {
      super(message, cause);
      this.budget = budget;
      this.remaining = remaining;
      this.retryAfter = retryAfter.orElse(null);
    }

    /** Returns the budget's name. */
    public String budget() {
      return budget;
    }

    /** Returns what the budget still allows, in the unit of the charged values. */
    public BigInteger remaining() {
      return remaining;
    }

    /**
     * Returns when the same request fits, unless others are charged first. It is empty if the
     * request exceeds the budget's maximum, and so can never fit.
     */
    public Optional<Duration> retryAfter() {
      return Optional.ofNullable(retryAfter);
    }
  }

  /** The cluster confirmed that nobody has set the {@link NovaKms#secret secret}. */
  public static final class SecretNotSet extends Refused {
    private static final long serialVersionUID = 1L;

    SecretNotSet(String message) {
      super(message, null);
    }
  }

  /** A {@link KeyProof} is malformed, altered, or not signed by the cluster's key. */
  public static final class InvalidProof extends Refused {
    private static final long serialVersionUID = 1L;

    InvalidProof(String message) {
      super(message, null);
    }
  }

  /** A ciphertext is malformed, was changed, or was not made with this key and associated data. */
  public static final class InvalidCiphertext extends Refused {
    private static final long serialVersionUID = 1L;

    InvalidCiphertext(String message) {
      super(message, null);
    }
  }

  /** The erasable key was erased. Its data is unreadable, and its name can't be used again. */
  public static final class KeyErased extends Refused {
    private static final long serialVersionUID = 1L;

    KeyErased(String message) {
      super(message, null);
    }
  }

  /** The erasable key was never created, or its stored value was lost. This is not an erasure. */
  public static final class KeyMissing extends Refused {
    private static final long serialVersionUID = 1L;

    KeyMissing(String message) {
      super(message, null);
    }
  }

  /**
   * No node gave an answer that can be believed in time. The outcome of a write is unknown: it may
   * have taken effect, or may still do so. The same holds for a charge to a budget.
   */
  public static final class Unavailable extends NovaKmsException {
    private static final long serialVersionUID = 1L;

    Unavailable(String message, Throwable cause) {
      super(message, cause);
    }
  }
}
