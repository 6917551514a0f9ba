package io.novakms.sync;

import com.github.benmanes.caffeine.cache.Cache;
import io.novakms.auth.Binding;
import io.novakms.cache.Caches;
import io.novakms.crypto.SyncMac;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Ticker;
import io.novakms.model.Wallet;
import io.novakms.peer.HolderStatement;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerKinds;
import io.novakms.peer.PeerSet;
import io.novakms.peer.Registration;
import io.novakms.peer.SecretHolders;
import io.novakms.secret.HolderChallenge;
import io.novakms.secret.VerifiedSecret;
import io.novakms.tee.Envelope;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import tools.jackson.databind.node.ObjectNode;

/**
 * Gives and collects the proofs that members hold the master secret. A member proves it by the HMAC
 * of a request or a response, or, if it is native, by passing a {@link HolderChallenge}. Safe for
 * use by many threads.
 */
public final class HolderProofs {
  private static final int MAX_PEERS = 10_000;
  private static final Duration FIRST_PAUSE = Duration.ofSeconds(1);
  private static final Duration MAX_PAUSE = Duration.ofSeconds(30);

  private final HolderChallenge challenge;
  private final SecretHolders holders;
  private final Supplier<Wallet> self;
  private final Supplier<PeerSet> peers;
  private final Ticker ticker;
  private final Cache<Subject, Attempt> attempts = Caches.bounded(MAX_PEERS);

  private record Subject(Registration registration, String syncKey) {}

  /** A challenge. Another one may start once it has ended and its pause has passed. */
  private record Attempt(CompletableFuture<Boolean> result, long startedNanos, long pauseNanos) {}

  /** Creates the proofs of the node with the wallet {@code self}. */
  public HolderProofs(
      HolderChallenge challenge, Supplier<Wallet> self, Supplier<PeerSet> peers, Ticker ticker) {
    this.challenge = challenge;
    this.holders = challenge.client().holders();
    this.self = self;
    this.peers = peers;
    this.ticker = ticker;
  }

  /**
   * Returns a handler that takes the request as its sender's proof, and adds this node's proof to
   * the response.
   *
   * @param handler must handle a type whose HMAC {@link SyncService} has checked
   * @param state returns what this node states about itself under a secret
   */
  public SyncHandler around(
      SyncHandler handler, Function<VerifiedSecret, HolderStatement.State> state) {
    return request -> {
      SyncMac mac = request.secret().syncMac();
      peers
          .get()
          .peer(request.caller())
          .filter(peer -> !holders.contains(peer, mac) && isSealedBy(peer, request))
          .ifPresent(peer -> holders.add(peer, mac));
      ObjectNode response = handler.answer(request);
      if (Binding.coversQuery(request.inner())) {
        HolderStatement.write(response, mac, self.get(), request.proof());
        HolderStatement.add(response, state.apply(request.secret()));
        HolderStatement.addAgreedNumber(response, kinds().agreedNumber());
      }
      return response;
    };
  }

  /** The registry may have given the member another key since its request was admitted. */
  private static boolean isSealedBy(Peer peer, SyncRequest request) {
    String sender = request.envelope().path(Envelope.SENDER).asString("");
    return peer.key().filter(key -> key.equals(TeePublicKey.parse(sender, key))).isPresent();
  }

  /** Returns the kinds of the members that have given their proof. */
  PeerKinds kinds() {
    return challenge.client().kinds();
  }

  /** Returns this node's secret, if its hash has been verified. */
  public Optional<VerifiedSecret> secret() {
    return challenge.secret();
  }

  /** Returns whether {@code peer} has proved that it holds the secret of {@code mac}. */
  boolean isProven(Peer peer, SyncMac mac) {
    return holders.contains(peer, mac);
  }

  /**
   * Challenges {@code peer}, unless a challenge is under way or has just failed.
   *
   * @return whether it has proved that it holds the secret of {@code mac}; never fails
   */
  CompletableFuture<Boolean> demand(Peer peer, SyncMac mac) {
    Optional<VerifiedSecret> secret =
        secret().filter(current -> current.syncMac().keyId().equals(mac.keyId()));
    if (secret.isEmpty()) {
      return CompletableFuture.completedFuture(false);
    }
    CompletableFuture<Boolean> result = new CompletableFuture<>();
    Subject subject = new Subject(Registration.of(peer), mac.keyId());
    Attempt latest = attempts.asMap().compute(subject, (_, last) -> next(last, result));
    if (latest.result() == result) {
      challenge
          .run(peer, secret.get())
          .thenAccept(
              hasPassed -> {
                if (hasPassed) {
                  holders.add(peer, mac);
                }
                result.complete(hasPassed);
              });
    }
    return latest.result().thenApply(hasPassed -> hasPassed || isProven(peer, mac));
  }

  private Attempt next(Attempt last, CompletableFuture<Boolean> result) {
    long now = ticker.nanos();
    if (last == null) {
      return new Attempt(result, now, FIRST_PAUSE.toNanos());
    }
    return last.result().isDone() && now - last.startedNanos() >= last.pauseNanos()
        ? new Attempt(result, now, Math.min(2 * last.pauseNanos(), MAX_PAUSE.toNanos()))
        : last;
  }
}
