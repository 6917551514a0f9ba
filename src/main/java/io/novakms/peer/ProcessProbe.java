package io.novakms.peer;

import io.novakms.crypto.SyncMac;
import io.novakms.model.Hex;
import io.novakms.model.Wallet;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Finds out which process answers at a member's URL. A node adds {@code process} to its status if
 * the request has a {@code challenge}: its process id, and an HMAC of wallet, challenge and id
 * under the sync key. No front can forge or replay that. Thread-safe.
 */
public record ProcessProbe(PeerHttp http, RandomGenerator random, Duration requestTime) {
  /** The form of a challenge, and of a process id. */
  public static final Pattern TOKEN = Pattern.compile("[0-9a-f]{32}");

  /** The name of the field in the status. */
  public static final String FIELD = "process";

  private static final int TOKEN_BYTES = 16;
  private static final Set<Integer> BUSY = Set.of(429, 503);
  private static final int MAX_STATUS_BYTES = 256 * 1024;

  /**
   * The result of a probe.
   *
   * @param process the id of the wallet's process that answered; empty if none proved that
   * @param isAnswered whether any HTTP server answered
   * @param detail what happened instead of a proof, in words for an operator
   */
  public record Sighting(Optional<String> process, boolean isAnswered, String detail) {
    /** Returns the result of a probe that got no response. */
    public static Sighting silence(String detail) {
      return new Sighting(Optional.empty(), false, detail);
    }

    /** Returns whether the process with this id answered. */
    public boolean shows(String id) {
      return process.filter(id::equals).isPresent();
    }
  }

  /** Returns a random {@link #TOKEN}. */
  public static String newToken(RandomGenerator random) {
    byte[] bytes = new byte[TOKEN_BYTES];
    random.nextBytes(bytes);
    return Hex.encode(bytes);
  }

  /** Returns the field by which the process {@code id} of {@code wallet} answers a challenge. */
  public static ObjectNode proof(Wallet wallet, String id, String challenge, SyncMac mac) {
    return JsonNodeFactory.instance
        .objectNode()
        .put("id", id)
        .put("mac", mac.signStatement(text(wallet, id, challenge)));
  }

  /** Asks the node at {@code url}. Returns at once, and the result never fails. */
  public CompletableFuture<Sighting> ask(URI url, Wallet wallet, SyncMac mac) {
    String challenge = newToken(random);
    String target = url + "/status?challenge=" + challenge;
    return Failures.caught(
            () ->
                http.send(
                    PeerHttp.Request.get(URI.create(target)), requestTime, _ -> MAX_STATUS_BYTES))
        .thenApply(answer -> read(answer, wallet, challenge, mac))
        .exceptionally(ProcessProbe::failed);
  }

  private static Sighting failed(Throwable failure) {
    return Sighting.silence(
        Failures.cause(failure) instanceof PeerException known
            ? known.getMessage()
            : "the request failed");
  }

  private static Sighting read(
      PeerHttp.Answer answer, Wallet wallet, String challenge, SyncMac mac) {
    if (answer.status() != PeerHttp.Head.OK) {
      // A busy node or front says nothing about where the URL leads.
      boolean isBusy = BUSY.contains(answer.status());
      return new Sighting(
          Optional.empty(), !isBusy, "/status there has HTTP status " + answer.status());
    }
    JsonNode status = PeerJson.error(answer.body());
    String id = status.path(FIELD).path("id").asString("");
    if (TOKEN.matcher(id).matches()
        && mac.verifyStatement(
            text(wallet, id, challenge), status.path(FIELD).path("mac").asString(""))) {
      return new Sighting(Optional.of(id), true, "");
    }
    String detail =
        PeerStatus.wallet(status.at("/node/tee_wallet").asString(""))
            .map(
                named ->
                    named.equals(wallet)
                        ? "the response there has no proof of this process: another process has these keys, or a proxy drops the query"
                        : "the node with the wallet " + named + " answers there")
            .orElse("the response there is not the status of a node");
    return new Sighting(Optional.empty(), true, detail);
  }

  private static String text(Wallet wallet, String id, String challenge) {
    return "NovaKMS:Process:" + wallet.address() + ":" + challenge + ":" + id;
  }
}
