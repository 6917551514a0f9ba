package io.novakms.registry;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.model.Wallet;
import io.novakms.registry.rpc.ChainException;
import io.novakms.registry.rpc.RpcDouble;
import io.novakms.testing.ManualTicker;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;

/** The set-up of tests that read a {@link ScriptedRegistry} through one provider, over HTTP. */
public abstract class OnScriptedRegistry {
  protected final ScriptedRegistry registry = new ScriptedRegistry();
  @AutoClose protected final RpcDouble node = RpcDouble.answering(registry);
  protected final ManualTicker ticker = new ManualTicker();
  @AutoClose protected Web3Chain chain = ChainSettings.at(node.url()).open(ticker);

  /** Goes on with a connection that has read nothing yet, and has other settings. */
  protected void reconnect(Consumer<ChainSettings> change) {
    ChainSettings settings = ChainSettings.at(node.url());
    change.accept(settings);
    chain.close();
    chain = settings.open(ticker);
  }

  /** That a reading fails, says all {@code words}, and repeats none "of the other side". */
  protected void assertReadFails(String... words) {
    assertThatThrownBy(chain::read)
        .isInstanceOf(ChainException.class)
        .hasMessageContainingAll(words)
        .hasMessageNotContaining("other side");
  }

  static List<Wallet> wallets(ChainSnapshot snapshot) {
    return snapshot.members().stream().map(member -> member.instance().wallet()).toList();
  }
}
