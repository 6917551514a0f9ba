package io.novakms.safety;

import io.novakms.config.HeapShares;
import io.novakms.config.KmsConfig;
import io.novakms.model.Wallet;
import io.novakms.model.WriteConcern;
import io.novakms.node.Finding;
import io.novakms.node.NodeFindings;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the unsafe settings of one node. No finding quotes a secret or a provider's URL. */
public final class SettingRules {
  private static final long MIB = 1 << 20;
  private static final String CHAIN_PAGE = "docs/design/chain.md#settings-for-a-public-chain.";

  private final KmsConfig config;
  private final Inspection found = new Inspection();

  private SettingRules(KmsConfig config) {
    this.config = config;
  }

  /**
   * Returns the findings, critical ones first.
   *
   * @param isDevelopment whether {@code nova-kms dev} runs the node, which then needs neither
   *     custodians nor signatures
   */
  public static List<Finding> check(KmsConfig config, boolean isDevelopment) {
    SettingRules rules = new SettingRules(config);
    if (!isDevelopment) {
      rules.checkProduction();
    }
    rules.checkSecret();
    rules.checkData();
    rules.checkAccess();
    rules.checkChain();
    return rules.found.findings();
  }

  /**
   * Returns a finding if one quota, or the exceptions and one more app, can fill the store. Only
   * the node's own process can tell, because the store's default size depends on the heap.
   */
  public static Optional<Finding> checkQuotas(KmsConfig config) {
    long usual = config.store().maxAppBytes();
    long exceptions = config.apps().storageExceptions().values().stream().reduce(0L, Long::sum);
    long granted = Math.max(usual, exceptions);
    long room = config.store().maxStoreBytes();
    if (usual < room && exceptions <= room - usual) {
      return Optional.empty();
    }
    String name = granted == usual ? "MAX_APP_STORAGE_BYTES" : "KMS_APP_STORAGE_EXCEPTIONS";

    // The serial collector offers a little less than -Xmx.
    String heap = mebibytes(HeapShares.forStore(granted + usual).heap() * 17 / 16);
    return Optional.of(
        Finding.warning(
            "quota_exceeds_store",
            "%s grants %s, but the store holds %s for all apps."
                .formatted(name, mebibytes(granted), mebibytes(room)),
            "Apps within their quotas can fill the store, which then refuses every app's new values.",
            "Lower the quota. Or make room for it and one more app, with a heap of "
                + heap
                + " and, if it is set, a KMS_MAX_STORE_BYTES of "
                + mebibytes(granted + usual)
                + "."));
  }

  private static String mebibytes(long bytes) {
    return (bytes + MIB - 1) / MIB + " MiB";
  }

  private void checkProduction() {
    if (config.auth().devIdentity()) {
      found.add(NodeFindings.DEV_IDENTITY);
    }
    if (!config.secret().custody().isOn()) {
      found.add(NodeFindings.NO_CUSTODIANS);
    }
    NodeFindings.formerCustodianKeys(config.secret()).ifPresent(found::add);
    if (!config.secret().requiresHybrid()) {
      found.warn(
          "post_quantum_not_required",
          "KMS_POST_QUANTUM is prefer.",
          "The node gives the master secret to native nodes under P-384 alone, which a recording"
              + " may outlast.",
          "Set KMS_POST_QUANTUM=require. See docs/guide/post-quantum.md.");
    }
  }

  private void checkSecret() {
    KmsConfig.Secret secret = config.secret();
    if (secret.seed().isPresent()) {
      found.warn(
          "seed_set",
          "MASTER_SECRET_HEX is set.",
          "Anyone who reads the node's settings has the master secret.",
          "Remove it once the cluster serves. Without custodians, keep a copy offline.");
    }
    if (config.inEnclave() && !secret.attestation().strict()) {
      found.warn(
          "trust_not_strict",
          "The enclave does not have KMS_TRUST=strict.",
          "Its settings may let the registry's owner obtain or replace the master secret.",
          "Make the cluster strict. See docs/guide/verify.md.");
    }
    if (!config.inEnclave() && config.tee().keystorePassword().isEmpty()) {
      found.warn(
          "no_keystore_password",
          "KMS_KEYSTORE_PASSWORD is none.",
          "Anyone who reads the key store can obtain the master secret.",
          "Set a password, and restart the node. See docs/guide/operate.md#add-a-password.");
    }
    if (!secret.continuity().asks() && secret.continuity().origin().isEmpty()) {
      found.warn(
          "new_secret_accepted",
          "KMS_NEW_SECRET is accept.",
          "An unrelated master secret can replace every key without an operator's consent.",
          "Set KMS_NEW_SECRET=ask, or KMS_SECRET_ORIGIN.");
    }
  }

