package io.novakms.caller;

import io.novakms.attestation.EnclaveKey;
import io.novakms.peer.PeerHttp;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Obtains the proof of an instance's image that a key with {@code callers.attested} needs.
 *
 * @param runtime the base URL of the instance's Capsule API
 * @param keys the instance's keys, which must be those of that runtime
 */
public record RuntimeAttestation(URI runtime, CallerKeys keys, Transport transport) {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /**
   * Returns the value of a request's {@code attestation}.
   *
   * @throws CallException if the runtime returns no document
   */
  public ObjectNode fetch() {
    String statement = EnclaveKey.registered(keys.publicKey()).text();
    return JsonNodeFactory.instance
        .objectNode()
        .put("document", document())
        .put("signature", keys.sign(statement));
  }

  private byte[] document() {
    String failure = "the Capsule API at " + runtime + " returned no attestation: ";
    URI url = runtime.resolve("/v1/attestation");
    Map<String, String> headers = Map.of("Content-Type", "application/json");
    Optional<byte[]> body = Optional.of("{}".getBytes(StandardCharsets.UTF_8));
    PeerHttp.Answer response;
    try {
      response = transport.send(new PeerHttp.Request(url, headers, body), TIMEOUT);
    } catch (CallException e) {
      throw CallException.noResponse(failure + e.getMessage(), e).beforeSending();
    }
    if (response.status() != PeerHttp.Head.OK) {
      throw CallException.noResponse(failure + "HTTP " + response.status(), null).beforeSending();
    }
    return response.body();
  }
}
