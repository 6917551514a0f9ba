package io.novakms.dev.capsule;

import static io.novakms.dev.capsule.CapsuleJson.object;

import io.novakms.caller.NodeAddress;
import io.novakms.caller.Transport;
import io.novakms.crypto.CryptoProviders;
import io.novakms.dev.capsule.CapsuleServer.Response;
import io.novakms.model.Hex;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;

/**
 * A Capsule API (protocol, section 9) for one identity, on the loopback interface: what an enclave
 * would have beside the node. For development and tests: its keys are in plain memory.
 *
 * <p>It refuses what the real one refuses: a body over 10 MiB (413), and, with 400, what it can't
 * read and what it decrypted before. It takes a body for JSON, whatever its content type.
 *
 * <p>The auxiliary API, which is open to everyone, has a port of its own.
 */
public final class CapsuleEmulator implements AutoCloseable {
  private static final int RANDOM_BYTES = 32;
  private static final String ADDRESS = "/v1/eth/address";
  private static final String ATTESTATION = "/v1/attestation";
  private static final String CBOR = "application/cbor";

  private final CapsuleIdentity identity;
  private final CapsuleServer server;
  private final CapsuleServer auxiliary;
  private final CapsuleKms kms;
  private final CapsuleStorage storage = new CapsuleStorage();

  /**
   * Starts one on {@code port}, 0 for a free one, that says it runs {@code image}, and proves that
   * to whoever trusts {@code authority}. The auxiliary API stays on loopback.
   */
  public CapsuleEmulator(
      CapsuleIdentity identity,
      ListenAddress address,
      int port,
      AttestationAuthority authority,
      EnclaveImage image)
      throws IOException {
    this.identity = identity;
    this.kms = new CapsuleKms(identity);
    this.server = new CapsuleServer(address, port);
    this.auxiliary = new CapsuleServer(ListenAddress.LOOPBACK, 0);
    routes(new CapsuleAttestation(authority, image, identity.identity(), Clock.systemUTC()));
    server.start();
    auxiliary.start();
  }

  /**
   * Enables {@code /v1/kms/*}.
   *
   * @param nodes returns the cluster's nodes in the registry's order, or throws a {@link
   *     io.novakms.model.KmsException} if the registry can't be read or does not list this instance
   *     as ACTIVE
   */
  public void useKms(Supplier<List<NodeAddress>> nodes, Transport transport) {
    kms.connect(nodes, transport);
  }

  /** Enables {@code /v1/s3/*}, with the objects in {@code directory}. */
  public void useStorage(Path directory) throws IOException {
    storage.open(directory);
  }

  /** Where it listens, for {@code CAPSULE_API_URL}. */
  public URI url() {
    return server.url();
  }

  /** Where the auxiliary API listens. */
  public URI auxiliaryUrl() {
    return auxiliary.url();
  }

  /** Whose TEE this is. */
  public CapsuleIdentity identity() {
    return identity;
  }

  /** Stops it at once. */
  @Override
  public void close() {
    server.close();
    auxiliary.close();
  }

  private void routes(CapsuleAttestation attestation) {
    CapsuleWallet wallet = new CapsuleWallet(identity.wallet());
    CapsuleEnvelopes envelopes = new CapsuleEnvelopes(identity.teeKeys());
    server.json("GET", ADDRESS, request -> wallet.address());
    server.json(
        "POST", "/v1/eth/sign", request -> wallet.attested(wallet.sign(request), attestation));
    server.json(
        "POST",
        "/v1/eth/sign-tx",
        request -> wallet.attested(wallet.signTransaction(request), attestation));
    server.json("GET", "/v1/random", request -> random());
    server.json("GET", "/v1/encryption/public_key", request -> envelopes.publicKey());
    server.json("POST", "/v1/encryption/encrypt", envelopes::encrypt);
    server.json("POST", "/v1/encryption/decrypt", envelopes::decrypt);
    server.route("POST", ATTESTATION, CBOR, attestation::document);
    kms.addTo(server);
    storage.addTo(server);
    new CapsuleAppWallet(identity, kms).addTo(server);
    // The platform's SDK would take a 404 for "no such value".
    server.otherwise(path -> Response.text(501, path + " is not emulated by nova-kms dev"));
    auxiliary.json("GET", ADDRESS, request -> wallet.address());
    auxiliary.route(
        "POST", ATTESTATION, CBOR, request -> attestation.document(withoutKey(request)));
  }

  /**
   * Returns the request that the auxiliary API passes on. Like the runtime's {@code aux_api.rs}, it
   * removes {@code public_key} only from an object, so an outsider can choose it in an array.
   */
  private static JsonNode withoutKey(JsonNode request) {
    if (request.isMissingNode()) {
      return object();
    }
    return request.isObject() ? request.asObject().deepCopy().without("public_key") : request;
  }

  private JsonNode random() {
    byte[] bytes = CryptoProviders.available().randomBytes(RANDOM_BYTES);
    return object().put("random_bytes", Hex.encodePrefixed(bytes));
  }
}