  private void checkData() {
    WriteConcern concern = config.writes().concern();
    if (concern.atLeast(WriteConcern.MAJORITY) != concern) {
      found.warn(
          "weak_write_concern",
          "KMS_WRITE_CONCERN is " + concern.word() + ".",
          "The loss of a minority of the nodes can lose acknowledged writes.",
          "Set it to majority.");
    }
    if (config.dataDir().isEmpty()) {
      found.warn(
          "no_journal",
          "KMS_DATA_DIR is none.",
          "If all nodes stop at once, every write since the last backup is lost.",
          "Set it to a directory that survives restarts.");
    }
    if (!config.secret().continuity().asksIfEmpty()) {
      found.warn(
          "empty_start_accepted",
          "KMS_EMPTY_START is accept.",
          "A cluster that has lost all data can open and report every value as absent.",
          "Set KMS_EMPTY_START=ask.");
    }
  }

  private void checkAccess() {
    KmsConfig.Auth auth = config.auth();
    Stream.concat(auth.operators().stream(), auth.backupOperators().stream())
        .filter(PublishedKeys::contains)
        .map(SettingRules::publicOperator)
        .forEach(found::add);
    if (auth.trustedProxies().stream().anyMatch(Networks::isWide)) {
      found.warn(
          "proxies_open",
          "KMS_TRUSTED_PROXIES includes a large part of the internet.",
          "Clients can forge their addresses for rate limits, metrics and the audit log.",
          "List only your reverse proxies.");
    }
    KmsConfig.Metrics metrics = config.metrics();
    if (metrics.enabled()
        && metrics.token().isEmpty()
        && metrics.allowed().stream().anyMatch(Networks::isWide)) {
      found.warn(
          "metrics_open",
          "KMS_METRICS_ALLOW includes a large part of the internet.",
          "Outsiders can watch the node's traffic and storage.",
          "List only the scraper, or set KMS_METRICS_TOKEN.");
    }
    if (config.peers().allowPrivateAddresses()) {
      found.warn(
          "private_peers",
          "KMS_ALLOW_PRIVATE_PEERS is true.",
          "A registered URL can make the node send requests into its private network.",
          "Remove the setting, unless the cluster is in one private network.");
    }
  }

  private static Finding publicOperator(Wallet wallet) {
    return Finding.critical(
        "operator_key_public",
        "The private key of the operator " + wallet + " is public.",
        "Anyone can act as that operator.",
        "Replace it in KMS_OPERATORS and KMS_BACKUP_OPERATORS.");
  }

  private void checkChain() {
    KmsConfig.Chain chain = config.chain();
    if (config.inEnclave()) {
      ProviderRules.checkInEnclave(chain.urls(), found);
    } else {
      ProviderRules.checkOutsideEnclave(chain.urls(), found);
    }
    if (chain.maxAge().isZero()) {
      found.warn(
          "no_max_block_age",
          "CHAIN_MAX_AGE_SECONDS is 0.",
          "A provider that is stuck at an old block hides every later revocation."
              + (chain.confirmations() > 0 ? " So does a chain without empty blocks." : ""),
          "Choose a value from " + CHAIN_PAGE);
    }
    if (chain.confirmations() == 0) {
      found.warn(
          "no_confirmations",
          "CHAIN_CONFIRMATIONS is 0.",
          "The node acts on blocks that a reorganization can undo.",
          "Unless every block is final, choose a value from " + CHAIN_PAGE);
    }
  }
}
