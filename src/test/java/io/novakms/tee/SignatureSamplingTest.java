package io.novakms.tee;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SignatureSamplingTest {
  private final SignatureSampling sampling = new SignatureSampling();

  @Test
  void oneOf64IsVerifiedHoweverManyAreUnderWay() {
    sampling.passed(sampling.next());

    assertThat(dueOf(640)).isEqualTo(10);
  }

  @Test
  void eachIsVerifiedUntilOneFromAfterTheLatestFailureWasRight() {
    SignatureSampling.Sample before = sampling.next();
    sampling.failed();
    sampling.passed(before);

    assertThat(dueOf(100)).isEqualTo(100);
  }

  private long dueOf(int signatures) {
    return Stream.generate(sampling::next)
        .limit(signatures)
        .filter(SignatureSampling.Sample::isDue)
        .count();
  }
}
