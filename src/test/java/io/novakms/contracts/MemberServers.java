package io.novakms.contracts;

import com.sun.net.httpserver.HttpExchange;
import io.novakms.crypto.StrictJson;
import io.novakms.dev.capsule.AttestationAuthority;
import io.novakms.dev.capsule.CapsuleAttestation;
import io.novakms.dev.capsule.EnclaveImage;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Wallet;
import io.novakms.tee.TeeIdentity;
import io.novakms.testing.LocalServer;
import java.io.IOException;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import tools.jackson.databind.JsonNode;

/**
 * The public routes of the members in {@link ProofCases}. A member with the field {@code image}
 * also serves attestations of that image, for the wallet of the node in {@code attests_as}, or its
 * own.
 */
final class MemberServers implements AutoCloseable {
  static final AttestationAuthority AUTHORITY = AttestationAuthority.create();

  private final List<LocalServer> servers = new ArrayList<>();

  /** Starts a member's server, and returns its URL. */
  String serve(JsonNode member) {
    JsonNode said = ProofCases.endorsementOf(member);
    int status = said.isMissingNode() ? 503 : 200;
    LocalServer server =
        LocalServer.http().route("/.well-known/cluster-key", status, said.toString());
    if (member.has("image")) {
      server.route("/.well-known/attestation", exchange -> attest(exchange, member));
    }
    servers.add(server.start());
    return server.url().toString();
  }

  private static void attest(HttpExchange exchange, JsonNode member) throws IOException {
    String nonce = StrictJson.object(exchange.getRequestBody()).get("nonce").asString();
    String node = member.path("attests_as").asString(member.get("node").asString());
    TeePublicKey key = TeePublicKey.parse(ProofCases.FILE.get("tee_pubkey").asString());
    CapsuleAttestation enclave =
        new CapsuleAttestation(
            AUTHORITY,
            EnclaveImage.named(member.get("image").asString()),
            new TeeIdentity(Wallet.parse(ProofCases.FILE.get("wallets").get(node).asString()), key),
            Clock.systemUTC());
    LocalServer.send(
        exchange, 200, enclave.document(Base64.getDecoder().decode(nonce), key.sec1()));
  }

  @Override
  public void close() {
    servers.forEach(LocalServer::close);
  }
}
