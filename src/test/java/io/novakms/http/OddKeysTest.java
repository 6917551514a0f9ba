package io.novakms.http;

import io.novakms.testing.TestApp;
import java.util.Map;

/** The contract in the tests' own process. */
class OddKeysTest extends ServedApp implements OddKeysContract {
  /** All keys come from one address within the same second. */
  OddKeysTest() {
    super(Map.of("RATE_LIMIT_PER_MINUTE", "1000000", "NONCE_RATE_LIMIT_PER_MINUTE", "1000000"));
  }

  @Override
  public TestApp app() {
    return app;
  }
}
