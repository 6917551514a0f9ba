package io.novakms.policy;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.params.provider.MethodSource;

/** Any call data is either refused or read as an independent library reads it. */
class CallValueFuzzTest {
  private static final List<ReferenceAbi> PARAMETERS =
      Stream.of(
              "(uint256,bytes[])",
              "((address,uint256,bytes)[])",
              "(uint256,uint256,address[],address,uint256)",
              "(string[2],(bool,int16)[2][],bytes3)",
              "(uint8[][][],(bytes,(string,bool))[1])")
          .map(ReferenceAbi::new)
          .toList();

  static Stream<byte[]> seeds() {
    Random random = new Random(58);
    return PARAMETERS.stream()
        .flatMap(abi -> Stream.generate(() -> abi.randomEncoding(random)).limit(6));
  }

  @MethodSource("seeds")
  @FuzzTest
  void agreesWithAnIndependentLibrary(byte[] encoding) {
    PARAMETERS.forEach(abi -> abi.assertAgreesOn(encoding));
  }
}
