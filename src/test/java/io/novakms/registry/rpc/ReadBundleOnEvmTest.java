package io.novakms.registry.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.devnet.Anvil;
import io.novakms.devnet.AnvilExtension;
import io.novakms.devnet.RpcClient;
import io.novakms.model.Wallet;
import io.novakms.registry.rpc.RpcResponse.Failure;
import io.novakms.registry.rpc.RpcResponse.Result;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.web3j.crypto.Hash;
import tools.jackson.databind.node.StringNode;

/** The bundle's contract tells a refused read from one whose result is unknown. */
@ExtendWith(AnvilExtension.class)
class ReadBundleOnEvmTest {
  /** The bytecode that puts 0xabcd into memory, and its location on the stack. */
  private static final String DATA = "61abcd5f526002601e";

  private static final String RETURN = DATA + "f3";
  private static final String REVERT = DATA + "fd";
  private static final String USE_ALL_GAS = "fe";
  private static final String WRITE_STORAGE = "60015f55";
  private static final Result RETURNED = new Result(StringNode.valueOf("0xabcd"));
  private static final Failure REVERTED = new Failure(3, "execution reverted", "0xabcd");

  private RpcClient rpc;

  @BeforeEach
  void connect(Anvil anvil) {
    rpc = new RpcClient(anvil.url());
  }

  @Test
  void readsThatRunOutOfGasAreUnknownAndLeaveEnoughForTheOthers() {
    assertThat(read(USE_ALL_GAS, USE_ALL_GAS, USE_ALL_GAS, REVERT, RETURN))
        .containsExactly(Failure.MISSING, Failure.MISSING, Failure.MISSING, REVERTED, RETURNED);
  }

  @Test
  void revertOfAProxyWhoseTargetRanOutOfGasIsUnknown() {
    String callTarget = "5f5f5f5f73" + deploy(USE_ALL_GAS).address().substring(2) + "5afa";

    assertThat(read(callTarget + REVERT, callTarget + RETURN))
        .containsExactly(Failure.MISSING, RETURNED);
  }

  @Test
  void readCannotChangeWhatLaterReadsSee() {
    assertThat(read(WRITE_STORAGE + RETURN)).containsExactly(Failure.MISSING);
  }

  private List<RpcResponse> read(String... contracts) {
    List<ContractRead> reads =
        Stream.of(contracts).map(code -> new ContractRead(deploy(code), "0x")).toList();
    RpcCall call = ReadBundle.at("latest", reads);
    Result result = new Result(rpc.call(call.method(), call.params().toArray()));
    return ReadBundle.answers(result, reads.size()).orElseThrow();
  }

  private Wallet deploy(String code) {
    Wallet address = Wallet.parse(Hash.sha3(code).substring(0, 42));
    rpc.call("anvil_setCode", address.address(), "0x" + code);
    return address;
  }
}
