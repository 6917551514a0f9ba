package io.novakms.http.warmup;

import io.novakms.auth.CallerKind;
import io.novakms.auth.ProofOfPossession;
import io.novakms.crypto.CryptoProviders;
import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Wallet;
import io.novakms.registry.AppCaller;
import io.novakms.tee.Envelope;
import io.novakms.tee.Envelopes;
import io.novakms.tee.KeystoreTee;
import io.novakms.tee.ReplayGuard;
import io.novakms.tee.TeeKeys;
import jakarta.servlet.http.HttpServletRequest;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Clock;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/**
 * The caller as which a node sends itself requests before it opens: an instance of an app that
 * nobody has, whose number is drawn by lot, with keys that go with it. So what it is answered is
 * never any app's. Its requests are taken while the gate is closed to apps, and only those: they
 * carry a word that does not leave this process but to its own listener.
 */
public final class OwnCaller {
  /** The header with that word. */
  static final String HEADER = "X-KMS-Own-Request";

  private static final int RANDOM_BYTES = 32;
  private static final int REMEMBERED_ENVELOPES = 1 << 12;

  private final byte[] word;
  private final KeystoreTee tee;
  private final Envelopes envelopes;
  private final AppCaller caller;

  OwnCaller(CryptoProviders crypto) {
    this.tee = new KeystoreTee(TeeKeys.generate(crypto), crypto);
    this.envelopes = new Envelopes(tee, new ReplayGuard(crypto, REMEMBERED_ENVELOPES));
    this.word = number().toString().getBytes(StandardCharsets.ISO_8859_1);
    this.caller =
        new AppCaller(new AppId(number()), BigInteger.ZERO, tee.publicKey(), tee.wallet());
  }

  /** Never 0, which is the cluster's own. */
  private BigInteger number() {
    return new BigInteger(1, tee.random(RANDOM_BYTES)).setBit(0);
  }

  /** This one, as a registry that knows no other would give it. */
  AppCaller find(Wallet wallet) {
    if (!wallet.equals(caller.wallet())) {
      throw KmsException.unauthorized("this node did not send it");
    }
    return caller;
  }

  /** Whether this one sent {@code request}. */
  boolean sent(HttpServletRequest request) {
    String reported = request.getHeader(HEADER);
    return reported != null
        && MessageDigest.isEqual(reported.getBytes(StandardCharsets.ISO_8859_1), word);
  }

  /** The value of {@link #HEADER}. */
  String word() {
    return new String(word, StandardCharsets.ISO_8859_1);
  }

  /** The headers that prove one request to the node with the wallet {@code node}. */
  Map<String, String> proof(String nonce, Wallet node, Clock clock) {
    String timestamp = Long.toString(clock.instant().getEpochSecond());
    String message = ProofOfPossession.message(CallerKind.APP, nonce, node, timestamp);
    return Map.of(
        CallerKind.APP.signatureHeader(),
        tee.sign(message),
        CallerKind.APP.nonceHeader(),
        nonce,
        CallerKind.APP.timestampHeader(),
        timestamp,
        CallerKind.APP.walletHeader(),
        caller.wallet().address());
  }

  /** {@code body}, sealed for the node with the key {@code node}. */
  JsonNode seal(TeePublicKey node, JsonNode body) {
    return envelopes.seal(node, body, Envelope.FIELD);
  }
}
