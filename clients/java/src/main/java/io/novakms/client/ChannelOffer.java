package io.novakms.client;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.security.SecureRandom;
import java.time.Duration;
import java.util.Base64;
import org.bouncycastle.crypto.digests.SHA256Digest;
import org.bouncycastle.crypto.generators.HKDFBytesGenerator;
import org.bouncycastle.crypto.params.HKDFParameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The caller's secrets for opening one channel (protocol, section 22). */
final class ChannelOffer {
  static final String ROUTE = "/kms/channel";

  private static final int KEY_BYTES = 32;
  private static final long MAX_SECONDS = 3600;
  private static final long MARGIN_SECONDS = 60;
  private static final byte[] INFO = "NovaKMS:Channel:1".getBytes(US_ASCII);

  private final MlKem kem;
  private final byte[] secret = new byte[KEY_BYTES];

  ChannelOffer(SecureRandom random) {
    kem = MlKem.generate(random);
    random.nextBytes(secret);
  }

  /** Returns the plaintext of the request, without {@code bound}. */
  ObjectNode json() {
    return Json.object()
        .put("kem_public_key", Base64.getEncoder().encodeToString(kem.publicKey()))
        .put("secret", Base64.getEncoder().encodeToString(secret));
  }

  /**
   * Returns the channel that the node's verified response opens.
   *
   * @param parties the result of {@link #party} for the caller, and then for the node
   * @param digest of the request's body, in hex
   * @throws IllegalArgumentException if the response is malformed
   */
  Channel accepted(JsonNode response, byte[] parties, String digest) {
    byte[] ciphertext = Base64.getDecoder().decode(Json.text(response, "kem_ciphertext"));
    String ticket = Json.text(response, "ticket");
    long seconds = Math.min(Json.asLong(response.path("expires_in_seconds"), 0), MAX_SECONDS);
    if (!ticket.matches("[A-Za-z0-9_-]{1,512}") || seconds <= 0) {
      throw new IllegalArgumentException("the ticket or its lifetime is invalid");
    }
    byte[] key =
        key(
            TeeKeys.concat(kem.decapsulate(ciphertext), secret),
            TeeKeys.concat(parties, Hex.decode(digest), kem.publicKey(), ciphertext));
    return new Channel(
        new ChannelCipher(key),
        ticket,
        Json.text(response, "channels"),
        Deadline.in(Duration.ofSeconds(Math.max(seconds - MARGIN_SECONDS, seconds / 2))));
  }

  /** Returns the bytes by which the key depends on one side's identity. */
  static byte[] party(String wallet, String teePubkey) {
    return TeeKeys.concat(Hex.decode(wallet), TeeKeys.point(Hex.decode(teePubkey)));
  }

  /** Derives a channel's key from both secrets and the whole exchange. */
  static byte[] key(byte[] secrets, byte[] exchange) {
    SHA256Digest hash = new SHA256Digest();
    byte[] salt = new byte[hash.getDigestSize()];
    hash.update(exchange, 0, exchange.length);
    hash.doFinal(salt, 0);
    HKDFBytesGenerator generator = new HKDFBytesGenerator(hash);
    generator.init(new HKDFParameters(secrets, salt, INFO));
    byte[] key = new byte[KEY_BYTES];
    generator.generateBytes(key, 0, KEY_BYTES);
    return key;
  }
}
