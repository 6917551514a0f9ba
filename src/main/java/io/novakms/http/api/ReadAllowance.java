package io.novakms.http.api;

import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import java.util.function.LongConsumer;

/**
 * Limits the total size of the values that one batch returns. The first value is always admitted,
 * as it would be in a single request, so a client that asks again for the rest makes progress. Not
 * thread-safe.
 */
final class ReadAllowance implements LongConsumer {
  private final long maxBytes;
  private final LongConsumer reserve;
  private long bytes;

  /**
   * Creates an unused allowance.
   *
   * @param maxResponseBytes the limit for the values after Base64 encoding
   * @param reserve reserves memory for an admitted value
   */
  ReadAllowance(int maxResponseBytes, LongConsumer reserve) {
    this.maxBytes = maxResponseBytes / 4 * 3L;
    this.reserve = reserve;
  }

  /**
   * Admits a value of {@code valueBytes}.
   *
   * @throws KmsException TOO_LARGE if it does not fit
   */
  @Override
  public void accept(long valueBytes) {
    if (bytes > 0 && bytes + valueBytes > maxBytes) {
      throw new KmsException(
          Kind.TOO_LARGE,
          "this value does not fit into the response of the batch: read it in another request");
    }
    reserve.accept(valueBytes);
    bytes += valueBytes;
  }
}
