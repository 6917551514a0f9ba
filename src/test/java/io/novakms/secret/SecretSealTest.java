package io.novakms.secret;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.crypto.CryptoProviders;
import io.novakms.disk.DiskStalledException;
import io.novakms.disk.HangingFiles;
import io.novakms.simulation.Keystore;
import io.novakms.tee.SecretsOnLane;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** When a disk that fails or hangs keeps a node from serving its master secret. */
class SecretSealTest {
  private final VerifiedSecret secret = TestSecrets.verified(1);
  private final HangingFiles disk = new HangingFiles();
  private final Keystore keystore = new Keystore(CryptoProviders.available());
  private final SecretSeal seal =
      new SecretSeal(
          Optional.of(new SecretsOnLane(keystore, disk.owner(Optional.empty()).newLane("test"))));

  @Test
  void secretIsNotServedWhileItsFirstWriteHangs() {
    disk.hang();

    assertThatThrownBy(() -> seal.keep(secret)).isInstanceOf(DiskStalledException.class);
  }

  @Test
  void failedWriteIsRepeatedUntilItSucceeds() {
    failOnce();

    assertThat(seal.keep(secret)).isTrue();
    assertThat(keystore.find(secret.hash())).isPresent();
  }

  @Test
  void repeatedWriteThatHangsStopsOnlyAnotherSecret() {
    failOnce();
    disk.hang();

    assertThat(seal.keep(secret)).isFalse();
    assertThatThrownBy(() -> seal.keep(TestSecrets.verified(2)))
        .isInstanceOf(DiskStalledException.class);
  }

  private void failOnce() {
    keystore.setFull(true);
    assertThat(seal.keep(secret)).isFalse();
    keystore.setFull(false);
  }
}
