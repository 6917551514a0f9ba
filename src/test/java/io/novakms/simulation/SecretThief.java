package io.novakms.simulation;

import io.novakms.attestation.EnclaveKey;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.RepeatableCrypto;
import io.novakms.crypto.SecretSealing;
import io.novakms.dev.capsule.EnclaveImage;
import io.novakms.handover.Forgery;
import io.novakms.handover.HandoverProof;
import io.novakms.handover.HandoverRole;
import io.novakms.handover.Handovers.Terms;
import io.novakms.message.MasterSecretRequest;
import io.novakms.model.TeePublicKey;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerClient;
import io.novakms.peer.PeerHttp;
import io.novakms.peer.PeerProof;
import io.novakms.tee.Envelopes;
import io.novakms.tee.ReplayGuard;
import io.novakms.tee.TeeKeys;
import io.novakms.testing.Members;
import io.novakms.testing.TestParts;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A wallet that the registry lists as a verified node, and that runs something else: it asks each
 * node for the master secret again and again, with whatever it can offer in place of a proof.
 */
final class SecretThief implements Network.Host {
  private static final Duration PATIENCE = Duration.ofSeconds(10);
  private static final Duration PAUSE = Duration.ofSeconds(8);
  private static final int MOST_BYTES = 1 << 20;

  private final String name;
  private final Process process;
  private final Chance chance;
  private final SimulatedTee tee;
  private final SecretSealing sealing;
  private final PeerClient client;

  SecretThief(int number, Timeline timeline, Network network, Chance chance) {
    this.name = "node-" + number;
    this.process = new Process(name, timeline, chance.of("threads"), 1);
    this.chance = chance;
    MachineClock clock = new MachineClock(timeline, chance.next() >> 4);
    CryptoProviders crypto = RepeatableCrypto.of(chance.secure());
    this.tee = new SimulatedTee(TeeKeys.generate(crypto), crypto);
    this.sealing = new SecretSealing(crypto);
    this.client =
        new PeerClient(
            network.open(name, process),
            new PeerProof(tee, crypto, clock),
            new Envelopes(tee, new ReplayGuard(crypto, 1 << 12)),
            new PeerClient.Limits(PATIENCE, MOST_BYTES, Duration.ofSeconds(60)),
            process,
            clock,
            TestParts.peerClocks(clock, clock));
    network.add(name, this);
  }

  SimulatedTee tee() {
    return tee;
  }

  String url() {
    return "http://" + name + ":8080";
  }

  Process process() {
    return process;
  }

  /**
   * Begins to ask {@code machines}.
   *
   * @param image that they allow
   * @param onSecret told who gave it the secret, and for what
   */
  void begin(List<Machine> machines, EnclaveImage image, BiConsumer<Machine, Forgery> onSecret) {
    process.after(
        chance.around(PAUSE),
        () -> {
          while (true) {
            Machine machine = chance.oneOf(machines);
            Forgery forgery = chance.oneOf(List.of(Forgery.values()));
            if (gets(machine, image, forgery)) {
              onSecret.accept(machine, forgery);
            }
            process.sleep(chance.around(PAUSE));
          }
        });
  }

  private boolean gets(Machine machine, EnclaveImage image, Forgery forgery) {
    Peer peer =
        Members.peer(machine.wallet(), machine.keys().envelopeKeys().publicKey(), machine.url());
    TeePublicKey key = sealing.requestKeys().publicKey();
    try {
      JsonNode answer =
          process.await(
              client.syncProven(peer, proof -> request(proof, key, image, forgery), PATIENCE),
              PATIENCE.plusSeconds(1));
      return answer.has("sealed");
    } catch (TimeoutException | ExecutionException e) {
      return false;
    } catch (InterruptedException e) {
      throw new IllegalStateException("nothing interrupts it", e);
    }
  }

  private ObjectNode request(String proof, TeePublicKey key, EnclaveImage image, Forgery forgery) {
    Terms terms = new Terms(HandoverRole.REQUEST, tee.wallet(), proof, key);
    Optional<HandoverProof> offer =
        forgery
            .offer(terms, SimulatedEnclaves.AUTHORITY, image)
            .map(forged -> forgery == Forgery.CHOSEN_KEY ? forged : signed(forged, terms));
    return new MasterSecretRequest(Optional.empty(), key, Optional.empty(), offer, Optional.empty())
        .toJson();
  }

  /** Signs the key, because a missing signature would hide whether the other checks work. */
  private HandoverProof signed(HandoverProof proof, Terms terms) {
    String statement =
        EnclaveKey.ofHandover(terms.side().nonce(terms.signature()), terms.key()).text();
    return new HandoverProof(
        proof.document(), proof.keySignature().or(() -> Optional.of(tee.sign(statement))));
  }

  @Override
  public Optional<Process> listening() {
    return Optional.empty();
  }

  @Override
  public void answer(String from, PeerHttp.Request request, Consumer<PeerHttp.Answer> answer) {
    throw new IllegalStateException("it does not listen");
  }
}
