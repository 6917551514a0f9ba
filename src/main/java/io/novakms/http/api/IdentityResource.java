package io.novakms.http.api;

import io.novakms.auth.ResponseSigner;
import io.novakms.http.guard.PubliclyLimited;
import io.novakms.model.KmsException;
import io.novakms.node.NodeObserver;
import io.novakms.node.NodeSnapshot;
import io.novakms.proof.NodeKeyStatement;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.MediaType;
import java.util.regex.Pattern;

/**
 * {@code GET /identity}: lets whoever registers a node see that the wallet and the teePubkey are
 * its own. Once the registry has them the question is answered, so that strangers can't keep the
 * TEE of a node that serves busy.
 */
@ApplicationScoped
@Path("/identity")
@Produces(MediaType.APPLICATION_JSON)
@PubliclyLimited
public class IdentityResource {
  private static final Pattern NONCES = Pattern.compile("([0-9a-f]{2}){16,64}+");

  private static final Pattern BLOCKS = Pattern.compile("[0-9]{1,18}");

  private final ResponseSigner signer;
  private final NodeObserver observer;

  /** Who this node is, proven by its wallet. */
  public record IdentityResponse(String teeWallet, String teePubkey, String signature) {}

  /** For the container's proxy, which calls no method of it. */
  public IdentityResource() {
    this(null, null);
  }

  /** A resource that proves who the node of {@code signer} is. */
  @Inject
  public IdentityResource(ResponseSigner signer, NodeObserver observer) {
    this.signer = signer;
    this.observer = observer;
  }

  /** The node's keys, signed for just this question. */
  @GET
  public IdentityResponse identity(
      @QueryParam("nonce") String nonce, @QueryParam("after_block") String afterBlock) {
    if (nonce == null || !NONCES.matcher(nonce).matches()) {
      throw KmsException.badRequest("'nonce' has to be 16 to 64 bytes in hex");
    }
    NodeSnapshot now = observer.snapshot();
    if (now.isOperator()) {
      throw KmsException.forbidden(
          "this node is registered: the registry has its wallet and teePubkey");
    }
    String signature =
        afterBlock == null
            ? signer.identity(nonce)
            : signer.removal(nonce, passed(afterBlock, now));
    NodeKeyStatement keys = signer.nodeKeys();
    return new IdentityResponse(keys.wallet().address(), keys.publicKey().hex(), signature);
  }

  /** Returns the number {@code block}, if this node has read the registry at a later block. */
  private static long passed(String block, NodeSnapshot now) {
    if (!BLOCKS.matcher(block).matches()) {
      throw KmsException.badRequest("'after_block' must be a block number in decimal");
    }
    long number = Long.parseLong(block);
    if (now.members().block().filter(read -> read.number() > number).isEmpty()) {
      throw KmsException.forbidden("this node has not read the registry after block " + number);
    }
    return number;
  }
}
