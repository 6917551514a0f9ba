package io.novakms.registrar;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.model.Wallet;
import java.math.BigInteger;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

class SafeBatchTest {
  /**
   * The checksum is the one that the npm package {@code @morpho-labs/gnosis-tx-builder} computes.
   */
  @Test
  void fileHasTheBuildersChecksumAndSpellings() {
    String address = "0x5aAeb6053F3E94C9b9A09f33669435E7Ef1BeAed";
    Wallet to = Wallet.parse(address);
    List<Change> changes =
        List.of(
            Change.call("add \"caf\u00e9\"\u001b", to, "0x79ba5097"),
            Change.pay("pay", to, BigInteger.TEN.pow(18)));

    JsonNode batch =
        SafeBatch.of(BigInteger.valueOf(8453), changes, Instant.ofEpochMilli(1_700_000_000_000L));

    assertThat(batch.at("/transactions/1/to").stringValue(null)).isEqualTo(address);
    assertThat(batch.at("/transactions/1/value").stringValue(null))
        .isEqualTo("1000000000000000000");
    assertThat(batch.at("/meta/checksum").stringValue(null))
        .isEqualTo("0xc28049f6799e9afa8c69b2e2cf5b356a6bf1ed78c2c093fd23377a5838d3aa0c");
  }
}
