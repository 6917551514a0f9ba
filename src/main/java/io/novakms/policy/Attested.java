package io.novakms.policy;

import static io.novakms.signing.StrictFields.refused;

import io.novakms.signing.StrictFields;
import java.util.List;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The images that may use a key, according to an AWS Nitro attestation document. An image must be
 * in one of the two sets. Their values are lower-case hex with {@code 0x}.
 *
 * @param measurements the allowed values of keccak256(PCR0 ‖ PCR1 ‖ PCR2)
 * @param signers the allowed values of PCR8, which identifies the image's signing certificate
 */
public record Attested(List<String> measurements, List<String> signers) {
  private static final String MEASUREMENTS = "measurements";
  private static final String SIGNERS = "signers";
  private static final int PCR_BYTES = 48;
  private static final Pattern ZERO = Pattern.compile("0x0*+");

  static Attested parse(String path, JsonNode json) {
    StrictFields fields = new StrictFields(path, json).only(List.of(MEASUREMENTS, SIGNERS));
    if (json.isEmpty()) {
      throw refused(path, "must have 'measurements', 'signers' or both");
    }
    return new Attested(
        PolicyValues.hexSet(fields, MEASUREMENTS, PolicyValues.WORD_BYTES),
        PolicyValues.hexSet(fields, SIGNERS, PCR_BYTES));
  }

  /** Returns whether {@code value} is all zeros, like the PCR8 of every unsigned image. */
  public static boolean provesNothing(String value) {
    return ZERO.matcher(value).matches();
  }

  ObjectNode json() {
    ObjectNode json = PolicyValues.putAll(PolicyValues.object(), MEASUREMENTS, measurements);
    return PolicyValues.putAll(json, SIGNERS, signers);
  }

  boolean admits(String measurement, String signer) {
    return measurements.contains(measurement) && !provesNothing(measurement)
        || signers.contains(signer) && !provesNothing(signer);
  }
}
