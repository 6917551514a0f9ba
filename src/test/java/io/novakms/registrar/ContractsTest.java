package io.novakms.registrar;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.contracts.Solidity;
import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The WAR is built without npm, so it has the contracts compiled. */
class ContractsTest {
  @ParameterizedTest
  @EnumSource
  void codeIsWhatTheBuildCompiles(Contracts contract) throws IOException {
    assertThat(contract.code())
        .as("copy the bytecode of %s.json to src/main/resources", contract.contract())
        .isEqualTo(Solidity.compiled(contract.contract()).path("bytecode").asString());
  }
}
