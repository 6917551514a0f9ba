package io.novakms.peer;

import io.novakms.model.Parsing;
import io.novakms.model.Reason;
import io.novakms.model.SecretHolding;
import io.novakms.model.Wallet;
import io.novakms.model.Word;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/**
 * A peer's answer to {@code GET /status} (protocol, section 6). It is not signed: a hint for the
 * next request, never a proof.
 *
 * @param wallet {@code node.tee_wallet}: the wallet that it claims
 * @param serviceAvailable {@code node.service_available}: whether it claims that its gate is open
 * @param servesPeers whether it claims to answer other nodes: where its gate is open, or only its
 *     operator closed it ({@code node.reason} is {@code drained}, without a {@code
 *     node.data_problem})
 * @param secret {@code node.master_secret.state}
 * @param hasSecret whether it claims to hold a master secret: {@code
 *     node.master_secret_initialized}, or a state that means it
 * @param holding {@code node.master_secret.holding}, or what the other fields imply
 * @param bootEpoch {@code node.boot_epoch}: changes with each start of the peer; empty where it is
 *     not given
 * @param protocol {@code node.protocol}: the names that it lists. Only a node without the secret
 *     relies on them; see {@link PeerKinds}
 * @param details the rest, for operators
 * @param roundTrip this node's own measurement; see {@link PeerHttp.Answer#roundTrip}
 */
public record PeerStatus(
    Optional<Wallet> wallet,
    boolean serviceAvailable,
    boolean servesPeers,
    SecretState secret,
    boolean hasSecret,
    SecretHolding holding,
    Optional<String> bootEpoch,
    List<String> protocol,
    PeerDetails details,
    Optional<Duration> roundTrip) {
  private static final int MAX_PROTOCOL_NAMES = 64;
  private static final String HOLDING = "/master_secret/holding";
  private static final Pattern WORD = Pattern.compile("[A-Za-z0-9_.:/-]{1,64}");

  /** The states of a master secret that the protocol names. */
  public enum SecretState implements Word {
    /** None yet. */
    UNINITIALIZED,
    /** Made by the peer itself. */
    GENERATED,
    /** Given to it by its operator. */
    SEEDED,
    /** Fetched from another node. */
    SYNCED,
    /** Put together again from the shares of custodians. */
    RECOVERED,
    /** Not given, or a word of another version. */
    UNKNOWN
  }

  /** Takes a copy that can't change. */
  public PeerStatus {
    protocol = List.copyOf(protocol);
  }

  /**
   * Reads the fields that it needs, and ignores those in an unknown form, so that nodes of other
   * versions are understood as far as possible.
   *
   * @throws IllegalArgumentException where there is no {@code node} object
   */
  public static PeerStatus of(JsonNode json) {
    JsonNode node = json.path("node");
    if (!node.isObject()) {
      throw new IllegalArgumentException("a status must have an object 'node'");
    }
    String state = node.path("master_secret").path("state").asString("");
    SecretState secret = Word.find(SecretState.values(), state).orElse(SecretState.UNKNOWN);
    boolean initialized = node.path("master_secret_initialized").asBoolean(false);
    boolean holds = secret != SecretState.UNINITIALIZED && secret != SecretState.UNKNOWN;
    boolean available = node.path("service_available").asBoolean(false);
    boolean servesPeers =
        available
            || Reason.DRAINED.code().equals(node.path("reason").asString(""))
                && !node.path("data_problem").isString();
    return new PeerStatus(
        wallet(node.path("tee_wallet").asString("")),
        available,
        servesPeers,
        secret,
        initialized || holds,
        initialized || holds ? held(node, secret, servesPeers) : notHeld(node, secret),
        word(node.path("boot_epoch")),
        names(node.path("protocol")),
        PeerDetails.of(json),
        Optional.empty());
  }

  /** Returns whether the peer says that it is closed because its data was lost, drained or not. */
  public boolean awaitsLostData() {
    Optional<Reason> reason = details.reason().flatMap(Reason::of);
    return !servesPeers
        && reason.filter(why -> why.isLossOfData() || why == Reason.DRAINED).isPresent();
  }

  /** Returns a copy with {@code time} as its round trip. */
  public PeerStatus withRoundTrip(Duration time) {
    return new PeerStatus(
        wallet,
        serviceAvailable,
        servesPeers,
        secret,
        hasSecret,
        holding,
        bootEpoch,
        protocol,
        details,
        Optional.of(time));
  }

  /** Returns the well-formed names in a list of extensions. */
  private static List<String> names(JsonNode list) {
    return list.valueStream()
        .flatMap(name -> word(name).stream())
        .limit(MAX_PROTOCOL_NAMES)
        .toList();
  }

  /** Native nodes report a fetched or recovered secret only with the chain's hash. */
  private static SecretHolding held(JsonNode node, SecretState secret, boolean servesPeers) {
    JsonNode said = node.at(HOLDING);
    boolean isVerified =
        said.isString()
            ? SecretHolding.of(said.asString("")) == SecretHolding.VERIFIED
            : secret == SecretState.SYNCED || secret == SecretState.RECOVERED;
    return isVerified || servesPeers ? SecretHolding.VERIFIED : SecretHolding.UNVERIFIED;
  }

  /** A status that does not mention a secret does not say that there is none. */
  private static SecretHolding notHeld(JsonNode node, SecretState secret) {
    if (node.at(HOLDING).isString()) {
      return SecretHolding.of(node.at(HOLDING).asString(""));
    }
    return secret == SecretState.UNINITIALIZED || node.path("master_secret_initialized").isBoolean()
        ? SecretHolding.NONE
        : SecretHolding.UNKNOWN;
  }

  static Optional<Wallet> wallet(String text) {
    return Parsing.attempt(() -> Wallet.parse(text));
  }

  /** A short word or number of a plain alphabet: untrusted input that is copied into answers. */
  static Optional<String> word(JsonNode node) {
    return Optional.of(node)
        .filter(value -> value.isString() || value.isIntegralNumber())
        .map(value -> value.asString(""))
        .filter(text -> WORD.matcher(text).matches());
  }
}
