package io.novakms.http.exchange;

import io.novakms.config.KmsConfig;
import io.novakms.peer.Transfers;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * How long a client may take to send its body and to read its response. A large message between
 * members gets the further time that {@link Transfers} grants at its other end.
 *
 * @param isSync whether the request is for {@code /sync}
 */
record ClientTimes(KmsConfig.Exchange limits, boolean isSync) {
  /** Returns the time for a body. {@code isKnownCaller} is costly, and asked only if it matters. */
  Duration forBody(long bytes, BooleanSupplier isKnownCaller) {
    Duration more = extension(bytes);
    return more.isZero() || !isKnownCaller.getAsBoolean()
        ? limits.bodyTimeout()
        : limits.bodyTimeout().plus(more);
  }

  /** Returns the time for a response. Only members get large ones from {@code /sync}. */
  Duration forResponse(long bytes) {
    return limits.answerTimeout().plus(extension(bytes));
  }

  private Duration extension(long bytes) {
    return isSync ? Transfers.extension(bytes) : Duration.ZERO;
  }
}
