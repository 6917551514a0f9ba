package io.novakms.policy;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.novakms.crypto.CanonicalJson;
import io.novakms.crypto.StrictJson;
import io.novakms.model.KmsException;
import java.nio.charset.StandardCharsets;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.provider.MethodSource;

/** Any bytes are either refused as a bad request or have a stable normal form. */
class PolicyFuzzTest {
  private static final byte[] SYNTAX = "0189afxX\"(),[] -.:{}\\".getBytes(StandardCharsets.UTF_8);

  static Stream<byte[]> seeds() {
    return Stream.concat(
            PolicyVectors.cases(PolicyVectors.CASES, "valid"),
            PolicyVectors.cases(PolicyVectors.AGENTS, "policies"))
        .map(valid -> valid.getPayload().get("policy").toString().getBytes(StandardCharsets.UTF_8));
  }

  @MethodSource("seeds")
  @FuzzTest
  void isRefusedOrHasAStableNormalForm(byte[] bytes) {
    isAccepted(bytes);
  }

  /** Runs in every build, whereas the coverage-guided fuzzer runs only in its own profile. */
  @Test
  void survivesRandomEditsOfValidPolicies() {
    Random random = new Random(49);

    long accepted =
        seeds()
            .flatMap(seed -> Stream.generate(() -> edited(seed, random)).limit(400))
            .filter(PolicyFuzzTest::isAccepted)
            .count();

    assertThat(accepted).as("edits that reach the normal form").isGreaterThan(200);
  }

  private static byte[] edited(byte[] seed, Random random) {
    byte[] bytes = seed.clone();
    for (int edits = 1 + random.nextInt(2); edits > 0; edits--) {
      bytes[random.nextInt(bytes.length)] = SYNTAX[random.nextInt(SYNTAX.length)];
    }
    return bytes;
  }

  private static boolean isAccepted(byte[] bytes) {
    Policy policy;
    try {
      policy = Policy.parse(StrictJson.value(new String(bytes, StandardCharsets.UTF_8)));
    } catch (KmsException e) {
      assertThat(e.kind()).isEqualTo(KmsException.Kind.BAD_REQUEST);
      return false;
    }
    byte[] normalForm = CanonicalJson.encode(policy.json());
    Policy again = Policy.parse(StrictJson.value(new String(normalForm, StandardCharsets.UTF_8)));
    assertThat(normalForm).hasSizeLessThanOrEqualTo(Policy.MAX_BYTES);
    assertThat(again.hash()).isEqualTo(policy.hash());
    return true;
  }
}
