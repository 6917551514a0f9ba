package io.novakms.config;

import static io.novakms.config.TestConfigs.assertFault;
import static io.novakms.config.TestConfigs.load;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.model.Measurement;
import io.novakms.model.Pcr;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;

/** Images and their signer, in the forms in which those who build them have them. */
class ImageMeasurementsTest {
  private static final String A = "0a".repeat(48);
  private static final String B = "0b".repeat(48);
  private static final String C = "0c".repeat(48);
  private static final String ZERO = "00".repeat(48);

  private static final String CERTIFICATE =
      """
      -----BEGIN CERTIFICATE-----
      MIIBtzCCAT6gAwIBAgIUZp6ph2SbKrzFOxJZs2mEW80PisswCgYIKoZIzj0EAwIw
      EjEQMA4GA1UEAwwHcmVsZWFzZTAgFw0yNjEyMjQxNTUxNDJaGA8yMTI2MTEzMDE1
      NTE0MlowEjEQMA4GA1UEAwwHcmVsZWFzZTB2MBAGByqGSM49AgEGBSuBBAAiA2IA
      BEXau1QKYbSRY7h6sgLA1c9Xt+GpdTZiZk8XxBAbX1PQoz+IdBQtrfqVTKIPiH3H
      P/8q2ZqEDuFWM8AlJfX64LdFJ0EqfuwNMJ9STEd0TojHREXF/NjrEYPMAOZfCHK8
      e6NTMFEwHQYDVR0OBBYEFH9nuULThJS3lnysLqQtPt/XyuR/MB8GA1UdIwQYMBaA
      FH9nuULThJS3lnysLqQtPt/XyuR/MA8GA1UdEwEB/wQFMAMBAf8wCgYIKoZIzj0E
      AwIDZwAwZAIwOZ/GZ53to1tgwfgGeHiKkfHfVuLFftWp+STwQQUZcsyGJe+DmJNX
      GGBHOcUiorF3AjA0Mk++ARkoZvVo3yLXQdyktOi4nGPFFEWRLQU0rbKmcEtFBKlR
      z4Z+yWIiBDQsQHc=
      -----END CERTIFICATE-----
      """;

  /** Made by hashlib: SHA-384 of 48 zeros and the SHA-384 of the certificate in DER. */
  private static final String PCR_8 =
      "6115dd4cf8d33d1c6e6dc3b3c22db7075f293c97e1738261aa947d8da27c7dad21a77c74d6da6c6cb8d6409e11e004dc";

  private static final String NITRO_CLI =
      """
      {
        "Measurements": {
          "HashAlgorithm": "Sha384 { ... }",
          "PCR0": "%s",
          "PCR1": "%s",
          "PCR2": "%s",
          "PCR8": "%s"
        }
      }
      """;

  @Test
  void imagesAreTakenAsListAndAsNitroCliPrintsThem() {
    Measurement abc = image(A, B, C);
    Measurement cba = image(C, B, A);

    assertThat(images(A + ":" + B + ":" + C)).containsExactly(abc);
    assertThat(images(A + ":" + B + ":" + C + ", " + C + ":" + B + ":" + A + ","))
        .containsExactly(abc, cba);
    assertThat(images(NITRO_CLI.formatted(A, B, C, C))).containsExactly(abc);
    assertThat(images(NITRO_CLI.formatted(A, B, C, C) + NITRO_CLI.formatted(C, B, A, A)))
        .containsExactly(abc, cba);
  }

  @Test
  void imageThatIsNotNamedAsAWholeIsRefused() {
    assertFault("KMS_PEER_MEASUREMENTS", A, "PCR 0, 1 and 2");
    assertFault("KMS_PEER_MEASUREMENTS", A + ":" + B, "PCR 0, 1 and 2");
    assertFault("KMS_PEER_MEASUREMENTS", "{\"PCR0\": \"" + A + "\"}", "PCR0, PCR1 and PCR2");
    assertFault("KMS_PEER_MEASUREMENTS", "{}", "no PCR0, PCR1 and PCR2");
    assertFault("KMS_PEER_MEASUREMENTS", A + ":" + B + ":" + ZERO, "debug mode");
    assertFault("KMS_PEER_MEASUREMENTS", NITRO_CLI.formatted(ZERO, ZERO, ZERO, A), "debug mode");
    assertFault(
        "KMS_PEER_MEASUREMENTS",
        String.join(",", A + ":" + B + ":" + C, A + ":" + B + ":" + C),
        "twice");
  }

  @Test
  void signerIsTakenAsCertificateAsPcrAndAsNitroCliPrintsIt() {
    assertThat(signer(CERTIFICATE)).isEqualTo(PCR_8);
    assertThat(signer(CERTIFICATE.strip().replace("\n", "\\n"))).isEqualTo(PCR_8);
    assertThat(signer(CERTIFICATE.strip().replace("\n", " "))).isEqualTo(PCR_8);
    assertThat(signer("0x" + PCR_8.toUpperCase(Locale.ROOT))).isEqualTo(PCR_8);
    assertThat(signer(NITRO_CLI.formatted(A, B, C, PCR_8))).isEqualTo(PCR_8);
  }

  @Test
  void whatIsNoSignerIsRefused() {
    assertFault("KMS_PEER_SIGNER", A + "00", "PCR 8 as 96 hex digits");
    assertFault("KMS_PEER_SIGNER", ZERO, "not signed");
    assertFault(
        "KMS_PEER_SIGNER",
        NITRO_CLI.formatted(A, B, C, A).replace("PCR8", "PCR4"),
        "is the image signed?");
    assertFault("KMS_PEER_SIGNER", CERTIFICATE.replace("MIIB", "MIIC"), "can't be read");
    assertFault("KMS_PEER_SIGNER", CERTIFICATE.replace("-----END", ""), "is incomplete");
  }

  private static Measurement image(String pcr0, String pcr1, String pcr2) {
    return new Measurement(new Pcr(pcr0), new Pcr(pcr1), new Pcr(pcr2));
  }

  private static List<Measurement> images(String text) {
    return load("KMS_PEER_MEASUREMENTS", text).secret().attestation().images();
  }

  private static String signer(String text) {
    return load("KMS_PEER_SIGNER", text).secret().attestation().signer().orElseThrow().hex();
  }
}
