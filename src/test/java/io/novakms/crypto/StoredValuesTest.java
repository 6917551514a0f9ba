package io.novakms.crypto;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.model.AppId;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

@WithBothProviders
class StoredValuesTest {
  private static final byte[] PLAINTEXT = {1, 2, 3};

  private final StoredValues values;
  private final KeyDerivation keys;
  private final DataKey key;
  private final byte[] stored;

  StoredValuesTest(CryptoProviders providers) {
    this.values = new StoredValues(providers);
    this.keys = Providers.secret(1, providers).keys();
    this.key = keys.dataKey(AppId.of(1));
    this.stored = values.seal(key, PLAINTEXT);
  }

  @Test
  void valueOpensUnderItsOwnKey() {
    assertThat(stored).hasSize(PLAINTEXT.length + StoredValues.OVERHEAD_BYTES);
    assertThat(values.open(key, stored)).isEqualTo(PLAINTEXT);
  }

  @Test
  void otherLibrariesOpenTheSameValue() {
    for (CryptoProviders libraries : Providers.all()) {
      assertThat(new StoredValues(libraries).open(key, stored)).isEqualTo(PLAINTEXT);
    }
  }

  @Test
  void repeatableValueIsSealedUnderItsOwnKeyAfterManyOfAnotherApp() {
    for (int i = 0; i < 8; i++) {
      DataKey own = keys.dataKey(AppId.of(1 + i / 4));

      byte[] sealed = values.seal(own, PLAINTEXT, new byte[] {(byte) i});

      assertThat(new StoredValues(CryptoProviders.available()).open(own, sealed))
          .isEqualTo(PLAINTEXT);
    }
  }

  @Test
  void oneValueSealedTwiceLooksDifferent() {
    assertThat(values.seal(key, PLAINTEXT)).isNotEqualTo(stored);
  }

  @Test
  void anotherAppsKeyDoesNotOpenIt() {
    assertRefused(keys.dataKey(AppId.of(2)), stored);
  }

  @Test
  void anyFlippedBitIsRefused() {
    assertThat(Flip.eachBitOf(stored)).allSatisfy(altered -> assertRefused(key, altered));
  }

  @Test
  void anyCutIsRefused() {
    for (int length = 0; length < stored.length; length++) {
      assertRefused(key, Arrays.copyOf(stored, length));
    }
  }

  @Test
  void manyThreadsShareOneObject() throws Exception {
    assertThat(Parallel.results(() -> values.open(key, values.seal(key, PLAINTEXT))))
        .allSatisfy(opened -> assertThat(opened).isEqualTo(PLAINTEXT));
  }

  private void assertRefused(DataKey key, byte[] stored) {
    assertThatThrownBy(() -> values.open(key, stored)).isInstanceOf(DecryptionException.class);
  }
}
