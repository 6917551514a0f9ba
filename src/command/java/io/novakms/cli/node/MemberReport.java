package io.novakms.cli.node;

import static io.novakms.tool.Checks.parsed;

import io.novakms.caller.CallException;
import io.novakms.caller.Transport;
import io.novakms.cli.Json;
import io.novakms.cli.Output;
import io.novakms.crypto.LenientJson;
import io.novakms.crypto.StrictJson;
import io.novakms.model.KmsException;
import io.novakms.model.Parsing;
import io.novakms.model.Reason;
import io.novakms.model.Wallet;
import io.novakms.peer.PeerHttp;
import io.novakms.peer.ServiceVerdict;
import io.novakms.peer.ServiceVerdict.Refusal;
import io.novakms.tool.Machine;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * What the node at a registered URL says about itself.
 *
 * @param wallet the registered wallet
 * @param url the registered URL
 * @param status the response to {@code GET /status}; missing if there was none
 * @param problem why there was none; otherwise empty
 */
record MemberReport(Wallet wallet, String url, JsonNode status, String problem) {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final int NOT_FOUND = 404;

  /** Returns {@code url} in the form in which nodes compare URLs. */
  static URI baseOf(URI url) {
    return parsed("The node's URL is invalid", () -> Machine.ANY_URL.check(url.toString()));
  }

  /** Asks the node at {@code url}, for which the registry has {@code wallet}. */
  static MemberReport ask(Wallet wallet, URI url, Transport transport) {
    try {
      PeerHttp.Answer response = transport.get(url, "/status", TIMEOUT);
      if (response.status() != PeerHttp.Head.OK) {
        String hint =
            response.status() == NOT_FOUND
                ? ": the registered URL does not lead to a node. Check the context root and any proxy"
                : "";
        return silent(wallet, url.toString(), "HTTP " + response.status() + hint);
      }
      String body = new String(response.body(), StandardCharsets.UTF_8);
      return new MemberReport(wallet, url.toString(), StrictJson.value(body), "");
    } catch (CallException | KmsException e) {
      return silent(wallet, url.toString(), e.getMessage());
    }
  }

  /** Describes a member that gave no status. */
  static MemberReport silent(Wallet wallet, String url, String problem) {
    return new MemberReport(wallet, url, MissingNode.getInstance(), problem);
  }

  /** Returns the wallet of the node that answered. */
  Optional<Wallet> answeredBy() {
    return Parsing.attempt(() -> Wallet.parse(status.at("/node/tee_wallet").asString("")));
  }

  /** Returns whether the registered node itself answered. */
  boolean isRunning() {
    return answeredBy().filter(wallet::equals).isPresent();
  }

  /** Returns whether a node with another wallet answered, as it does after an enclave restarts. */
  boolean isReplaced() {
    return answeredBy().isPresent() && !isRunning();
  }

  /** Returns whether the node serves apps. */
  boolean serves() {
    return isOpen()
        && !status.at("/log/audit/refuses_apps").asBoolean(false)
        && verdict().flatMap(ServiceVerdict::keys).isEmpty();
  }

  /** Returns what apps get from the node; empty if it is silent or older than 2.0.0. */
  Optional<ServiceVerdict> verdict() {
    return isRunning() ? ServiceVerdict.parse(status.at("/node/verdict")) : Optional.empty();
  }

  /** Returns the first kind of request that the node says it refuses. */
  Optional<Refusal> refusal() {
    return verdict().flatMap(ServiceVerdict::firstRefusal);
  }

  /** Returns whether the node's gate is open, even if a failing audit log makes it refuse apps. */
  boolean isOpen() {
    return at("/node/service_available").asBoolean(false);
  }

  /** Returns whether the node's gate is open, or only an operator holds it closed. */
  boolean isOpenOrDrained() {
    return isOpen() || reported("reason").equals(Reason.DRAINED.code());
  }

  /** Returns whether the node says that it may still lack acknowledged writes. */
  boolean isCatchingUp() {
    return !at("/node/vouches").asBoolean(true);
  }

