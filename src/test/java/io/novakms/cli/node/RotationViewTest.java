package io.novakms.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.cli.Output;
import io.novakms.model.Wallet;
import io.novakms.testing.Members;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

/** What {@code rotate status} says about a member that has not finished. */
class RotationViewTest {
  private static final Wallet WALLET = Members.wallet(1);

  private final ObjectNode status = Output.object();
  private final ObjectNode node =
      status
          .putObject("node")
          .put("tee_wallet", WALLET.address())
          .put("master_secret_initialized", true);
  private final ObjectNode secret = node.putObject("master_secret");
  private final RotationView view =
      new RotationView(List.of(new MemberReport(WALLET, "https://n1", status, "")));

  @Test
  void fullDiskIsNamed() {
    node.put("service_available", true)
        .put("journal_rewrite", "rewriting")
        .put("journal_state", "full");
    secret.put("generation", 1);

    assertThat(view.unfinished(1)).singleElement().asString().contains("has a full disk");
  }

  @Test
  void secretThatTheChainHasNotConfirmedHasNoGenerationAndTheNodeSaysWhy() {
    node.put("reason", "hash_refused").put("reason_detail", "the wallet has no ether");
    secret.putNull("generation").put("served", "0xabc");

    assertThat(view.generation()).isEmpty();
    assertThat(view.unfinished(0))
        .containsExactly("https://n1 is closed: hash_refused: the wallet has no ether");
    assertThat(view.notes(Optional.empty())).containsExactly("https://n1 last served 0xabc");
  }
}
