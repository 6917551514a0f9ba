package io.novakms.sync.legacy;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.P384;
import io.novakms.crypto.StrictJson;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Wallet;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerSet;
import io.novakms.peer.PeerStatus;
import io.novakms.peer.Probe;
import io.novakms.testing.Members;
import io.novakms.testing.RegisteredAnew;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Who counts among those that can be asked, by what each says of itself, which is not signed. */
class MemberKindsTest {
  private static final Wallet PEER = Members.wallet(2);
  private static final String ASKABLE = "{\"node\": {\"protocol\": [\"lookup\"]}}";

  private final Map<Wallet, Probe> probes = new HashMap<>();
  private final MemberKinds kinds =
      new MemberKinds(wallet -> Optional.ofNullable(probes.get(wallet)));
  private TeePublicKey key = newKey();

  @Test
  void memberThatNeverAnsweredCountsAsOneThatCanBeAsked() {
    assertThat(kinds.of(members()).askable()).containsExactly(PEER);
  }

  @Test
  void memberThatDoesNotNameTheExtensionCannotBeAsked() {
    says("{\"node\": {}}");

    assertThat(kinds.of(members()).legacy()).containsExactly(PEER);

    says(ASKABLE);
    assertThat(kinds.of(members()).askable()).containsExactly(PEER);
  }

  /** Else a majority of those that are left could say that there is no value. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "{\"node\": {}}",
        "{\"node\": {\"protocol\": \"lookup\"}}",
        "{\"node\": {\"protocol\": [\"look up\"]}}",
        "{\"node\": {\"protocol\": null}}"
      })
  void statusThatIsGarbledTakesNothingBack(String garbled) {
    says(ASKABLE);
    kinds.of(members());

    says(garbled);

    assertThat(kinds.of(members()).askable()).containsExactly(PEER);
  }

  @Test
  void memberWithAnotherKeyIsAnotherNode() {
    says(ASKABLE);
    kinds.of(members());

    key = newKey();
    says("{\"node\": {}}");

    assertThat(kinds.of(members()).legacy()).containsExactly(PEER);
  }

  /** It goes back to an older release with its keys; nobody may have told the versions apart. */
  @Test
  void memberThatWasRegisteredAnewIsAnotherNode() {
    says(ASKABLE);
    kinds.of(members());

    says("{\"node\": {}}");

    assertThat(kinds.of(Members.peers(RegisteredAnew.peer(member()))).legacy())
        .containsExactly(PEER);
  }

  private void says(String status) {
    probes.put(
        PEER,
        new Probe(
            OptionalInt.of(200),
            Duration.ZERO,
            Instant.EPOCH,
            Optional.of(PeerStatus.of(StrictJson.object(status))),
            Optional.empty()));
  }

  private PeerSet members() {
    return Members.peers(member());
  }

  private Peer member() {
    return Members.peer(PEER, key, "https://node.example");
  }

  private static TeePublicKey newKey() {
    return new P384(CryptoProviders.available()).generate().publicKey();
  }
}
