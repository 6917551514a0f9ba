package io.novakms.transport;

import java.io.IOException;
import java.util.function.LongConsumer;
import okhttp3.MediaType;
import okhttp3.RequestBody;
import okio.BufferedSink;

/**
 * A request's body that is sent once, and reports each piece that the connection has taken. OkHttp
 * sends other bodies again if a connection breaks or the server asks for it (408), and a copy
 * carries a used nonce.
 */
final class OneShotBody extends RequestBody {
  private static final int PIECE_BYTES = 16_384;

  private final byte[] bytes;
  private final LongConsumer written;

  OneShotBody(byte[] bytes, LongConsumer written) {
    this.bytes = bytes;
    this.written = written;
  }

  @Override
  public MediaType contentType() {
    // The request's own header names the type.
    return null;
  }

  @Override
  public boolean isOneShot() {
    return true;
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
