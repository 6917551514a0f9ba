package io.novakms.bench;

import static io.novakms.store.TestStores.recordsOf;

import io.novakms.store.DataStore;
import io.novakms.store.LedgerKeys;
import io.novakms.testing.Payments;
import java.time.Duration;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * The size of a ledger after 100,000 charges in one day, and the CPU time of a further charge
 * against that of a ledger with 100 charges, by turns on a sole node.
 */
final class LedgerPart implements Part {
  private static final int BATCH = 100;
  private static final int BATCHES = 1_000;
  private static final int YOUNG_KEYS = 200;
  private static final int CHARGES_PER_KEY = 10;
  private static final long AMOUNT = 1_000_000;
  private static final double MAX_KIB = 16;
  private static final double MAX_RATIO = 1.2;
  private static final Duration DAY = Duration.ofDays(1);

  private long nonce;

  @Override
  public String name() {
    return "ledger";
  }

  @Override
  public void measure(Settings settings, Report report) {
    try (SigningStage stage = new SigningStage()) {
      Payments old = key("old");
      for (int i = 0; i < BATCHES; i++) {
        stage.pass(DAY.dividedBy(BATCHES));
        chargeBatch(stage, old);
      }
      DataStore store = stage.node().store;
      String ledger = recordsOf(store).keys(LedgerKeys.NAMESPACE).get(0);
      double kib =
          recordsOf(store).get(LedgerKeys.NAMESPACE, ledger).orElseThrow().chargedBytes() / 1024.0;
      double afterFew = 0;
      double afterMany = 0;
      // The first half warms the JVM up.
      for (int i = -YOUNG_KEYS; i < YOUNG_KEYS; i++) {
        double weight = i < 0 ? 0 : 1.0 / YOUNG_KEYS / CHARGES_PER_KEY;
        Payments young = key("young " + i);
        stage.pass(Duration.ofSeconds(1));
        chargeBatch(stage, young);
        for (int n = 0; n < CHARGES_PER_KEY; n++) {
          afterFew += weight * stage.micros("/kms/sign", young.pay(++nonce, AMOUNT));
          afterMany += weight * stage.micros("/kms/sign", old.pay(++nonce, AMOUNT));
        }
      }
      report.add(Figure.of(name(), "sign and charge after 100 charges", afterFew, "µs"));
      report.add(Figure.of(name(), "sign and charge after 100,000 charges", afterMany, "µs"));
      report.add(Target.below("a ledger after 100,000 charges", MAX_KIB, kib, "KiB"));
      report.add(
          Target.below(
              "a charge after 100,000, against one after 100",
              MAX_RATIO,
              afterMany / afterFew,
              "times"));
    }
  }

  private void chargeBatch(SigningStage stage, Payments key) {
    ObjectNode batch = JsonNodeFactory.instance.objectNode();
    ArrayNode operations = batch.putArray("operations");
    for (int i = 0; i < BATCH; i++) {
      operations.add(key.pay(++nonce, AMOUNT).put("op", "sign"));
    }
    stage.micros("/kms/batch", batch);
  }

  private static Payments key(String name) {
    return new Payments(name, 1_000_000_000_000_000L, DAY.toSeconds());
  }
}
