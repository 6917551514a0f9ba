package io.novakms.config;

import static io.novakms.config.InvalidValueException.require;

import io.novakms.model.Measurement;
import io.novakms.model.Pcr;
import java.io.ByteArrayInputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads what images of enclaves are known by, in the forms in which those who build them have it:
 * what {@code nitro-cli} prints, hex digits, and the certificate that images are signed with.
 */
public final class ImageMeasurements {
  private static final Pattern NAMED =
      Pattern.compile("(?i)\"?PCR([0-9]{1,2})\"?\\s*[:=]\\s*\"?((?:0x)?[0-9a-f]{96})\\b");
  private static final List<Integer> OF_AN_IMAGE = List.of(0, 1, 2);
  private static final int OF_THE_SIGNER = 8;

  private ImageMeasurements() {}

  /**
   * The images in {@code text}: measurements, separated by commas, or JSON that names registers.
   */
  public static List<Measurement> images(String text) {
    List<Measurement> images =
        text.contains("{")
            ? named(text).stream().map(ImageMeasurements::image).toList()
            : TypedText.entries(text, ImageMeasurements::image);
    require(!images.isEmpty(), "it names no PCR0, PCR1 and PCR2");
    require(images.stream().distinct().count() == images.size(), "an image is listed twice");
    return images;
  }

  private static Measurement image(Map<Integer, Pcr> registers) {
    require(registers.keySet().containsAll(OF_AN_IMAGE), "each image needs PCR0, PCR1 and PCR2");
    return image(registers.get(0) + ":" + registers.get(1) + ":" + registers.get(2));
  }

  private static Measurement image(String text) {
    try {
      return Measurement.parse(text);
    } catch (IllegalArgumentException e) {
      // What a register holds is public.
      throw new InvalidValueException(e.getMessage());
    }
  }

  /** The registers that {@code text} names; those of another image begin where a name recurs. */
  private static List<Map<Integer, Pcr>> named(String text) {
    List<Map<Integer, Pcr>> images = new ArrayList<>();
    Matcher next = NAMED.matcher(text);
    while (next.find()) {
      int index = Integer.parseInt(next.group(1));
      if (images.isEmpty() || images.getLast().containsKey(index)) {
        images.add(new TreeMap<>());
      }
      images.getLast().put(index, new Pcr(next.group(2)));
    }
    return images;
  }

  /** PCR 8 of the images that are signed with what {@code text} says. */
  static Pcr signer(String text) {
    // Where a variable holds one line only, the lines of a certificate are often joined by \n.
    Optional<Pem> certificate = certificate(text.replace("\\n", "\n"));
    Pcr signer;
    if (certificate.isPresent()) {
      signer = ofCertificate(certificate.get().der());
    } else if (text.contains("{")) {
      signer =
          named(text).stream()
              .filter(registers -> registers.containsKey(OF_THE_SIGNER))
              .findFirst()
              .map(registers -> registers.get(OF_THE_SIGNER))
              .orElseThrow(
                  () -> new InvalidValueException("it names no PCR8: is the image signed?"));
    } else {
      signer = new Pcr(text);
    }
    require(!signer.isZero(), "PCR 8 is zero in every image that is not signed");
    return signer;
  }

  private static Optional<Pem> certificate(String text) {
    try {
      return Pem.blocks(text.getBytes(StandardCharsets.UTF_8)).stream()
          .filter(block -> block.label().equals("CERTIFICATE"))
          .findFirst();
    } catch (IllegalArgumentException e) {
      throw new InvalidValueException("the certificate is incomplete");
    }
  }

  /**
   * As an enclave measures it: the register, zero before, is extended by the certificate's hash.
   */
  private static Pcr ofCertificate(byte[] der) {
    try {
      byte[] certificate =
          CertificateFactory.getInstance("X.509", "SUN")
              .generateCertificate(new ByteArrayInputStream(der))
              .getEncoded();
      return Pcr.measuring(ByteBuffer.wrap(certificate));
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      throw new InvalidValueException("the certificate can't be read");
    }
  }
}
