package io.novakms.wiring;

import io.novakms.audit.AuditLog;
import io.novakms.audit.AuditRun;
import io.novakms.auth.CallerAuthentication;
import io.novakms.auth.Channels;
import io.novakms.auth.ClientAddressResolver;
import io.novakms.auth.NonceStore;
import io.novakms.auth.ProofOfPossession;
import io.novakms.auth.RateLimits;
import io.novakms.auth.ResponseSigner;
import io.novakms.config.KmsConfig;
import io.novakms.crypto.Eip191;
import io.novakms.model.Ticker;
import io.novakms.tee.TeeIdentity;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.time.Clock;

/** The parts of a node that authenticate, limit, answer and audit its callers. */
@NodeScoped
final class CallerGraph {
  @Produces @Singleton final NonceStore nonces;
  @Produces @Singleton final CallerAuthentication callers;
  @Produces @Singleton final Channels channels;
  @Produces @Singleton final ResponseSigner signer;
  @Produces @Singleton final RateLimits limits;
  @Produces @Singleton final ClientAddressResolver clients;
  @Produces @Singleton final AuditLog audit;

  @Inject
  CallerGraph(LocalGraph node) {
    KmsConfig config = node.config;
    Clock clock = node.clock;
    Ticker ticker = node.ticker;
    Eip191 signatures = new Eip191(node.crypto);
    KmsConfig.Auth auth = config.auth();
    this.nonces = new NonceStore(auth.maxNonces(), auth.popTimeout(), ticker, node.world.random());
    this.callers =
        new CallerAuthentication(
            new ProofOfPossession(node.tee::wallet, signatures, nonces, clock, auth.popTimeout()),
            auth.devIdentity());
    this.channels = new Channels(node.tee, node.crypto, ticker);
    this.signer = new ResponseSigner(node.tee);
    this.limits = RateLimits.of(config, ticker);
    node.settings.onChange(limits::follow);
    this.clients = new ClientAddressResolver(auth.trustedProxies(), config.inEnclave());
    AuditRun run =
        new AuditRun(
            node.world.runId(),
            () -> node.tee.knownIdentity().map(TeeIdentity::wallet),
            node.world.auditOutput(config),
            node.world.runWitness(config, node.tee),
            clock);
    this.audit = new AuditLog(auth, run, ticker);
    // Simulated nodes and those of unit tests share one logger, which has only their requests.
    if (node.world.hasOwnJvm()) {
      audit.start();
      node.shutdown.register(NodeShutdown.Part.AUDIT, audit::stop);
    }
    node.metrics.watch(nonces, limits);
    node.metrics.watchLog("audit", audit::status);
  }
}
