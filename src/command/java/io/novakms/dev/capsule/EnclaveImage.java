package io.novakms.dev.capsule;

import io.novakms.attestation.Attestation;
import io.novakms.crypto.MessageDigests;
import io.novakms.model.Hex;
import io.novakms.model.Measurement;
import io.novakms.model.Pcr;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * What an emulated enclave says that it runs.
 *
 * @param pcr0 the image as a whole
 * @param pcr1 its kernel and its first file system
 * @param pcr2 the application
 * @param pcr8 the certificate that it is signed with; zero where it is not signed
 */
public record EnclaveImage(Pcr pcr0, Pcr pcr1, Pcr pcr2, Pcr pcr8) {
  private static final int REGISTERS = 16;

  /** An image that differs from those of other names, and is not signed. */
  public static EnclaveImage named(String name) {
    Pcr unsigned = Pcr.of(new byte[Pcr.BYTES]);
    return new EnclaveImage(hash(name), hash("kernel"), hash(name + " application"), unsigned);
  }

  /** This image, signed with the certificate of {@code signer}. */
  public EnclaveImage signedBy(String signer) {
    return new EnclaveImage(pcr0, pcr1, pcr2, hash(signer));
  }

  /** What others see of it; fails for the zeros of debug mode. */
  public Measurement measurement() {
    return new Measurement(pcr0, pcr1, pcr2);
  }

  /** Returns keccak256 of PCR 0, 1 and 2 in hex, as {@code callers.attested} lists an image. */
  public String codeMeasurement() {
    return Hex.encodePrefixed(Attestation.codeMeasurement(measurement()));
  }

  /** All registers, as they stand in a document. */
  public Map<Long, byte[]> registers() {
    Map<Long, byte[]> registers = new LinkedHashMap<>();
    for (long i = 0; i < REGISTERS; i++) {
      registers.put(i, new byte[Pcr.BYTES]);
    }
    Map.of(0L, pcr0, 1L, pcr1, 2L, pcr2, 8L, pcr8)
        .forEach((index, pcr) -> registers.put(index, Hex.decode(pcr.hex())));
    return registers;
  }

  private static Pcr hash(String text) {
    return Pcr.of(MessageDigests.sha384(text.getBytes(StandardCharsets.UTF_8)));
  }
}
