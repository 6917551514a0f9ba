package io.novakms.cli.custodian;

import io.novakms.attestation.OriginRecord;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.Eip191;
import io.novakms.crypto.SecretShare;
import io.novakms.custodian.CustodianKey;
import io.novakms.model.Parsing;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Wallet;
import io.novakms.peer.PeerHttp;
import io.novakms.registry.Member;
import io.novakms.secret.custody.CustodyEntry;
import io.novakms.secret.custody.CustodyOrigins;
import io.novakms.secret.custody.Purpose;
import io.novakms.secret.custody.ShareOffer;
import io.novakms.secret.custody.ShareReceiver;
import io.novakms.tee.Envelope;
import io.novakms.tee.TeeIdentity;
import io.novakms.tool.NodeClient;
import io.novakms.tool.Terminal;
import io.novakms.tool.ToolException;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import tools.jackson.databind.node.ObjectNode;

/**
 * Gives one custodian's share to one node. Nothing leaves before the registry was seen to vouch for
 * the node, with the wallet and the teePubkey that the node says it has, the node has proven that
 * it runs the image that was named, and the custodian has agreed; and then only in an envelope for
 * that registered key, and sealed for a hybrid key that the node's wallet has signed.
 */
record ShareDelivery(
    SavedCopy copy,
    CustodianKey key,
    NodeClient node,
    Registry registry,
    ImageProof image,
    OriginProof origin,
    Report report) {
  private static final int NOT_FOUND = 404;

  /**
   * Does it.
   *
   * @param warning what the custodian must know before agreeing
   * @param agrees asks the custodian, who has seen what will be done
   * @return whether the node took the share, and what came of it is no fault
   * @throws ToolException if nothing was sent
   * @throws io.novakms.cli.CommandException if the share was sent, and the outcome is unknown
   */
  boolean give(Purpose purpose, Optional<String> warning, BooleanSupplier agrees) {
    SecretShare share = key.open(copy.file());
    try {
      report.file(copy.file(), Optional.of(registry));
      Optional<String> objection = registry.objectionTo(copy.file().cluster());
      if (objection.isPresent()) {
        throw notSent(objection.get());
      }
      TeeIdentity receiver = receiver();
      ShareReceiver hybrid = shareKeyOf(receiver);
      List<OriginRecord> origins = origin.showOf(copy, node);
      CustodyEntry entry = key.entryIn(copy.file());
      report.line("giver", entry.custodian().name() + ", share " + entry.index());
      report.line("purpose", purpose.word());
      warning.ifPresent(text -> report.line("warning", text));
      if (!agrees.getAsBoolean()) {
        throw notSent("not confirmed");
      }
      return sendWith(origins, () -> offer(purpose, share, hybrid), receiver.publicKey())
          .show(report, image.isRequired());
    } finally {
      share.destroy();
    }
  }

  private ObjectNode offer(Purpose purpose, SecretShare share, ShareReceiver hybrid) {
    return key.hybridForm(new ShareOffer(purpose, copy.file(), share, Instant.now()), hybrid);
  }

  /** Returns the node's signed hybrid key. */
  private ShareReceiver shareKeyOf(TeeIdentity receiver) {
    PeerHttp.Answer response = node.getContent(ShareReceiver.ROUTE);
    if (response.status() == NOT_FOUND) {
      throw notSent(
          "the node has no hybrid key for shares. Use a node of release 2.0.0 or later, whose"
              + " front passes %s on".formatted(ShareReceiver.ROUTE));
    }
    if (response.status() != PeerHttp.Head.OK) {
      throw notSent(
          "the node answered %s with status %s. Try again"
              .formatted(ShareReceiver.ROUTE, response.status()));
    }
    Eip191 signatures = new Eip191(CryptoProviders.available());
    ShareReceiver signed =
        ShareReceiver.verified(
                node.json(response).body(), receiver.wallet(), receiver.publicKey(), signatures)
            .orElseThrow(() -> notSent("the node's wallet did not sign its key for shares"));
    report.line("sealing", "hybrid, for a key that the node's wallet signed");
    return signed;
  }

  /** Returns the node's identity, once the registry and the image have confirmed it. */
  private TeeIdentity receiver() {
    TeeIdentity reported = node.status();
    Wallet wallet = reported.wallet();
    Member member =
        registry
            .node(wallet)
            .orElseThrow(() -> notSent("the registry does not vouch for " + wallet + " as a node"));
    if (!isRegistered(reported.publicKey(), member)) {
      throw notSent("the node's teePubkey is not the one that the registry has");
    }
    report.line("node", wallet + ", instance " + member.instance().id());
    report.line("", "registered at " + Terminal.shown(member.instance().url()));
    report.line("teePubkey", reported.publicKey().hex() + " (as registered)");
    image.show(node, reported);
    return reported;
  }

  private static boolean isRegistered(TeePublicKey key, Member member) {
    return Parsing.attempt(() -> TeePublicKey.parse(member.instance().teePublicKey()))
        .equals(Optional.of(key));
  }

  /**
   * Repeats the offer with each page of records for as long as the node waits for other shares. A
   * threshold is at least two, so the first custodian delivers all pages.
   */
  private ShareResponse sendWith(
      List<OriginRecord> origins, Supplier<ObjectNode> offer, TeePublicKey receiver) {
    Iterator<List<OriginRecord>> pages = CustodyOrigins.pages(origins).iterator();
    ShareResponse response = send(OriginRecord.addTo(offer.get(), pages.next()), receiver);
    while (pages.hasNext() && response.awaitsMoreShares()) {
      ShareResponse next = send(OriginRecord.addTo(offer.get(), pages.next()), receiver);
      if (!next.isAccepted()) {
        report.line(
            "records", "the node took the share, but not all older origin records: rehearse later");
        break;
      }
      response = next;
    }
    return response;
  }

  private ShareResponse send(ObjectNode offer, TeePublicKey receiver) {
    ObjectNode envelope = key.seal(receiver, offer);
    NodeClient.Answer answer;
    try {
      answer = node.post(ShareOffer.ROUTE, envelope);
    } catch (ToolException e) {
      throw ShareResponse.unknownOutcome(e.getMessage());
    }
    return ShareResponse.open(
        answer, key, receiver, ShareOffer.bindingOf(Envelope.parse(envelope)));
  }

  private static ToolException notSent(String why) {
    return new ToolException(why + ": nothing was sent");
  }
}
