package io.novakms.client;

import io.novakms.client.NovaKmsException.InvalidProof;
import io.novakms.client.NovaKmsException.Unavailable;
import io.novakms.client.Registry.MemberList;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import tools.jackson.databind.JsonNode;

/** Asks the members of one cluster whether they endorse a signer. Safe for use by many threads. */
final class Endorsements {
  static final String ROUTE = "/.well-known/cluster-key";

  private final String kmsRegistry;
  private final Registry registry;
  private final Http http;
  private final Lifetime lifetime = new Lifetime(this::release);
  private final MemberList list;

  Endorsements(URI rpc, String kmsRegistry, MemberList list, Http http) {
    this.kmsRegistry = Wallets.checked(kmsRegistry);
    this.registry = new Registry(rpc, this.kmsRegistry);
    this.list = list;
    this.http = http;
  }

  /**
   * Checks that a majority endorses {@code signer} and has the key's generation.
   *
   * @param onlyLatest whether that must also be their latest generation
   * @throws InvalidProof if they do not, or the statement is for another cluster
   * @throws Unavailable if the chain or too many members cannot be read
   */
  void requireMajority(KeyStatement statement, String signer, boolean onlyLatest, Deadline end) {
    lifetime.run(() -> askMembers(statement, signer, onlyLatest, end));
  }

  void close(boolean isView) {
    lifetime.close(isView);
  }

  private void release() {
    http.release();
    registry.release();
  }

  private void askMembers(KeyStatement statement, String signer, boolean onlyLatest, Deadline end) {
    if (!statement.kmsRegistry().equals(kmsRegistry)) {
      throw new InvalidProof(
          "the key proof is invalid: 'proof.kms_registry' must be " + kmsRegistry);
    }
    Registry.Membership cluster;
    try {
      cluster = registry.membership(list, end);
    } catch (NodeException | IllegalArgumentException e) {
      throw new Unavailable("the cluster's registry cannot be read: " + e.getMessage(), e);
    }
    if (!cluster.chainId().equals(statement.chainId())) {
      throw new InvalidProof(
          String.format(
              Locale.ROOT,
              "the key proof is for chain %s, but the provider serves chain %s",
              statement.chainId(),
              cluster.chainId()));
    }
    if (cluster.secretHash().signum() == 0 || cluster.size() == 0) {
      throw new Unavailable("the cluster has no master secret or no members at present", null);
    }
    count(cluster, statement, signer, onlyLatest, end);
  }

  private void count(
      Registry.Membership cluster,
      KeyStatement statement,
      String signer,
      boolean onlyLatest,
      Deadline end) {
    int needed = cluster.size() / 2 + 1;
    int endorsing = 0;
    int opposing = 0;
    List<String> reasons = new ArrayList<>();
    List<Node> nodes = cluster.reachable();
    for (int i = 0; i < nodes.size() && endorsing < needed; i++) {
      Node node = nodes.get(i);
      try {
        Fields endorsement = fetch(node, end.left().dividedBy(nodes.size() - i));
        Optional<String> objection =
            objection(node, endorsement, cluster, statement, signer, onlyLatest);
        objection.ifPresent(reason -> reasons.add(node + " " + reason));
        endorsing += objection.isEmpty() ? 1 : 0;
        opposing += objection.isEmpty() ? 0 : 1;
      } catch (NodeException | IllegalArgumentException e) {
        reasons.add(node + ": " + e.getMessage());
      }
    }
    if (endorsing < needed) {
      String message =
          String.format(
              Locale.ROOT,
              "%d of %d members support the proof, and %d must: %s",
              endorsing,
              cluster.size(),
              needed,
              String.join("; ", reasons));
      throw cluster.size() - opposing < needed
          ? new InvalidProof(message)
          : new Unavailable(message, null);
    }
  }

  private Fields fetch(Node node, Duration limit) {
    HttpResponse<byte[]> response =
        http.send(HttpRequest.newBuilder(URI.create(node.url() + ROUTE)).build(), limit);
    if (response.statusCode() != 200) {
      throw new IllegalArgumentException("HTTP " + response.statusCode() + " for " + ROUTE);
    }
    JsonNode json = Json.object(new String(response.body(), StandardCharsets.UTF_8));
    return new Fields("", json);
  }

  /**
   * Returns why a member's genuine endorsement does not support the proof.
   *
   * @throws IllegalArgumentException if the member did not sign it for the current master secret
   */
  private Optional<String> objection(
      Node node,
      Fields endorsement,
      Registry.Membership cluster,
      KeyStatement statement,
      String signer,
      boolean onlyLatest) {
    String endorsed = endorsement.get("signer").address();
    long latest = endorsement.get("latest_generation").unsigned(32).longValue();
    String text =
        String.join(
            ":",
            "NovaKMS:ClusterKey",
            cluster.chainId().toString(),
            kmsRegistry,
            Hex.prefixed(AbiTypes.word(cluster.secretHash())),
            endorsed,
            Long.toString(latest));
    Fields signature = endorsement.get("signature");
    signature.require(
        Wallets.signer(text, signature.text()).equals(node.wallet()),
        "is not this member's for the current master secret");
    if (!endorsed.equals(signer)) {
      return Optional.of(
          "endorses " + endorsed + (latest > 0 ? " (a rotation invalidates earlier proofs)" : ""));
    }
    int generation = statement.key().generation();
    if (generation > latest) {
      return Optional.of("does not have the key's generation " + generation);
    }
    return onlyLatest && generation < latest
        ? Optional.of(
            "endorses the signer, but the key's generation "
                + generation
                + " is below the latest, "
                + latest
                + " (see withMinGeneration)")
        : Optional.empty();
  }
}
