package io.novakms.sync.read;

import static io.novakms.sync.Replica.APP;

import io.novakms.message.ReadRequest;
import io.novakms.message.ReadResponse;
import io.novakms.message.RecordData;
import io.novakms.model.Wallet;
import io.novakms.quorum.IncarnationView;
import io.novakms.quorum.Incarnations;
import io.novakms.quorum.MemoryState;
import io.novakms.secret.VerifiedSecret;
import io.novakms.store.Change;
import io.novakms.store.DataRecord;
import io.novakms.sync.Replica;
import io.novakms.sync.SyncContext;
import io.novakms.sync.claim.ClaimCluster;
import io.novakms.sync.claim.ClaimNode;
import io.novakms.testing.ScriptedPeers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** A reading node whose messages stay in flight until the test answers them. */
final class ScriptedMembers {
  final ClaimCluster cluster;
  final ClaimNode node;
  final ReadParts parts;
  final MemberLinks links;
  final List<Message> sent = new ArrayList<>();
  final List<Wallet> askedForStatus = new ArrayList<>();

  /** A request to {@code member}, and its pending response. */
  record Message(Wallet member, ReadRequest request, CompletableFuture<JsonNode> response) {
    void answer(ReadResponse.Answer answer, DataRecord... records) {
      List<Change> changes = Stream.of(records).map(record -> new Change(APP, record)).toList();
      List<ReadResponse.Answer> answers =
          request.questions().stream().map(question -> answer).toList();
      response.complete(
          new ReadResponse(memory(member, 1, true), true, answers, RecordData.of(changes))
              .toJson());
    }
  }

  ScriptedMembers(int size) {
    cluster = new ClaimCluster(size);
    node = cluster.get(0);
    ReadParts real = node.readParts;
    SyncContext context = real.context();
    ScriptedPeers transport =
        new ScriptedPeers(
            peer -> {
              askedForStatus.add(peer.wallet());
              return context.transport().status(peer);
            },
            (peer, body, mac, deadline) -> {
              ReadRequest request = ReadRequest.of(body, node.wallet);
              Message message = new Message(peer.wallet(), request, new CompletableFuture<>());
              sent.add(message);
              return message.response();
            });
    parts =
        new ReadParts(
            new SyncContext(
                context.self(),
                transport,
                context.current(),
                context.requestTime(),
                context.scheduler(),
                context.ticker(),
                context.catchUp()),
            real.peers(),
            member -> Optional.empty(),
            real.store(),
            real.copies(),
            real.intake(),
            real.timeout(),
            real.listener());
    links = new MemberLinks(parts);
  }

  static MemoryState memory(Wallet member, long incarnation, boolean isCaughtUp) {
    return new MemoryState(new IncarnationView(member, incarnation, Incarnations.NONE), isCaughtUp);
  }

  Wallet wallet(int index) {
    return cluster.get(index).wallet;
  }

  Reader reader(VerifiedSecret secret, boolean isConsistent) {
    return new Reader(secret, APP, isConsistent, true);
  }

  /** Begins the poll of a default read. */
  Poll poll() {
    return poll(Replica.SECRET, false);
  }

  Poll poll(VerifiedSecret secret, boolean isConsistent) {
    return new Poll(parts, links, reader(secret, isConsistent), Set.of());
  }

  Message last() {
    return sent.get(sent.size() - 1);
  }

  void pass(long millis) {
    cluster.loop.pass(Duration.ofMillis(millis));
  }
}
