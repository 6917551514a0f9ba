package io.novakms.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.novakms.client.NovaKmsException.InvalidProof;
import io.novakms.client.NovaKmsException.Unavailable;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Checks {@link KeyProof key proofs}. It needs no app identity, only a chain provider and the
 * address of the cluster's {@code KMSRegistry}, both of which you must trust.
 *
 * <p>A proof is valid if the cluster key signed it. The verifier accepts a cluster key if a
 * majority of the current members endorse it for the master secret whose hash is on the chain. It
 * checks this anew for every proof, so a rotation of the master secret invalidates all earlier
 * proofs. By default the key must be of the latest generation. Safe for use by many threads.
 */
public final class KeyProofVerifier {
  private static final String ROUTE = "/.well-known/cluster-key";

  private final Registry registry;
  private final String kmsRegistry;
  private final Http http;
  private final Duration deadline;
  private final OptionalInt minGeneration;

  private KeyProofVerifier(
      Registry registry,
      String kmsRegistry,
      Http http,
      Duration deadline,
      OptionalInt minGeneration) {
    this.minGeneration = minGeneration;
    this.registry = registry;
    this.kmsRegistry = kmsRegistry;
    this.http = http;
    this.deadline = Deadline.positive(deadline);
  }

  /**
   * Returns a verifier for one cluster.
   *
   * @param rpc a JSON-RPC provider of the cluster's chain
   * @param kmsRegistry the address of the cluster's {@code KMSRegistry} contract
   */
  public static KeyProofVerifier of(URI rpc, String kmsRegistry) {
    return of(rpc, kmsRegistry, Http.client().build());
  }

  /**
   * Returns a verifier that calls the nodes with your HTTP client, for example for a private CA.
   */
  public static KeyProofVerifier of(URI rpc, String kmsRegistry, HttpClient http) {
    String address = Wallets.checked(kmsRegistry);
    return new KeyProofVerifier(
        new Registry(rpc, address), address, new Http(http), NovaKms.DEADLINE, OptionalInt.empty());
  }

  /** Returns the same verifier with another deadline for each proof. */
  public KeyProofVerifier within(Duration deadline) {
    return new KeyProofVerifier(registry, kmsRegistry, http, deadline, minGeneration);
  }

  /**
   * Returns a verifier that accepts keys of {@code generation} and later ones. Use it only if you
   * trust that none of these generations was stolen.
   */
  public KeyProofVerifier withMinGeneration(int generation) {
    return new KeyProofVerifier(
        registry, kmsRegistry, http, deadline, OptionalInt.of(Generations.checked(generation)));
  }

  /**
   * Returns what {@code proof} proves.
   *
   * @throws InvalidProof if it is malformed, altered, from another cluster or from before a
   *     rotation, or if the key's generation is too old
   * @throws Unavailable if the chain or too many members cannot be read; try again later
   */
  public VerifiedKey verify(KeyProof proof) {
    KeyStatement statement;
    String signer;
    try {
      statement = KeyStatement.of(proof.fields());
      Fields signed = proof.fields().get("proof");
      signer = Wallets.signer(statement.digest(), signed.get("signature").bytes(65));
      signed
          .get("signature")
          .require(signer.equals(signed.get("signer").address()), "does not match the content");
      signed
          .get("kms_registry")
          .require(statement.kmsRegistry().equals(kmsRegistry), "must be " + kmsRegistry);
    } catch (IllegalArgumentException e) {
      throw new InvalidProof("the key proof is invalid: " + e.getMessage());
    }
    Deadline end = Deadline.in(deadline);
    Registry.Membership cluster;
    try {
      cluster = registry.membership(end);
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
    requireMajority(cluster, statement, signer, end);
    return statement.key();
  }

  private void requireMajority(
      Registry.Membership cluster, KeyStatement statement, String signer, Deadline end) {
    int needed = cluster.size() / 2 + 1;
    int endorsing = 0;
    int opposing = 0;
    List<String> reasons = new ArrayList<>();
    List<Node> nodes = cluster.reachable();
    for (int i = 0; i < nodes.size() && endorsing < needed; i++) {
      Node node = nodes.get(i);
      try {
        Fields endorsement = fetch(node, end.left().dividedBy(nodes.size() - i));
        Optional<String> objection = objection(node, endorsement, cluster, statement, signer);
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
      String signer) {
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
    long minimum = minGeneration.isPresent() ? minGeneration.getAsInt() : latest;
    if (generation > latest) {
      return Optional.of("does not have the key's generation " + generation);
    }
    return generation < minimum
        ? Optional.of(
            "endorses the signer, but the key's generation "
                + generation
                + " is below the minimum "
                + minimum
                + " (see withMinGeneration)")
        : Optional.empty();
  }
}
