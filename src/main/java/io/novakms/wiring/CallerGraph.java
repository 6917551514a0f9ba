package io.novakms.wiring;

import io.novakms.audit.AuditLog;
import io.novakms.auth.CallerAuthentication;
import io.novakms.auth.ClientAddressResolver;
import io.novakms.auth.NonceStore;
import io.novakms.auth.ProofOfPossession;
import io.novakms.auth.RateLimits;
import io.novakms.auth.ResponseSigner;
import io.novakms.config.KmsConfig;
import io.novakms.crypto.Eip191;
import io.novakms.model.Ticker;
import io.novakms.tee.Tee;
import java.time.Clock;

/** The parts of a node that authenticate, limit, answer and audit its callers. */
final class CallerGraph {
  final NonceStore nonces;
  final CallerAuthentication callers;
  final ResponseSigner signer;
  final RateLimits limits;
  final ClientAddressResolver clients;
  final AuditLog audit;

  CallerGraph(KmsConfig config, World world, Tee tee, Eip191 signatures) {
    Clock clock = world.clock();
    Ticker ticker = world.ticker();
    KmsConfig.Auth auth = config.auth();
    this.nonces = new NonceStore(auth.maxNonces(), auth.popTimeout(), ticker, world.random());
    this.callers =
        new CallerAuthentication(
            new ProofOfPossession(tee::wallet, signatures, nonces, clock, auth.popTimeout()),
            auth.devIdentity());
    this.signer = new ResponseSigner(tee);
    this.limits = RateLimits.of(config, ticker);
    this.clients = new ClientAddressResolver(auth.trustedProxies(), config.inEnclave());
    this.audit = new AuditLog(auth, world.auditOutput(), clock, ticker);
  }
}