  /** Returns whether the node says that it has yet to copy the other members' claims. */
  boolean awaitsClaims() {
    return at("/node/awaits_claims").asBoolean(false);
  }

  /** Returns whether the node speaks only the original protocol, which has no catching up. */
  boolean isLegacy() {
    return isRunning() && !status.path("node").has("vouches");
  }

  /** Returns the rest of its grace period; empty outside it, whether or not it is drained. */
  Optional<Duration> graceLeft() {
    JsonNode left = at("/node/grace_left_ms");
    return left.isNumber() ? Optional.of(Duration.ofMillis(left.asLong(0))) : Optional.empty();
  }

  /** Returns why it can't read the chain; empty outside the grace period. */
  Optional<String> graceCause() {
    return Optional.of(reported("grace_cause")).filter(cause -> !cause.isEmpty());
  }

  /** Returns whether it serves, has all data, and counts exactly {@code members} as members. */
  boolean isSettledWith(Set<Wallet> members) {
    JsonNode membership = status.at("/cluster/membership");
    // A native node reports only the number of members.
    boolean agrees =
        membership.isMissingNode()
            ? status.at("/cluster/total_instances").asInt(0) == members.size()
            : membership.path("settled").asBoolean(false)
                && Set.copyOf(Json.texts(membership.path("members")))
                    .equals(members.stream().map(Wallet::address).collect(Collectors.toSet()));
    return serves()
        && graceLeft().isEmpty()
        && status.at("/node/vouches").asBoolean(false)
        && agrees;
  }

  /** Returns whether this node says that it cannot reach {@code other}. */
  boolean misses(Wallet other) {
    return LenientJson.texts(status.at("/cluster/unreachable_members"), "wallet")
        .contains(other.address());
  }

  /** Returns why this node declines to connect to {@code other}, in the words of its page. */
  Optional<String> rejectionOf(Wallet other) {
    return at("/cluster/unreachable_members")
        .valueStream()
        .filter(missed -> missed.path("wallet").asString("").equals(other.address()))
        .map(missed -> missed.path("rejection").asString(""))
        .filter(why -> !why.isEmpty())
        .findFirst();
  }

  /** Returns the command that lets this member open, if it waits for an operator's consent. */
  Optional<String> consentCommand() {
    return reported("reason").equals(Reason.JOURNAL_NEEDS_CONSENT.code())
        ? Optional.of("nova-kms node read-older-journal --node " + url)
        : Optional.empty();
  }

  /** Returns why it gave no status, or else what it reports about its URL and its data. */
  Optional<String> trouble() {
    return Stream.of(problem, reported("url_problem"), reported("data_problem"))
        .filter(text -> !text.isEmpty())
        .reduce((first, second) -> first + ". " + second);
  }

  /** Returns the node's findings about itself; missing if it is silent or native. */
  JsonNode findings() {
    return at("/node/findings");
  }

  /** Returns a part of the status, which is missing unless the registered node itself answered. */
  JsonNode at(String pointer) {
    return isRunning() ? status.at(pointer) : MissingNode.getInstance();
  }

  private String reported(String field) {
    return at("/node/" + field).asString("");
  }

  /** Returns the state in a few words. */
  String state() {
    if (serves() && graceLeft().isPresent()) {
      return "grace: " + graceLeft().get().toMinutes() + " min left";
    }
    if (refusal().isPresent()) {
      return verdict().orElseThrow().headline().toLowerCase(Locale.ROOT)
          + ": "
          + refusal().get().code();
    }
    if (isOpen() && !serves()) {
      return "refusing: audit_not_written";
    }
    if (isRunning()) {
      return serves() ? "serving" : "closed: " + status.at("/node/reason").asString("unknown");
    }
    return isReplaced() ? "another node answers" : "unreachable";
  }

  /** Returns the start of a JSON object about this member. */
  ObjectNode json() {
    return Output.object().put("wallet", wallet.address()).put("url", url).put("state", state());
  }
}
