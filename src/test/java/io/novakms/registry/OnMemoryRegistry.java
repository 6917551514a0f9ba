package io.novakms.registry;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.model.Wallet;
import io.novakms.registry.rpc.ChainException;
import io.novakms.testing.ManualTicker;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;

/** The set-up of tests that read a {@link MemoryRegistry} through one provider, over HTTP. */
public abstract class OnMemoryRegistry {
  protected final MemoryRegistry registry = new MemoryRegistry();
  @AutoClose protected final ScriptedProvider node = ScriptedProvider.answering(registry);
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
