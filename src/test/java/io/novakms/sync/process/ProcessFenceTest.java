package io.novakms.sync.process;

import static io.novakms.testing.Members.wallet;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.disk.TestFiles;
import io.novakms.journal.JournalPosition;
import io.novakms.model.Wallet;
import io.novakms.peer.Peer;
import io.novakms.peer.ProcessProbe;
import io.novakms.quorum.KnownIncarnations;
import io.novakms.secret.TestSecrets;
import io.novakms.sync.SyncRequest;
import io.novakms.testing.InstantTimeouts;
import io.novakms.testing.ManualTime;
import io.novakms.testing.Members;
import io.novakms.trust.Trust;
import io.novakms.trust.TrustEvent;
import io.novakms.trust.TrustKeeper;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** The fence of a node that has no network, and whose only member has no usable URL. */
class ProcessFenceTest {
  private static final Wallet SELF = wallet(1);
  private static final Wallet MEMBER = wallet(2);

  private final ManualTime time = new ManualTime();
  private final InstantTimeouts scheduler = new InstantTimeouts(() -> {});
  private final List<String> steps = new ArrayList<>();
  private final ProcessProbe probe = new ProcessProbe(null, new Random(1), Duration.ofSeconds(1));
  private final KnownIncarnations incarnations =
      new KnownIncarnations(
          () -> SELF,
          () -> new UUID(0, 0),
          MEMBER::equals,
          time,
          Optional.empty(),
          Optional.empty());
  private final OwnProcess own =
      new OwnProcess(
          new OwnProcess.Parts(
              () -> SELF,
              true,
              probe,
              any -> Optional.empty(),
              null,
              Optional::empty,
              Optional.empty(),
              incarnations,
              new RecordedTrust(),
              () -> 0,
              scheduler,
              time));

  /** The member stops repeating its objection once it has a response. */
  @Test
  void objectionIsStoredBeforeItsRequestIsAnswered() {
    ObjectNode request = JsonNodeFactory.instance.objectNode();
    new ProcessStatement(
            "2".repeat(32), true, Optional.empty(), Optional.empty(), false, 0, false, 0)
        .addTo(request)
        .putObject("behind")
        .put("id", own.id())
        .put("position", new JournalPosition(10, 0, 2, 0).toString());

    fence()
        .around(
            passed -> {
              steps.add("answered");
              return JsonNodeFactory.instance.objectNode();
            })
        .answer(
            new SyncRequest(
                TestSecrets.verified(1),
                MEMBER,
                "",
                request,
                request,
                Optional.empty(),
                bytes -> {}));

    assertThat(steps).containsExactly("Reported", "stored", "answered");
  }

  private ProcessFence fence() {
    Peer member =
        new Peer(
            MEMBER,
            Optional.of(Members.KEY),
            Optional.empty(),
            Members.peer(MEMBER, Members.KEY, "https://node.example").member(),
            Optional.of("its URL is not usable"));
    return new ProcessFence(
        null,
        own,
        new MemberPositions(incarnations, TestFiles.of(Optional.empty())),
        new ProcessFence.Parts(() -> Members.peers(member), probe, scheduler, time));
  }

  private final class RecordedTrust implements TrustKeeper {
    @Override
    public Trust current() {
      return Trust.NO_STORE;
    }

    @Override
    public void apply(TrustEvent event) {
      steps.add(event.getClass().getSimpleName());
    }

    @Override
    public void awaitStored() {
      steps.add("stored");
    }
  }
}
