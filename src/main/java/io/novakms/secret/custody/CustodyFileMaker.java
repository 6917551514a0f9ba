package io.novakms.secret.custody;

import io.novakms.config.KmsConfig;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.MasterSecret;
import io.novakms.crypto.Sealed;
import io.novakms.crypto.SecretSealing;
import io.novakms.crypto.SecretShare;
import io.novakms.crypto.SecretSharing;
import io.novakms.model.Custodian;
import io.novakms.model.Hex;
import io.novakms.tee.Tee;
import java.math.BigInteger;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Makes custody files: a new splitting each time, so that shares of two files never fit together.
 * Safe for use by many threads.
 */
public final class CustodyFileMaker {
  private final KmsConfig.Custody settings;
  private final KmsConfig.Chain contracts;
  private final Supplier<BigInteger> chainId;
  private final Tee tee;
  private final Clock clock;
  private final SecretSharing sharing;
  private final SecretSealing sealing;

  /**
   * A maker.
   *
   * @param settings the custodians and the threshold
   * @param contracts which contracts this node trusts
   * @param chainId asks the chain for its id
   * @param tee signs the file
   * @param crypto the libraries
   * @param clock dates the file
   */
  public CustodyFileMaker(
      KmsConfig.Custody settings,
      KmsConfig.Chain contracts,
      Supplier<BigInteger> chainId,
      Tee tee,
      CryptoProviders crypto,
      Clock clock) {
    this.settings = settings;
    this.contracts = contracts;
    this.chainId = chainId;
    this.tee = tee;
    this.clock = clock;
    this.sharing = new SecretSharing(crypto);
    this.sealing = new SecretSealing(crypto);
  }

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
    int count = settings.custodians().size();
    if (secret.generation() == 0) {
      return signed(cluster, sharing.split(secret, settings.threshold(), count), Optional.empty());
    }
    SecretSharing.Encrypted split = sharing.encryptAndSplit(secret, settings.threshold(), count);
    return signed(cluster, split.shares(), Optional.of(Hex.encode(split.ciphertext())));
  }

  private CustodyFile signed(
      ClusterIdentity cluster, List<SecretShare> shares, Optional<String> encryptedSecret) {
    return CustodyFile.signed(
        cluster,
        settings.threshold(),
        clock.instant(),
        entries(cluster, shares),
        encryptedSecret,
        tee);
  }

  private List<CustodyEntry> entries(ClusterIdentity cluster, List<SecretShare> shares) {
    List<Custodian> custodians = settings.custodians();
    try {
      List<CustodyEntry> entries = new ArrayList<>();
      for (int i = 0; i < custodians.size(); i++) {
        entries.add(entry(cluster, custodians.get(i), shares.get(i)));
      }
      return entries;
    } finally {
      shares.forEach(SecretShare::destroy);
    }
  }

  private CustodyEntry entry(ClusterIdentity cluster, Custodian custodian, SecretShare share) {
    String name = custodian.name();
    int index = share.index();
    Sealed sealed =
        custodian.hybridKey().isPresent()
            ? sealing.seal(
                custodian.hybridKey().get(), CustodyFile.hybridInfo(cluster, name, index), share)
            : sealing.seal(
                custodian.publicKey(), CustodyFile.sealingContext(cluster, name, index), share);
    return new CustodyEntry(custodian, index, Hex.encode(share.commitment()), sealed);
  }
}
