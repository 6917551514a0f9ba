package io.novakms.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.MlKem1024;
import io.novakms.model.TeePublicKey;
import io.novakms.tee.KeystoreTee;
import io.novakms.tee.Tee;
import io.novakms.tee.TeeKeys;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Who can use a channel's ticket. */
class ChannelsTest {
  private static final CryptoProviders CRYPTO = CryptoProviders.available();

  private final Tee node = newTee();
  private final Tee caller = newTee();
  private final Channels channels = new Channels(node, CRYPTO, () -> 0);
  private final Proof app = new Proof(CallerKind.APP, caller.wallet(), "");
  private final Proof person = new Proof(CallerKind.PERSON, caller.wallet(), "");
  private final Optional<TeePublicKey> registered = Optional.of(caller.publicKey());

  @Test
  void ticketOfAnAppNeedsItsWalletAndItsRegisteredKey() {
    String ticket = open(app);

    assertThat(channels.resume(app, ticket, registered).isExpired()).isFalse();
    assertRefused(channels, new Proof(CallerKind.APP, node.wallet(), ""), ticket, registered);
    assertRefused(channels, app, ticket, Optional.of(node.publicKey()));
    assertRefused(channels, person, ticket, Optional.empty());
  }

  @Test
  void ticketOfAPersonCarriesItsKeyAndServesNoApp() {
    String ticket = open(person);

    assertThat(channels.resume(person, ticket, Optional.empty()).callerKey())
        .isEqualTo(caller.publicKey());
    assertRefused(channels, app, ticket, registered);
  }

  @Test
  void restartWithTheSameKeysEndsEveryChannelAndChangesTheId() {
    Channels restarted = new Channels(node, CRYPTO, () -> 0);

    assertRefused(restarted, app, open(app), registered);
    assertThat(restarted.id()).isNotEqualTo(channels.id());
  }

  private String open(Proof proof) {
    ChannelRoute route = ChannelRoute.of("POST", "/kms/channel", new byte[0], Optional.empty());
    byte[] publicKey = new MlKem1024(CRYPTO.random()).publicKey();
    return channels.open(proof, route, caller.publicKey(), publicKey, new byte[32]).ticket();
  }

  private static void assertRefused(
      Channels at, Proof proof, String ticket, Optional<TeePublicKey> key) {
    assertThatThrownBy(() -> at.resume(proof, ticket, key)).isInstanceOf(UnprovenException.class);
  }

  private static Tee newTee() {
    return new KeystoreTee(TeeKeys.generate(CRYPTO), CRYPTO);
  }
}
