package io.novakms.http.api;

import io.novakms.model.AppId;
import java.math.BigInteger;
import java.util.Base64;

/** The answer to {@code GET /kms/data} with a key (protocol, section 6). */
record DataReadResponse(
    BigInteger appId, String key, String value, long updatedAtMs, String version) {
  /** The {@code value} of {@code app} under {@code key}. */
  static DataReadResponse of(AppId app, String key, AppValue value) {
    return new DataReadResponse(
        app.value(),
        key,
        Base64.getEncoder().encodeToString(value.plain()),
        value.updatedAtMs(),
        value.version());
  }

  @Override
  public String toString() {
    return "DataReadResponse[value hidden]";
  }
}
