package io.novakms.registrar;

import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.Eip191;
import io.novakms.model.Hex;
import io.novakms.model.KmsException;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Wallet;
import io.novakms.peer.PeerHttp;
import io.novakms.registry.Instance;
import io.novakms.tee.TeeIdentity;
import io.novakms.tool.NodeClient;
import io.novakms.tool.Terminal;
import io.novakms.tool.ToolException;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import tools.jackson.databind.node.ObjectNode;

/** Finds out who a node is, by its own proof. */
final class NodeIdentity {
  private static final int NONCE_BYTES = 32;

  /** What a node without the route answers while it serves. */
  private static final Set<Integer> WITHOUT_ROUTE = Set.of(404, 405);

  /** A closed native node answers this to any path. So does a Java node whose TEE is busy. */
  private static final int UNAVAILABLE = 503;

  private NodeIdentity() {}

  /**
   * Asks {@code node}, whose answer counts only where its wallet signed it for this very question.
   *
   * <p>Native nodes have no such route. Their keys are taken from {@code /status}, with a warning.
   *
   * @param isRegistered whether the registry has an active instance with exactly these keys
   * @throws ToolException where it does not answer so
   */
  static TeeIdentity prove(
      NodeClient node, Predicate<TeeIdentity> isRegistered, Consumer<String> warn) {
    CryptoProviders crypto = CryptoProviders.available();
    String nonce = Hex.encode(crypto.randomBytes(NONCE_BYTES));
    PeerHttp.Answer content = node.getContent("/identity?nonce=" + nonce);
    if (WITHOUT_ROUTE.contains(content.status()) || content.status() == UNAVAILABLE) {
      Optional<TeeIdentity> reported = reportedByNativeNode(node);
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

  /** Returns whether {@code instance} is registered with {@code key}. */
  static boolean hasKey(Instance instance, TeePublicKey key) {
    return instance.teePublicKey().replaceFirst("^0x", "").equalsIgnoreCase(key.hex());
  }

  /** A registered node signs no more proofs, so its keys count only if the registry has them. */
  private static TeeIdentity ofRegisteredNode(
      NodeClient node, Predicate<TeeIdentity> isRegistered, Consumer<String> warn) {
    TeeIdentity identity = node.status();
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
  private static Optional<TeeIdentity> reportedByNativeNode(NodeClient node) {
    try {
      NodeClient.Answer status = node.get("/status");
      // Every release of this project reports its incarnation, and native nodes do not.
      if (status.body().path("node").has("life")) {
        return Optional.empty();
      }
      return Optional.of(node.identityIn(status));
    } catch (ToolException e) {
      // The caller reports the response of /identity.
      return Optional.empty();
    }
  }

  private static TeeIdentity checked(String nonce, ObjectNode reported, CryptoProviders crypto) {
    try {
      Wallet wallet = Wallet.parse(reported.path("tee_wallet").asString(""));
      TeePublicKey key = TeePublicKey.parse(reported.path("tee_pubkey").asString(""));
      String statement = "NovaKMS:Identity:" + nonce + ":" + key.hex();
      Wallet signer =
          new Eip191(crypto).recover(statement, reported.path("signature").asString(""));
      if (signer.equals(wallet)) {
        return new TeeIdentity(wallet, key);
      }
    } catch (IllegalArgumentException | KmsException e) {
      // Told below, like a signature of another wallet.
    }
    throw new ToolException(
        "the server at that URL could not prove that it holds the wallet it reported: nothing was registered");
  }
}
