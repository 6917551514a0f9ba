package io.novakms.registry.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.contracts.Solidity;
import io.novakms.registry.ScriptedProvider;
import io.novakms.registry.Structs;
import io.novakms.registry.rpc.RpcResponse.Failure;
import io.novakms.registry.rpc.RpcResponse.Result;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.ObjectNode;

/** How a bundle is written and read. {@link ReadBundleOnEvmTest} runs its contract. */
class ReadBundleTest {
  private static final List<ContractRead> READS =
      List.of(
          new ContractRead(Structs.wallet(1), "0x01020304"),
          new ContractRead(Structs.wallet(2), "0x05060708" + "00".repeat(32)),
          new ContractRead(Structs.wallet(3), "0x"));

  @Test
  void codeIsWhatTheBuildCompiles() throws IOException {
    assertThat(ReadBundle.CODE)
        .as("copy the bytecode of ReadBundle.json to ReadBundle.CODE")
        .isEqualTo(Solidity.compiled("ReadBundle").path("bytecode").asString());
  }

  @Test
  void eachReadHasItsOwnAnswer() {
    assertThat(ReadBundle.answers(answered(), 3))
        .hasValueSatisfying(
            answers -> {
              assertThat(((Result) answers.get(0)).value().asString()).isEqualTo("0xabcd");
              assertThat(answers.get(1)).isEqualTo(new Failure(3, "execution reverted", "0x99"));
              assertThat(answers.get(2)).isEqualTo(Failure.MISSING);
            });
  }

  private static Result answered() {
    String data = ReadBundle.at("latest", READS).params().get(0).toString();
    ObjectNode answer =
        Bundles.answer(
            data.substring(data.indexOf('=') + 1, data.indexOf('}')),
            call ->
                switch (call) {
                  case "0x01020304" -> ScriptedProvider.result("0xabcd");
                  case "0x" -> ScriptedProvider.error(-32000, "busy", "");
                  default -> ScriptedProvider.error(3, "execution reverted", "0x99");
                });
    return new Result(answer.path("result"));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 4})
  void answerToOtherReadsIsNone(int count) {
    assertThat(ReadBundle.answers(answered(), count)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "0x", "0x00", "0x01", "0x0101", "0x010100000001", "0x0101ffffffff", "text"})
  void whatIsNoAnswerIsNone(String text) {
    assertThat(
            ReadBundle.answers(
                new Result(ScriptedProvider.JSON.getNodeFactory().stringNode(text)), 1))
        .isEmpty();
  }
}
