package io.novakms.http.api;

import io.novakms.attestation.EnclaveKey;
import io.novakms.auth.RateLimitedException;
import io.novakms.auth.ResponseSigner;
import io.novakms.auth.ResponseSigner.AttestedKey;
import io.novakms.http.guard.BodyLimit;
import io.novakms.http.guard.InboundRequest;
import io.novakms.http.guard.PubliclyLimited;
import io.novakms.http.message.Fields;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.Response;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * {@code POST /.well-known/attestation}: proves to anyone which image runs here, and that it holds
 * this node's two keys (protocol, section 6). Strangers get one part of the TEE's time at most,
 * however many they are: the rest is for apps.
 */
@ApplicationScoped
@Path("/.well-known/attestation")
@PubliclyLimited
public class AttestationResource {
  private static final String CBOR = "application/cbor";
  private static final int MOST_AT_ONCE = 2;
  private static final int LEAST_NONCE_BYTES = 16;
  private static final int MOST_NONCE_BYTES = 64;
  private static final int MOST_BYTES = 1024;
  private static final BodyLimit LIMIT =
      new BodyLimit(MOST_BYTES, MOST_BYTES + " bytes, the limit for an attestation request");

  private final ResponseSigner signer;
  private final AtomicInteger underWay = new AtomicInteger();

  /** For the container's proxy, which calls no method of it. */
  public AttestationResource() {
    this(null);
  }

  /** A resource that proves what the node of {@code signer} runs. */
  @Inject
  public AttestationResource(ResponseSigner signer) {
    this.signer = signer;
  }

  /** A fresh attestation document; whether the gate is open does not matter. */
  @POST
  public Response prove(@Context HttpServletRequest sent) {
    InboundRequest request = new InboundRequest(sent);
    request.requireJsonType();
    byte[] nonce = nonce(new Fields(request.json(LIMIT)));
    try {
      if (underWay.incrementAndGet() > MOST_AT_ONCE) {
        throw new RateLimitedException(
            "this node is busy with other attestation requests", Duration.ofSeconds(1));
      }
      AttestedKey proof = proof(nonce);
      return Response.ok(proof.document(), CBOR)
          .header(EnclaveKey.HEADER, proof.signature())
          .build();
    } finally {
      underWay.decrementAndGet();
    }
  }

  private static byte[] nonce(Fields fields) {
    byte[] nonce = fields.bytes("nonce", MOST_BYTES, "the size limit");
    if (nonce.length < LEAST_NONCE_BYTES || nonce.length > MOST_NONCE_BYTES) {
      String range = LEAST_NONCE_BYTES + " to " + MOST_NONCE_BYTES + " bytes";
      throw KmsException.badRequest("'nonce' has to be " + range + ", not " + nonce.length);
    }
    return nonce;
  }

  private AttestedKey proof(byte[] nonce) {
    return signer
        .attestation(nonce)
        .orElseThrow(
            () ->
                new KmsException(
                    Kind.NOT_FOUND,
                    "this node does not run in an enclave, so it has no attestation"));
  }
}
