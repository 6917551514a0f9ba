package io.novakms.secret;

import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.MasterSecret;
import io.novakms.crypto.SecretSealing;
import io.novakms.model.Scheduler;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Ticker;
import io.novakms.peer.PeerTransport;
import io.novakms.tee.SealedSecrets;
import io.novakms.testing.Members;
import io.novakms.testing.TestHandovers;
import io.novakms.testing.TestParts;
import io.novakms.testing.TestSettings;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import tools.jackson.databind.node.ObjectNode;

/** Secrets for tests of other rooms, which can't verify one themselves. */
public final class TestSecrets {
  private TestSecrets() {}

  /** A secret of 32 times {@code fill}. */
  public static MasterSecret secret(int fill) {
    byte[] bytes = new byte[32];
    Arrays.fill(bytes, (byte) fill);
    return MasterSecret.of(bytes);
  }

  /** The same, as if the chain had shown its hash. */
  public static VerifiedSecret verified(int fill) {
    return verified(secret(fill));
  }

  /** The secret that {@code holder} holds, as if the chain had shown its hash. */
  public static VerifiedSecret verified(MasterSecretHolder holder) {
    return verified(holder.secret().orElseThrow());
  }

  /** {@code secret}, as if the chain had shown its hash. */
  public static VerifiedSecret verified(MasterSecret secret) {
    return new VerifiedSecret(secret, secret.hash());
  }

  /** Has {@code holder} hold {@code secret}, as one that it made. */
  public static void generated(MasterSecretHolder holder, MasterSecret secret) {
    holder.propose(() -> secret);
  }

  /** Returns the rules of a node without a data directory, with the default settings. */
  public static SecretContinuity continuity(
      MasterSecretHolder holder, Optional<SealedSecrets> sealed, boolean mayGenerate, Ticker time) {
    return new SecretContinuity(
        holder,
        new SecretHistory(holder, sealed, Optional.empty()),
        new SecretChoice(mayGenerate, TestSettings.FOLLOWS_CHAIN, time));
  }

  /** Has {@code holder} hold {@code secret}, as one that it fetched. */
  public static void synced(MasterSecretHolder holder, MasterSecret secret) {
    holder.synced(secret, Members.peer(Members.wallet(9), Members.KEY, "https://giver.example"));
  }

  /** Makes {@code secret} the current, verified secret of {@code holder}. */
  public static VerifiedSecret serve(MasterSecretHolder holder, MasterSecret secret) {
    synced(holder, secret);
    return holder.verify(secret.hash()).orElseThrow();
  }

  /** Asks peers over {@code transport} without any attestation, on the caller's thread. */
  public static SecretFetch fetch(PeerTransport transport, Ticker ticker, Duration budget) {
    Scheduler waiting = TestParts.scheduler(Runnable::run);
    return new SecretFetch(transport, sealing(), TestHandovers.off(), waiting, ticker, budget);
  }

  /** How a peer that holds {@code secret} answers {@code request}. */
  public static ObjectNode sealedAnswer(ObjectNode request, MasterSecret secret) {
    TeePublicKey receiver = TeePublicKey.parse(request.path("ecdh_pubkey").stringValue(null));
    return request.objectNode().set("sealed", sealing().seal(receiver, secret).toJson());
  }

  private static SecretSealing sealing() {
    return new SecretSealing(CryptoProviders.available());
  }
}
