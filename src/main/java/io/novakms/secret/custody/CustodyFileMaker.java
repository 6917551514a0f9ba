package io.novakms.secret.custody;

import io.novakms.config.KmsConfig;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.MasterSecret;
import io.novakms.crypto.Sealed;
import io.novakms.crypto.SecretSealing;
import io.novakms.crypto.SecretShare;
import io.novakms.crypto.SecretSharing;
import io.novakms.crypto.SecretSharing.Encrypted;
import io.novakms.model.Custodian;
import io.novakms.model.Hex;
import io.novakms.tee.Tee;
import java.math.BigInteger;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Makes custody files: a new splitting each time, so that shares of two files never fit together.
 * Safe for use by many threads.
 *
 * @param settings the custodians and the threshold
 * @param contracts which contracts this node trusts
 * @param chainId asks the chain for its id
 * @param tee signs the file
 * @param crypto the libraries
 * @param clock dates the file
 */
public record CustodyFileMaker(
    KmsConfig.Custody settings,
    KmsConfig.Chain contracts,
    Supplier<BigInteger> chainId,
    Tee tee,
    CryptoProviders crypto,
    Clock clock) {

  /**
   * A new file of {@code secret}; its shares are nowhere else once it is made.
   *
   * @throws io.novakms.registry.rpc.ChainException where the chain's id is not known yet, and can't
   *     be asked for
   * @throws io.novakms.tee.TeeException where the TEE can't be reached
   */
  public CustodyFile make(MasterSecret secret) {
    ClusterIdentity cluster =
        new ClusterIdentity(
            chainId.get(),
            contracts.kmsAppId(),
            contracts.appRegistry(),
            contracts.kmsRegistry(),
            secret.hash());
    int threshold = settings.threshold();
    int count = settings.custodians().size();
    SecretSharing sharing = new SecretSharing(crypto);
    Optional<Encrypted> rotated =
        secret.generation() == 0
            ? Optional.empty()
            : Optional.of(sharing.encryptAndSplit(secret, threshold, count));
    List<SecretShare> shares =
        rotated.map(Encrypted::shares).orElseGet(() -> sharing.split(secret, threshold, count));
    try {
      List<CustodyEntry> entries = shares.stream().map(share -> entry(cluster, share)).toList();
      Optional<String> ciphertext = rotated.map(Encrypted::ciphertext).map(Hex::encode);
      return CustodyFile.signed(cluster, threshold, clock.instant(), entries, ciphertext, tee);
    } finally {
      shares.forEach(SecretShare::destroy);
    }
  }

  private CustodyEntry entry(ClusterIdentity cluster, SecretShare share) {
    int index = share.index();
    Custodian custodian = settings.custodians().get(index - 1);
    String name = custodian.name();
    SecretSealing sealing = new SecretSealing(crypto);
    Sealed sealed =
        custodian.hybridKey().isPresent()
            ? sealing.seal(
                custodian.hybridKey().get(), CustodyFile.hybridInfo(cluster, name, index), share)
            : sealing.seal(
                custodian.publicKey(), CustodyFile.sealingContext(cluster, name, index), share);
    return new CustodyEntry(custodian, index, Hex.encode(share.commitment()), sealed);
  }
}
