package io.novakms.transport;

import java.io.IOException;
import java.util.function.LongConsumer;
import okhttp3.MediaType;
import okhttp3.RequestBody;
import okio.BufferedSink;

/** A request's body that reports each piece that the connection has taken. */
final class MeteredBody extends RequestBody {
  private static final int PIECE_BYTES = 16_384;

  private final byte[] bytes;
  private final LongConsumer written;

  MeteredBody(byte[] bytes, LongConsumer written) {
    this.bytes = bytes;
    this.written = written;
  }

  @Override
  public MediaType contentType() {
    // The request's own header names the type.
    return null;
  }

  @Override
  public long contentLength() {
    return bytes.length;
  }

  @Override
  public void writeTo(BufferedSink sink) throws IOException {
    for (int at = 0; at < bytes.length; at += PIECE_BYTES) {
      int length = Math.min(PIECE_BYTES, bytes.length - at);
      sink.write(bytes, at, length);
      written.accept(length);
    }
  }
}
