package io.novakms.registrar;

import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.Eip191;
import io.novakms.model.Hex;
import io.novakms.model.KmsException;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Wallet;
import io.novakms.registry.Instance;
import io.novakms.tool.NodeClient;
import io.novakms.tool.Terminal;
import io.novakms.tool.ToolException;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import tools.jackson.databind.node.ObjectNode;

/**
 * Who a node is, by its own proof.
 *
 * @param wallet its TEE's wallet, which signed a nonce just now
 * @param key its teePubkey, which that signature covers
 */
record NodeIdentity(Wallet wallet, TeePublicKey key) {
  private static final int NONCE_BYTES = 32;

  /** What a node without the route answers while it serves. */
  private static final Set<Integer> WITHOUT_ROUTE = Set.of(404, 405);

  /** A closed native node answers this to any path. So does a Java node whose TEE is busy. */
  private static final int UNAVAILABLE = 503;

  /**
   * Asks {@code node}, whose answer counts only where its wallet signed it for this very question.
   *
   * <p>Native nodes have no such route. Their keys are taken from {@code /status}, with a warning.
   *
   * @param isRegistered whether the registry has an active instance with exactly these keys
   * @throws ToolException where it does not answer so
   */
  static NodeIdentity prove(
      NodeClient node, Predicate<NodeIdentity> isRegistered, Consumer<String> warn) {
    CryptoProviders crypto = CryptoProviders.available();
    byte[] random = new byte[NONCE_BYTES];
    crypto.random().nextBytes(random);
    String nonce = Hex.encode(random);
    NodeClient.Content content = node.getContent("/identity?nonce=" + nonce);
    if (WITHOUT_ROUTE.contains(content.status()) || content.status() == UNAVAILABLE) {
      Optional<NodeIdentity> reported = reportedByNativeNode(node);
      if (reported.isPresent()) {
        warn.accept(
            "/identity answered HTTP "
                + content.status()
                + ", so the node's keys are from /status and are not proven;"
                + " compare the wallet with the node's log");
        return reported.get();
      }
    }
    NodeClient.Answer answer = node.json(content);
    String message = answer.body().path("message").asString("");
    if (message.startsWith("this node is registered")) {
      return ofRegisteredNode(node, isRegistered, warn);
    }
    if (!answer.isGood()) {
      throw new ToolException(
          "the node does not prove who it is: it answered %s %s%s"
              .formatted(answer.status(), Terminal.shown(message), answer.requestLabel()));
    }
    return checked(nonce, answer.body(), crypto);
  }

  /** Returns whether {@code instance} is registered with this teePubkey. */
  boolean hasKeyOf(Instance instance) {
    return instance.teePublicKey().replaceFirst("^0x", "").equalsIgnoreCase(key.hex());
  }

  /** A registered node signs no more proofs, so its keys count only if the registry has them. */
  private static NodeIdentity ofRegisteredNode(
      NodeClient node, Predicate<NodeIdentity> isRegistered, Consumer<String> warn) {
    NodeClient.ReportedIdentity reported = node.status();
    NodeIdentity identity = new NodeIdentity(reported.wallet(), reported.key());
    if (!isRegistered.test(identity)) {
      throw new ToolException(
          "the node says that it is registered already, but this registry has no active instance"
              + " with its keys. Compare the node's settings with yours, or wait for its next tick");
    }
    warn.accept("the node is registered already, so its wallet is from /status and is not proven");
    return identity;
  }

  /**
   * Returns the keys in {@code /status}, unless it is that of a node that has {@code /identity}.
   */
  private static Optional<NodeIdentity> reportedByNativeNode(NodeClient node) {
    try {
      NodeClient.Answer status = node.get("/status");
      // Every release of this project reports its incarnation, and native nodes do not.
      if (status.body().path("node").has("life")) {
        return Optional.empty();
      }
      NodeClient.ReportedIdentity reported = node.identityIn(status);
      return Optional.of(new NodeIdentity(reported.wallet(), reported.key()));
    } catch (ToolException e) {
      // The caller reports the response of /identity.
      return Optional.empty();
    }
  }

  private static NodeIdentity checked(String nonce, ObjectNode reported, CryptoProviders crypto) {
    try {
      Wallet wallet = Wallet.parse(reported.path("tee_wallet").asString(""));
      TeePublicKey key = TeePublicKey.parse(reported.path("tee_pubkey").asString(""));
      String statement = "NovaKMS:Identity:" + nonce + ":" + key.hex();
      Wallet signer =
          new Eip191(crypto).recover(statement, reported.path("signature").asString(""));
      if (signer.equals(wallet)) {
        return new NodeIdentity(wallet, key);
      }
    } catch (IllegalArgumentException | KmsException e) {
      // Told below, like a signature of another wallet.
    }
    throw new ToolException(
        "the server at that URL could not prove that it holds the wallet it reported: nothing was registered");
  }
}
