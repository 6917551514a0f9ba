package io.novakms.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.novakms.peer.PeerException.Fault;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/** Faults of peers, to make them in tests of other rooms, and to wait for them. */
public final class PeerFaults {
  private PeerFaults() {}

  /** No usable answer came. */
  public static PeerException of(Fault fault) {
    return new PeerException(fault, "fault of a test: " + fault);
  }

  /** The peer answered with this HTTP status. */
  public static PeerException refused(int status) {
    return PeerException.refused(status, "");
  }

  /** The bare {@link PeerException} that {@code future} has to fail with. */
  public static PeerException fails(CompletableFuture<?> future) {
    Throwable thrown =
        catchThrowableOfType(ExecutionException.class, () -> future.get(60, TimeUnit.SECONDS));
    assertThat(thrown).as("its failure").isNotNull().cause().isInstanceOf(PeerException.class);
    return (PeerException) thrown.getCause();
  }

  /** The same, which has to be of {@code fault}. */
  public static PeerException fails(Fault fault, CompletableFuture<?> future) {
    PeerException failure = fails(future);
    assertThat(failure.fault()).as(failure.getMessage()).isEqualTo(fault);
    return failure;
  }
}
