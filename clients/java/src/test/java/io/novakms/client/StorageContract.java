package io.novakms.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.novakms.client.NovaKmsException.Conflict;
import io.novakms.client.NovaKmsException.Refused;
import io.novakms.client.NovaKmsException.SecretNotSet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** How values behave, in the fake and in a real node alike. Each test uses keys of its own. */
interface StorageContract {
  byte[] ONE = {1};
  byte[] TWO = {2};

  NovaKms kms();

  @Test
  default void valueIsWrittenReadAndDeleted() {
    String key = "crud/a b+c%2F&ü";
    Written written = kms().put(key, new byte[0]);

    assertThat(kms().get(key).orElseThrow().bytes()).isEmpty();
    assertThat(kms().getConsistent(key).orElseThrow().version()).isEqualTo(written.version());
    assertThat(kms().delete(key)).isTrue();
    assertThat(kms().delete(key)).isFalse();
    assertThat(kms().get(key)).isEmpty();
  }

  @Test
  default void conditionalWritesConflictWithWhatIsThere() {
    String first = kms().put("cond", ONE, Write.ifAbsent()).version();
    Conflict taken =
        catchThrowableOfType(Conflict.class, () -> kms().put("cond", TWO, Write.ifAbsent()));
    assertThat(taken.version()).contains(first);

    String second = kms().put("cond", TWO, Write.ifVersion(first)).version();
    assertThatThrownBy(() -> kms().delete("cond", Write.ifVersion(first)))
        .isInstanceOf(Conflict.class);
    assertThat(kms().delete("cond", Write.ifVersion(second))).isTrue();
  }

  @Test
  default void namedWriteTakesEffectOnce() {
    Written first = kms().put("named", ONE, Write.ifAbsent().named("a name"));

    assertThat(kms().put("named", ONE, Write.ifAbsent().named("a name"))).isEqualTo(first);
  }

  @Test
  default void walletKeysAreWrittenOnce() {
    String key = "wallet/eth/app/contract/note";
    kms().put(key, ONE);
    kms().put(key, ONE);

    assertThatThrownBy(() -> kms().put(key, TWO)).isInstanceOf(Conflict.class);
  }

  @Test
  default void invalidKeysAreRefused() {
    assertThatThrownBy(() -> kms().put("", ONE)).isInstanceOf(Refused.class);
    assertThatThrownBy(() -> kms().put("k".repeat(2049), ONE)).isInstanceOf(Refused.class);
    assertThatIllegalArgumentException().isThrownBy(() -> kms().get("k".repeat(20_000)));
    assertThat(kms().get("")).isEmpty();
  }

  @Test
  default void keysAreListedByPrefixInUtf8OrderAcrossPages() {
    List<String> keys = List.of("l +/a", "l +/b c", "l +/b+c", "l +/\uFFEE", "l +/\uD83D\uDD11");
    keys.forEach(key -> kms().put(key, ONE));
    kms().put("l +0", ONE);

    assertThat(kms().iterateKeys("l +/", 2)).containsExactlyElementsOf(keys);
    assertThat(kms().keys("l +/").names()).isEqualTo(keys);
    assertThat(kms().keys().names()).containsAll(keys).contains("l +0");
    assertThat(kms().iterateKeys("l +/none")).isEmpty();
  }

  @Test
  default void manyValuesAreWrittenAndReadBeyondOneBatch() {
    Map<String, byte[]> values = new LinkedHashMap<>();
    for (int i = 0; i < 205; i++) {
      // The first ones exceed both the request limit and the response limit together.
      values.put("many/" + i, (i + "x".repeat(i < 4 ? 300_000 : 0)).getBytes(UTF_8));
    }
    List<String> keys = new ArrayList<>(values.keySet());
    keys.add("many/missing");

    assertThat(kms().putMany(values)).containsOnlyKeys(values.keySet());
    Map<String, Optional<Value>> read = kms().getMany(keys);

    assertThat(read.keySet()).containsExactlyElementsOf(keys);
    assertThat(read.get("many/missing")).isEmpty();
    values.forEach(
        (key, value) -> assertThat(read.get(key).orElseThrow().bytes()).isEqualTo(value));
  }

  @Test
  default void operationsOfABatchSucceedOrFailByThemselves() {
    kms().putMany(Map.of("batch/taken", ONE, "batch/old", ONE));
    var derive = Operation.derive("p");
    var conflict = Operation.put("batch/taken", TWO, Write.ifAbsent());
    var delete = Operation.delete("batch/old");
    var deleteNothing = Operation.delete("batch/none");
    var reserved = Operation.derive("data_key");
    var sign = Operation.sign("k", ToSign.message("hello"));

    Results results = kms().batch(List.of(derive, conflict, delete, deleteNothing, reserved, sign));

    assertThat(results.failed()).containsExactly(conflict, reserved);
    assertThatThrownBy(() -> results.get(conflict)).isInstanceOf(Conflict.class);
    assertThatThrownBy(() -> results.get(reserved)).isInstanceOf(Refused.class);
    assertThat(results.get(derive)).isEqualTo(kms().derive("p"));
    assertThat(results.get(delete)).isTrue();
    assertThat(results.get(deleteNothing)).isFalse();
    assertThat(results.get(sign)).isEqualTo(kms().sign("k", ToSign.message("hello")));
  }

  @Test
  default void batchThatWritesAndReadsOneKeyChangesNothing() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> kms().batch(List.of(Operation.put("both", ONE), Operation.get("both"))));
    assertThat(kms().get("both")).isEmpty();
  }

  @Test
  default void secretIsAwaitedUntilItIsSet() {
    assertThatThrownBy(() -> kms().secret("late.key")).isInstanceOf(SecretNotSet.class);
    assertThatIllegalArgumentException().isThrownBy(() -> kms().secret("../admins"));

    CompletableFuture<Value> awaited =
        Background.call(() -> kms().secret("late.key", Duration.ofMinutes(2)));
    kms().put("nova-kms/secrets/late.key", "sk-1".getBytes(UTF_8));

    assertThat(awaited.join().text()).isEqualTo("sk-1");
  }

  @Test
  default void adminsAreStoredInLowerCaseAfterTheirChecksumIsChecked() {
    kms().setAdmins(List.of("0xFc677C6061e6040b623411330E3C39a416ca710f"));

    assertThatIllegalArgumentException()
        .isThrownBy(() -> kms().setAdmins(List.of("0xFc677C6061e6040b623411330E3C39a416ca711f")));
    assertThat(kms().get("nova-kms/admins").orElseThrow().text())
        .isEqualTo("[\"0xfc677c6061e6040b623411330e3c39a416ca710f\"]");
  }
}
