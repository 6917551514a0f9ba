package io.novakms.wiring;

import io.novakms.config.KmsConfig;
import io.novakms.config.SensitiveText;
import io.novakms.crypto.MasterSecret;
import io.novakms.crypto.SecretSharing;
import io.novakms.crypto.Wipe;
import io.novakms.model.Hex;
import io.novakms.secret.MasterSecretHolder;
import io.novakms.secret.custody.Custody;
import io.novakms.secret.custody.CustodyFileMaker;
import io.novakms.secret.custody.ShareKey;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

/**
 * The master secret in memory, and its custody. The holder has no producer, so no class outside
 * this package can have it injected.
 */
@NodeScoped
final class HeldSecret {
  final MasterSecretHolder holder;
  @Produces @Singleton final Custody custody;

  @Inject
  HeldSecret(LocalGraph node, RegistryBean registry) {
    KmsConfig config = node.config;
    KmsConfig.Custody settings = config.secret().custody();
    this.holder = seededOrEmpty(config.secret());
    this.custody =
        new Custody(
            new Custody.Settings(settings, config.tick().lease(), config.auth().popTimeout()),
            new CustodyFileMaker(
                settings,
                config.chain(),
                registry.chain::chainId,
                node.tee,
                node.crypto,
                node.clock),
            new ShareKey(node.tee, node.crypto),
            holder,
            new SecretSharing(node.crypto),
            node.ticks::tickNow,
            node.clock,
            node.ticker);
    node.shutdown.register(NodeShutdown.Part.CUSTODY, custody::destroy);
    node.shutdown.register(NodeShutdown.Part.MASTER_SECRET, holder::destroy);
  }

  private static MasterSecretHolder seededOrEmpty(KmsConfig.Secret settings) {
    if (settings.seed().isEmpty()) {
      return new MasterSecretHolder();
    }
    byte[] seed = settings.seed().map(SensitiveText::reveal).map(Hex::decode).orElseThrow();
    return MasterSecretHolder.seeded(Wipe.after(seed, MasterSecret::of));
  }
}
