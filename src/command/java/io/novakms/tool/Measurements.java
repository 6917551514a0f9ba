package io.novakms.tool;

import io.novakms.attestation.Attestation;
import io.novakms.config.ImageMeasurements;
import io.novakms.model.Hex;
import io.novakms.model.Measurement;
import java.io.File;
import java.util.List;
import java.util.Locale;

/** Reads the value of {@code --measurement}. */
public final class Measurements {
  private static final int HASH_BYTES = 32;
  private static final int MAX_FILE_BYTES = 1 << 20;

  private Measurements() {}

  /**
   * Parses PCR 0, 1 and 2: in hex one after the other, as the output of {@code capsule-cli build}
   * or {@code nitro-cli}, or as the name of a file that contains either.
   *
   * @throws IllegalArgumentException if {@code typed} does not describe exactly one image
   */
  public static Measurement image(String typed) {
    File file = new File(typed);
    String text =
        file.isFile() ? ToolFiles.readText(file.toPath(), MAX_FILE_BYTES, "a measurement") : typed;
    if (!text.toUpperCase(Locale.ROOT).contains("PCR0")) {
      return Measurement.parse(text.replace(',', ':'));
    }
    List<Measurement> images = ImageMeasurements.images("{" + text + "}");
    if (images.size() > 1) {
      throw new IllegalArgumentException("it describes " + images.size() + " images, not one");
    }
    return images.get(0);
  }

  /**
   * Returns the registry's {@code codeMeasurement}: {@code typed} itself if it is 32 bytes in hex,
   * else the keccak256 of PCR 0, 1 and 2 of its {@linkplain #image image}.
   */
  public static byte[] codeMeasurement(String typed) {
    if (typed.strip().matches("(0[xX])?\\p{XDigit}{64}")) {
      return Hex.decode(typed.strip(), HASH_BYTES);
    }
    return Attestation.codeMeasurement(image(typed));
  }
}
