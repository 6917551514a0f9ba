package io.novakms.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.novakms.cli.TestShell.Result;
import io.novakms.crypto.StrictJson;
import io.novakms.devnet.DevChain;
import io.novakms.model.Wallet;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

/** {@code registry transfer} and {@code accept}, on a real EVM without nodes. */
@Tag("ci")
class HandoverCommandsTest extends WithAppOnAnvil {
  private static final String NEXT = "0x70997970c51812dc3a010c7d01b50e0d17dc79c8";

  /** The public test key of anvil's second account. */
  private static final String NEXT_KEY =
      "59c6995e998f97a5a0044966f0945389dc9e86dae88c7a8412f4603b6b78690d";

  @Test
  void nothingIsSentWithoutConfirmationOrWithAWrongKeyOrAddress() throws IOException {
    long before = transactions();

    assertThat(shell.typing("no").run("registry", "transfer", NEXT).err())
        .contains("not confirmed");
    assertThat(change("transfer").err()).contains("ADDRESS is needed");
    assertThat(change("transfer", Wallet.NOBODY).err()).contains("--cancel");
    assertThat(change("transfer", NEXT, "--cancel").err()).contains("neither ADDRESS");
    assertThat(change("transfer", NEXT, "--app=9").err()).contains("no app");
    assertThat(change("transfer", OTHER, nextKey()).err()).contains("Use the owner's key");
    assertThat(change("transfer", NEXT, "--app=2", nextKey()).err()).contains("belongs to");
    assertThat(change("accept", nextKey()).err()).contains("Nothing is offered to " + NEXT);
    assertThat(transactions()).isEqualTo(before);
  }

  @Test
  void offerIsSentOnceAndCanBeWithdrawn() throws IOException {
    long before = transactions();

    assertThat(change("transfer", NEXT).ok().out()).contains("will follow", "pending");
    change("transfer", NEXT).ok();

    assertThat(transactions()).isEqualTo(before + 2);
    assertThat(change("accept").err()).contains("Use the new owner's key");
    change("transfer", "--cancel").ok();
    assertThat(change("accept", nextKey()).err()).contains("Nothing is offered");
  }

  @Test
  void handoverOfOneContractIsUnfinishedUntilBothCommandsAreRepeated() throws IOException {
    shell.with("NOVA_KMS_KEY_FILE", "");
    send(DevChain.OWNER.address(), change("transfer", NEXT).ok().out().lines().limit(1));

    assertThat(change("accept", nextKey()).status()).isEqualTo(1);

    send(DevChain.OWNER.address(), change("transfer", NEXT).ok().out().lines());
    assertThat(change("accept", nextKey(), "--json").json().path("transactions")).hasSize(1);
  }

  @Test
  void multisigAcceptsWithThePrintedTransactions() {
    chain.call("anvil_setCode", OTHER, "0x00");
    chain.call("anvil_setBalance", OTHER, "0xffffffffffffffff");
    chain.call("anvil_impersonateAccount", OTHER);
    assertThat(change("transfer", OTHER).ok().err()).contains("can't sign", "secret admins");
    shell.with("NOVA_KMS_KEY_FILE", "");

    assertThat(change("accept", "--json").json().path("outcome").asString()).isEqualTo("pending");
    send(OTHER, change("accept").ok().out().lines());

    assertThat(change("accept", "--json").json().path("outcome").asString()).isEqualTo("finished");
    assertThat(app(2).path("owner").asString()).isEqualTo(OTHER);
  }

  @Test
  void movedAppStaysWithItsOwnerWhenTheRegistryChangesHands() throws IOException {
    change("transfer", OTHER, "--app=2").ok();
    change("transfer", NEXT).ok();
    change("accept", nextKey()).ok();

    assertThat(app(1).path("owner").asString()).isEqualTo(NEXT);
    assertThat(app(2).path("owner").asString()).isEqualTo(OTHER);
  }

  @Test
  void formerKeyIsNotReportedAsRefusedIfNoNodeCanBeAsked() throws IOException {
    change("transfer", NEXT).ok();
    change("accept", nextKey()).ok();

    Result check = change("transfer", NEXT);

    assertThat(check.status()).isEqualTo(1);
    assertThat(check.out()).contains("it is unknown whether the nodes");
  }

  private String nextKey() throws IOException {
    return "--key=" + Files.writeString(directory.resolve("next.key"), NEXT_KEY);
  }

  private void send(String sender, Stream<String> printed) {
    for (ObjectNode unsigned : printed.map(StrictJson::object).toList()) {
      String hash =
          chain
              .call("eth_sendTransaction", unsigned.retain("to", "data").put("from", sender))
              .asString();
      await()
          .atMost(Duration.ofSeconds(30))
          .until(() -> !chain.call("eth_getTransactionReceipt", hash).isNull());
    }
  }
}
