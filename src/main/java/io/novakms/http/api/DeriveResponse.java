package io.novakms.http.api;

import io.novakms.model.AppId;
import java.math.BigInteger;
import java.util.Base64;

/** The answer to {@link DeriveRequest} (protocol, section 6). */
record DeriveResponse(BigInteger appId, String path, String key, int length) {
  /** The {@code key} of {@code app} at {@code path}. */
  static DeriveResponse of(AppId app, String path, byte[] key) {
    return new DeriveResponse(
        app.value(), path, Base64.getEncoder().encodeToString(key), key.length);
  }

  @Override
  public String toString() {
    return "DeriveResponse[key hidden]";
  }
}
