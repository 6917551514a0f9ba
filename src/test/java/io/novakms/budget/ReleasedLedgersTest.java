package io.novakms.budget;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.MasterSecret;
import io.novakms.crypto.StoredValues;
import io.novakms.journal.StoredFiles;
import io.novakms.model.AppId;
import io.novakms.model.Hex;
import io.novakms.model.Wallet;
import io.novakms.policy.Budget;
import io.novakms.policy.Charge;
import io.novakms.store.Change;
import io.novakms.store.LedgerKeys;
import io.novakms.testing.FrozenCluster;
import io.novakms.testing.ReleasedZip;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Opens the ledgers that {@code nova-kms dev} of release 1.2.0 wrote. One key signed transactions
 * of 2 wei with the nonces 0 to 99, and of 3 wei with the nonces 100 to 119. Another signed typed
 * data with the amounts 10^24 and 7, each of which charged two budgets.
 */
class ReleasedLedgersTest {
  private static final MasterSecret SECRET =
      MasterSecret.of(
          Hex.decode("bc0223289ffab075c9dbffe06e801de865ebb7bcc7cb8949f7ad74e804d44d50"));
  private static final Wallet NODE = Wallet.parse("0xb3ddf442027098ff656f0ba93b96859ecc6412a8");
  private static final Wallet PAYER = Wallet.parse("0x61dd9fda96f1fc4ba0ace6f6a0a2c92de62dc831");
  private static final String DIGEST =
      "0469b781418a6ac9494723c5dc7dbbe934cae0daaf6bb33de83f61ba09655e20";
  private static final long RECORDED_MS = Instant.parse("2026-12-28T04:20:00Z").toEpochMilli();
  private static final LedgerTime THEN = new LedgerTime(RECORDED_MS, RECORDED_MS, 0);

  private static final Duration YEAR = Duration.ofDays(366);
  private static final Budget ETHER = new Budget("ether", BigInteger.valueOf(1_000), YEAR);
  private static final Budget DAILY =
      new Budget("daily", BigInteger.TEN.pow(30), Duration.ofDays(1));
  private static final Budget YEARLY = new Budget("yearly", BigInteger.TEN.pow(31), YEAR);

  @TempDir private Path directory;

  @Test
  void journalKeepsAllChargesAndIdentities() throws IOException {
    ReleasedZip.unpack("dev-data-1.2.0.zip", directory);

    assertLedgers(StoredFiles.ofJournal(directory.resolve("node"), NODE, SECRET));
  }

  @Test
  void backupKeepsAllChargesAndIdentities() throws IOException {
    Path backup = Path.of("src/test/resources/released/backup-1.2.0/ledgers.backup");

    List<Change> records = StoredFiles.ofBackup(backup, SECRET);

    assertThat(records).hasSize(4);
    assertLedgers(records);
  }

  static List<FrozenCluster> withBudgets() {
    return FrozenCluster.since("1.2.0");
  }

  @ParameterizedTest
  @MethodSource("withBudgets")
  void ledgerOfEachReleaseHasTheChargesFromBothSidesOfARotation(FrozenCluster frozen)
      throws IOException {
    MasterSecret secret = frozen.secret(1);
    String key = LedgerKeys.of(AppId.of(2), Wallet.parse(frozen.expected("payer").asString()));

    for (List<Change> records :
        List.of(
            StoredFiles.ofJournal(frozen.unpack("a/data", directory), frozen.wallet("a"), secret),
            StoredFiles.ofBackup(frozen.bytes("generation-1/values.backup"), secret))) {
      Change last =
          records.stream()
              .filter(change -> change.record().key().equals(key))
              .reduce((earlier, later) -> later)
              .orElseThrow();
      assertThat(open(last, secret).used(ETHER)).isEqualTo(frozen.expected("charged").asInt());
    }
  }

  private static void assertLedgers(List<Change> records) {
    Map<String, Ledger> ledgers = new HashMap<>();
    records.stream()
        .filter(change -> LedgerKeys.isNamespace(change.app()))
        .forEach(change -> ledgers.put(change.record().key(), open(change, SECRET)));
    assertThat(ledgers).hasSize(2);
    assertTransactions(ledgers.remove(LedgerKeys.of(AppId.of(2), PAYER)));
    assertTypedData(ledgers.values().iterator().next());
  }

  private static Ledger open(Change change, MasterSecret secret) {
    byte[] stored =
        new StoredValues(CryptoProviders.available())
            .open(secret.keys().dataKey(LedgerKeys.NAMESPACE), change.record().ciphertext());
    Ledger ledger = LedgerCodec.decode(stored);
    assertThat(LedgerCodec.encode(ledger)).as("the form that a downgrade reads").isEqualTo(stored);
    return ledger;
  }

  private static void assertTransactions(Ledger ledger) {
    assertThat(ledger.used(ETHER)).isEqualTo(260);
    for (int nonce = 20; nonce < 120; nonce++) {
      // Chain 1, the nonce, and the bit that marks a transaction.
      BigInteger identity = BigInteger.valueOf(2L * nonce + 1).setBit(257);
      Charge higher = new Charge(ETHER, BigInteger.valueOf(4));

      assertThat(ledger.charge(new Spending(PAYER, identity, List.of(higher)), THEN))
          .isEqualTo(Map.of("ether", BigInteger.valueOf(nonce < 100 ? 2 : 1)));
    }
  }

  private static void assertTypedData(Ledger ledger) {
    BigInteger amount = BigInteger.TEN.pow(24);
    List<Charge> charges = List.of(new Charge(DAILY, amount), new Charge(YEARLY, amount));
    BigInteger identity = new BigInteger(DIGEST, 16).shiftLeft(1);

    assertThat(ledger.charge(new Spending(Wallet.NOBODY, identity, charges), THEN)).isEmpty();
    assertThat(List.of(ledger.used(DAILY), ledger.used(YEARLY)))
        .containsOnly(amount.add(BigInteger.valueOf(7)));
  }
}
