package io.novakms.registrar;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/**
 * The creation code of the contracts, as the build compiles them from {@code src/main/solidity}.
 */
enum Contracts {
  NOVA_APP_REGISTRY("NovaAppRegistry"),
  KMS_REGISTRY("KMSRegistry");

  private final String contract;

  Contracts(String contract) {
    this.contract = contract;
  }

  /** Its name in Solidity. */
  String contract() {
    return contract;
  }

  /** {@code 0x} and hex. */
  String code() {
    try (InputStream in = Contracts.class.getResourceAsStream(contract + ".hex")) {
      return new String(in.readAllBytes(), StandardCharsets.US_ASCII).strip();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
