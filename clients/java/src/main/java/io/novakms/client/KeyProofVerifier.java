package io.novakms.client;

import io.novakms.client.NovaKmsException.InvalidProof;
import io.novakms.client.NovaKmsException.Unavailable;
import io.novakms.client.Registry.MemberList;
import java.math.BigInteger;
import java.net.URI;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Checks {@link KeyProof key proofs}. It needs no app identity. Safe for use by many threads.
 *
 * <p>A proof is valid if the cluster key signed it. A verifier from {@code of} accepts a cluster
 * key if a majority of the current members endorse it for the master secret whose hash is on the
 * chain. It checks this anew for every proof, so a rotation of the master secret invalidates all
 * earlier proofs. By default the key must be of the latest generation. It trusts the provider and
 * the owner of the app registry, who chooses the members. A {@linkplain #pinned pin} trusts
 * neither.
 */
public final class KeyProofVerifier implements AutoCloseable {
  private final Optional<Endorsements> members;
  private final Optional<String> clusterKey;
  private final Duration deadline;
  private final OptionalInt minGeneration;
  private final boolean isView;

  private KeyProofVerifier(
      Optional<Endorsements> members,
      Optional<String> clusterKey,
      Duration deadline,
      OptionalInt minGeneration,
      boolean isView) {
    this.isView = isView;
    this.members = members;
    this.clusterKey = clusterKey;
    this.deadline = Deadline.positive(deadline);
    this.minGeneration = minGeneration;
  }

  /**
   * Returns a verifier that asks the members of one cluster.
   *
   * @param rpc a JSON-RPC provider of the cluster's chain
   * @param kmsRegistry the address of the cluster's {@code KMSRegistry} contract
   * @param appRegistry the address of the {@code NovaAppRegistry} that lists the members
   * @param kmsAppId the app whose instances are the members
   */
  public static KeyProofVerifier of(
      URI rpc, String kmsRegistry, String appRegistry, BigInteger kmsAppId) {
    return of(rpc, kmsRegistry, appRegistry, kmsAppId, new Http(Http.client()));
  }

  /**
   * Returns a verifier that calls the nodes with your HTTP client, for example for a private CA.
   */
  public static KeyProofVerifier of(
      URI rpc, String kmsRegistry, String appRegistry, BigInteger kmsAppId, HttpClient http) {
    return of(rpc, kmsRegistry, appRegistry, kmsAppId, new Http(http));
  }

  private static KeyProofVerifier of(
      URI rpc, String kmsRegistry, String appRegistry, BigInteger kmsAppId, Http http) {
    MemberList list = new MemberList(Wallets.checked(appRegistry), kmsAppId);
    return asking(new Endorsements(rpc, kmsRegistry, list, http));
  }

  /**
   * Returns a verifier that accepts the proofs of one cluster key, and uses no network. It does not
   * notice a rotation, and keeps accepting that key even if it was stolen.
   *
   * @param clusterKey the address of the latest generation's cluster key
   * @param minGeneration the oldest generation of an app's key to accept
   */
  public static KeyProofVerifier pinned(String clusterKey, int minGeneration) {
    return new KeyProofVerifier(
            Optional.empty(), Optional.empty(), NovaKms.DEADLINE, OptionalInt.empty(), false)
        .withClusterKey(clusterKey)
        .withMinGeneration(minGeneration);
  }

  private static KeyProofVerifier asking(Endorsements members) {
    return new KeyProofVerifier(
        Optional.of(members), Optional.empty(), NovaKms.DEADLINE, OptionalInt.empty(), false);
  }

  /**
   * Ends the threads and connections of this verifier, as {@link NovaKms#close} does. A {@link
   * #pinned} verifier has none.
   */
  @Override
  public void close() {
    members.ifPresent(shared -> shared.close(isView));
  }

  /** Returns the same verifier with another deadline for each proof. */
  public KeyProofVerifier within(Duration deadline) {
    return new KeyProofVerifier(members, clusterKey, deadline, minGeneration, true);
  }

  /** Returns a verifier that also requires a proof's signer to be the key with this address. */
  public KeyProofVerifier withClusterKey(String address) {
    return new KeyProofVerifier(
        members, Optional.of(Wallets.checked(address)), deadline, minGeneration, true);
  }

  /**
   * Returns a verifier that accepts keys of {@code generation} and later ones. Use it only if you
   * trust that none of these generations was stolen.
   */
  public KeyProofVerifier withMinGeneration(int generation) {
    return new KeyProofVerifier(
        members, clusterKey, deadline, OptionalInt.of(Generations.checked(generation)), true);
  }

  /**
   * Returns what {@code proof} proves.
   *
   * @param appId the app that you expect. Every app can get proofs, so do not take it from the
   *     proof
   * @throws InvalidProof if it is malformed, altered, from another cluster or app, or from before a
   *     rotation, or if the key's generation is too old
   * @throws Unavailable if the chain or too many members cannot be read; try again later
   */
  public VerifiedKey verify(KeyProof proof, BigInteger appId) {
    Objects.requireNonNull(appId, "appId");
    KeyStatement statement;
    String signer;
    try {
      statement = KeyStatement.of(proof.fields());
      Fields signed = proof.fields().get("proof");
      signer = Wallets.signer(statement.digest(), signed.get("signature").bytes(65));
      signed
          .get("signature")
          .require(signer.equals(signed.get("signer").address()), "does not match the content");
    } catch (IllegalArgumentException e) {
      throw new InvalidProof("the key proof is invalid: " + e.getMessage());
    }
    if (!statement.key().appId().equals(appId)) {
      throw new InvalidProof(
          "the key proof is for app " + statement.key().appId() + ", not " + appId);
    }
    if (clusterKey.isPresent() && !clusterKey.get().equals(signer)) {
      throw new InvalidProof(
          "the key proof is signed by "
              + signer
              + ", not by the pinned cluster key "
              + clusterKey.get()
              + "; after a rotation, get the new cluster key from a source that you trust");
    }
    int generation = statement.key().generation();
    if (generation < minGeneration.orElse(0)) {
      throw new InvalidProof(
          "the key's generation "
              + generation
              + " is below the minimum "
              + minGeneration.orElse(0));
    }
    members.ifPresent(
        cluster ->
            cluster.requireMajority(
                statement, signer, minGeneration.isEmpty(), Deadline.in(deadline)));
    return statement.key();
  }
}
