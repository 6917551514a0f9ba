package io.novakms.attestation;

import io.novakms.crypto.StrictJson;
import io.novakms.model.KmsException;
import io.novakms.model.Measurement;
import io.novakms.model.Parsing;
import io.novakms.model.Pcr;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Wallet;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The map inside an attestation document, as AWS's Nitro Secure Module writes it. Fields that may
 * be missing may be null as well.
 */
record NitroPayload(Map<?, ?> fields) {
  private static final long SIGNER = 8;

  static NitroPayload parse(byte[] cbor) throws AttestationException {
    if (CborReader.read(cbor, 0) instanceof Map<?, ?> fields) {
      return new NitroPayload(fields);
    }
    throw wrong("its payload");
  }

  /** When the document was made. */
  Instant at() throws AttestationException {
    if (fields.get("timestamp") instanceof Long millis && millis >= 0) {
      return Instant.ofEpochMilli(millis);
    }
    throw wrong("timestamp");
  }

  /** The certificate of the key that signed the document, in DER. */
  byte[] certificate() throws AttestationException {
    return bytes("certificate").orElseThrow(() -> wrong("certificate"));
  }

  /** The certificates above it in DER, the root first. */
  List<byte[]> authorities() throws AttestationException {
    if (fields.get("cabundle") instanceof List<?> bundle
        && !bundle.isEmpty()
        && bundle.stream().allMatch(byte[].class::isInstance)) {
      return bundle.stream().map(byte[].class::cast).toList();
    }
    throw wrong("cabundle");
  }

  /** What the document says, once it is known to be genuine. */
  Attestation attestation() throws AttestationException {
    return new Attestation(measurement(), signer(), at(), bytes("nonce"), publicKey(), wallet());
  }

  private Measurement measurement() throws AttestationException {
    Pcr image = pcr(0);
    Pcr kernel = pcr(1);
    Pcr application = pcr(2);
    if (image.isZero() || kernel.isZero() || application.isZero()) {
      throw new AttestationException(
          "the enclave runs in debug mode, in which its memory can be read: PCR 0, 1 or 2 is zero");
    }
    return new Measurement(image, kernel, application);
  }

  private Optional<Pcr> signer() throws AttestationException {
    if (!registers().containsKey(SIGNER)) {
      return Optional.empty();
    }
    return Optional.of(pcr(SIGNER)).filter(signer -> !signer.isZero());
  }

  private Map<?, ?> registers() throws AttestationException {
    if ("SHA384".equals(fields.get("digest")) && fields.get("pcrs") instanceof Map<?, ?> pcrs) {
      return pcrs;
    }
    throw wrong("pcrs");
  }

  private Pcr pcr(long index) throws AttestationException {
    if (registers().get(index) instanceof byte[] value && value.length == Pcr.BYTES) {
      return Pcr.of(value);
    }
    throw wrong("PCR " + index + " in pcrs");
  }

  private Optional<TeePublicKey> publicKey() throws AttestationException {
    return bytes("public_key").flatMap(key -> Parsing.attempt(() -> TeePublicKey.of(key)));
  }

  private Optional<Wallet> wallet() throws AttestationException {
    try {
      InputStream userData = new ByteArrayInputStream(bytes("user_data").orElse(new byte[0]));
      return Optional.of(
          Wallet.parse(StrictJson.object(userData).path("eth_addr").stringValue(null)));
    } catch (KmsException | IllegalArgumentException | IOException e) {
      // Other software than the Capsule API writes there what it likes, or nothing.
      return Optional.empty();
    }
  }

  private Optional<byte[]> bytes(String field) throws AttestationException {
    return switch (fields.get(field)) {
      case null -> Optional.empty();
      case byte[] bytes -> Optional.of(bytes);
      default -> throw wrong(field);
    };
  }

  private static AttestationException wrong(String field) {
    return new AttestationException(
        "the attestation document lacks " + field + ", or has it in another form");
  }
}
