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
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * How many of the current members endorse the signer of a proof.
 *
 * @param endorsing the members whose wallet signed for this signer and the chain's current hash
 * @param silent the members that gave no endorsement at all
 */
record Endorsements(int endorsing, int silent, int members) {
  private static final Duration NODE_TIMEOUT = Duration.ofSeconds(10);

  /** Asks every member of {@code cluster} for its endorsement. */
  static Endorsements collect(PublishedKey key, ChainSnapshot cluster, Transport transport) {
    SecretHash hash =
        cluster
            .masterSecretHash()
            .orElseThrow(() -> PublishedKey.invalid("KMSRegistry has no master secret hash"));
    // Only a key of the latest generation is accepted, so its generation is the one to endorse.
    ClusterKeyStatement expected =
        new ClusterKeyStatement(
            key.chainId(), key.kmsRegistry(), hash, key.signer(), key.statement().generation());
    List<Member> members = cluster.members().stream().filter(Member::isEligible).toList();
    int endorsing = 0;
    // A member whose record can't be read still counts toward the majority that is needed.
    int silent = cluster.unknown().size();
    for (Member member : members) {
      Optional<String> signature =
          ClusterNodes.addressOf(member.instance()).flatMap(node -> signature(node, transport));
      if (signature.isEmpty()) {
        silent++;
      } else if (isSigned(expected, signature.get(), member.instance().wallet())) {
        endorsing++;
      }
    }
    return new Endorsements(endorsing, silent, members.size() + cluster.unknown().size());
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
    throw PublishedKey.invalid("only " + this);
  }

  @Override
  public String toString() {
    return endorsing + " of " + members + " members endorse its signer";
  }

  private static Optional<String> signature(NodeAddress node, Transport transport) {
    try {
      URI url = URI.create(node.url() + "/.well-known/cluster-key");
      PeerHttp.Answer response = transport.send(PeerHttp.Request.get(url), NODE_TIMEOUT);
      JsonNode body = StrictJson.value(new String(response.body(), StandardCharsets.UTF_8));
      return Optional.ofNullable(body.path("signature").textValue());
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
