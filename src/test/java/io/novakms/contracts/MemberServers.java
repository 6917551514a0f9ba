package io.novakms.contracts;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.novakms.crypto.StrictJson;
import io.novakms.dev.capsule.AttestationAuthority;
import io.novakms.dev.capsule.CapsuleAttestation;
import io.novakms.dev.capsule.EnclaveImage;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Wallet;
import io.novakms.tee.TeeIdentity;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/**
 * The public routes of the members in {@link ProofCases}. A member with the field {@code image}
 * also serves attestations of that image, for the wallet of the node in {@code attests_as}, or its
 * own.
 */
final class MemberServers implements AutoCloseable {
  static final AttestationAuthority AUTHORITY = AttestationAuthority.create();

  private final List<HttpServer> servers = new ArrayList<>();

  /** Starts a member's server, and returns its URL. */
  String serve(JsonNode member) {
    JsonNode said = ProofCases.endorsementOf(member);
    int status = said.isMissingNode() ? 503 : 200;
    try {
      HttpServer server =
          HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
      server.createContext(
          "/.well-known/cluster-key",
          exchange -> respond(exchange, status, said.toString().getBytes(UTF_8)));
      if (member.has("image")) {
        server.createContext("/.well-known/attestation", exchange -> attest(exchange, member));
      }
      server.start();
      servers.add(server);
      return "http://127.0.0.1:" + server.getAddress().getPort();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void attest(HttpExchange exchange, JsonNode member) throws IOException {
    String nonce = StrictJson.object(exchange.getRequestBody()).get("nonce").asText();
    String node = member.path("attests_as").asText(member.get("node").asText());
    TeePublicKey key = TeePublicKey.parse(ProofCases.FILE.get("tee_pubkey").asText());
    CapsuleAttestation enclave =
        new CapsuleAttestation(
            AUTHORITY,
            EnclaveImage.named(member.get("image").asText()),
            new TeeIdentity(Wallet.parse(ProofCases.FILE.get("wallets").get(node).asText()), key),
            Clock.systemUTC());
    respond(exchange, 200, enclave.document(Base64.getDecoder().decode(nonce), key));
  }

  private static void respond(HttpExchange exchange, int status, byte[] body) throws IOException {
    try (exchange) {
      exchange.sendResponseHeaders(status, body.length);
      exchange.getResponseBody().write(body);
    }
  }

  @Override
  public void close() {
    servers.forEach(server -> server.stop(0));
  }
}
