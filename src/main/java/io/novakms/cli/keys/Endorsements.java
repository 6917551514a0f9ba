package io.novakms.cli.keys;

import com.fasterxml.jackson.databind.JsonNode;
import io.novakms.caller.CallException;
import io.novakms.caller.NodeAddress;
import io.novakms.caller.Transport;
import io.novakms.cli.ClusterNodes;
import io.novakms.cli.CommandException;
import io.novakms.cli.ExitCode;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.Eip191;
import io.novakms.crypto.StrictJson;
import io.novakms.model.KmsException;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import io.novakms.peer.PeerHttp;
import io.novakms.proof.ClusterKeyStatement;
import io.novakms.registry.ChainSnapshot;
import io.novakms.registry.Member;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * How many of the current members endorse the signer of a proof.
 *
 * @param endorsing the members whose wallet signed for this signer, the chain's current hash and
 *     {@code latestGeneration}
 * @param silent the members that gave no endorsement for the chain's current hash
 * @param latestGeneration the latest generation that most of the signer's endorsers name
 */
record Endorsements(int endorsing, int silent, int members, long latestGeneration) {
  private static final Duration NODE_TIMEOUT = Duration.ofSeconds(10);

  /**
   * Asks every member of {@code cluster} for its endorsement.
   *
   * @throws CommandException UNAVAILABLE if the chain has no hash, as during a rotation
   */
  static Endorsements collect(PublishedKey key, ChainSnapshot cluster, Transport transport) {
    SecretHash hash = cluster.masterSecretHash().orElseThrow(Endorsements::noHash);
    List<Member> members = cluster.members().stream().filter(Member::isEligible).toList();
    Map<Long, Integer> votes = new HashMap<>();
    // A member whose record can't be read still counts toward the majority that is needed.
    int silent = cluster.unknown().size();
    for (Member member : members) {
      Optional<JsonNode> response =
          ClusterNodes.addressOf(member.instance()).flatMap(node -> fetch(node, hash, transport));
      if (response.isEmpty()) {
        silent++;
        continue;
      }
      long latest = response.get().path("latest_generation").asLong();
      ClusterKeyStatement expected =
          new ClusterKeyStatement(key.chainId(), key.kmsRegistry(), hash, key.signer(), latest);
      String signature = response.get().path("signature").asText();
      if (isSigned(expected, signature, member.instance().wallet())) {
        votes.merge(latest, 1, Integer::sum);
      }
    }
    Map.Entry<Long, Integer> most =
        votes.entrySet().stream().max(Map.Entry.comparingByValue()).orElse(Map.entry(0L, 0));
    return new Endorsements(
        most.getValue(), silent, members.size() + cluster.unknown().size(), most.getKey());
  }

  private static CommandException noHash() {
    return new CommandException(
        ExitCode.UNAVAILABLE,
        "The proof can't be verified now: KMSRegistry has no master secret hash, as during a"
            + " rotation. Try again later");
  }

  /**
   * Checks that a majority endorses the signer.
   *
   * @throws CommandException UNAVAILABLE if the silent members could change that, else REFUSED
   */
  void requireMajority() {
    if (2 * endorsing > members) {
      return;
    }
    if (2 * (endorsing + silent) > members) {
      throw new CommandException(
          ExitCode.UNAVAILABLE,
          String.format(
              Locale.ROOT,
              "The proof can't be verified now: %s, and %d did not respond. Try again later",
              this,
              silent));
    }
    throw PublishedKey.invalid(
        "only "
            + this
            + ". If the master secret was rotated since it was made, ask for a new proof");
  }

  @Override
  public String toString() {
    return endorsing + " of " + members + " members endorse its signer";
  }

  /** A member that endorses a key for another hash has not seen a rotation yet. */
  private static Optional<JsonNode> fetch(NodeAddress node, SecretHash hash, Transport transport) {
    try {
      URI url = URI.create(node.url() + "/.well-known/cluster-key");
      PeerHttp.Answer response = transport.send(PeerHttp.Request.get(url), NODE_TIMEOUT);
      JsonNode body = StrictJson.value(new String(response.body(), StandardCharsets.UTF_8));
      boolean isCurrent = hash.toString().equals(body.path("master_secret_hash").textValue());
      return isCurrent ? Optional.of(body) : Optional.empty();
    } catch (CallException | KmsException e) {
      return Optional.empty();
    }
  }

  private static boolean isSigned(ClusterKeyStatement statement, String signature, Wallet node) {
    try {
      return new Eip191(CryptoProviders.available())
          .recover(statement.text(), signature)
          .equals(node);
    } catch (KmsException | IllegalArgumentException e) {
      return false;
    }
  }
}
