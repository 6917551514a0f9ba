package io.novakms.attestation;

import io.novakms.dev.capsule.AttestationAuthority;
import io.novakms.dev.capsule.EnclaveImage;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Attestation documents of every kind, good and bad. */
final class Documents {
  static final Instant AT = Instant.parse("2026-03-04T05:06:07.008Z");
  static final EnclaveImage IMAGE = EnclaveImage.named("image");

  /** Its certificates are valid for an hour around {@link #AT}. */
  static final AttestationAuthority AUTHORITY =
      AttestationAuthority.create(AT.minusSeconds(1800), AT.plusSeconds(1800));

  private Documents() {}

  /** What every document has. */
  static Map<String, Object> fields() {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("module_id", "i-0123-enc0123");
    fields.put("digest", "SHA384");
    fields.put("timestamp", AT.toEpochMilli());
    fields.put("pcrs", IMAGE.registers());
    fields.put("public_key", null);
    fields.put("user_data", null);
    fields.put("nonce", null);
    return fields;
  }

  /** The usual fields, but for one. */
  static Map<String, Object> with(String name, Object value) {
    Map<String, Object> fields = fields();
    fields.put(name, value);
    return fields;
  }

  /** Returns the certificates above the signer's in DER, the root first. */
  static List<byte[]> authorities(AttestationAuthority authority) {
    return ((List<?>) signedField(authority, "cabundle")).stream().map(byte[].class::cast).toList();
  }

  /** Returns the signer's certificate in DER. */
  static byte[] certificate(AttestationAuthority authority) {
    return (byte[]) signedField(authority, "certificate");
  }

  private static Object signedField(AttestationAuthority authority, String name) {
    try {
      List<?> parts = (List<?>) CborReader.read(authority.document(Map.of()), 0);
      return ((Map<?, ?>) CborReader.read((byte[]) parts.get(2), 0)).get(name);
    } catch (AttestationException e) {
      throw new AssertionError(e);
    }
  }
}
