package io.novakms.cluster;

import io.novakms.config.KmsConfig;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.MasterSecret;
import io.novakms.crypto.P384KeyPair;
import io.novakms.crypto.SealedSecret;
import io.novakms.crypto.SecretSealing;
import io.novakms.devnet.DevChain;
import io.novakms.devnet.Devnet;
import io.novakms.devnet.DevnetNode;
import io.novakms.message.MasterSecretRequest;
import io.novakms.message.MasterSecretResponse;
import io.novakms.model.Wallet;
import io.novakms.peer.PeerClient;
import io.novakms.peer.PeerHttp;
import io.novakms.peer.PeerProof;
import io.novakms.peer.PeerServer;
import io.novakms.peer.UrlPolicy;
import io.novakms.registry.InstanceStatus;
import io.novakms.secret.TestSecrets;
import io.novakms.tee.Envelopes;
import io.novakms.tee.ReplayGuard;
import io.novakms.testing.DeployedNode;
import io.novakms.testing.Members;
import io.novakms.testing.TestParts;
import io.novakms.testing.TestSettings;
import java.math.BigInteger;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.web3j.abi.datatypes.generated.Bytes32;
import tools.jackson.databind.JsonNode;

/**
 * The node that is deployed today, as a member of a local network: its {@link DeployedNode model}
 * behind HTTPS. It has a master secret from the start, and proves nothing of what it runs.
 */
final class NativeNode implements AutoCloseable {
  private static final Duration CERTIFICATE = Duration.ofDays(1);
  private static final Duration CALL = Duration.ofSeconds(30);

  private final CryptoProviders crypto = CryptoProviders.available();
  private final SecretSealing sealing = new SecretSealing(crypto);
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final MasterSecret secret = TestSecrets.secret(7);
  private final DevChain chain;
  private final PeerServer server;
  private final PeerHttp http;
  private final PeerClient client;
  private final BigInteger instance;

  /** Starts it as the first member of {@code devnet}, and puts its secret's hash on the chain. */
  NativeNode(Devnet devnet) {
    this.chain = devnet.chain();
    this.server =
        PeerServer.honest(
            secret,
            devnet
                .certificateAuthority()
                .servingContext("127.0.0.1", Instant.now().plus(CERTIFICATE)));
    DeployedNode model =
        new DeployedNode(wallet(), TestSecrets.verified(secret), Clock.systemUTC(), crypto);
    server.answering("delta", model::answer).answering("snapshot_request", model::answer);
    KmsConfig config =
        TestSettings.with(Map.of("KMS_CA_FILE", devnet.certificateAuthority().file().toString()));
    this.http =
        TestParts.peerHttp(
            config.peers(), new UrlPolicy(false, true), TestParts.scheduler(threads));
    this.client =
        new PeerClient(
            http,
            new PeerProof(server.tee(), crypto, Clock.systemUTC()),
            new Envelopes(server.tee(), new ReplayGuard(crypto, ReplayGuard.DEFAULT_CAPACITY)),
            PeerClient.Limits.of(config.peers(), config.sync(), config.auth()),
            TestParts.scheduler(threads),
            System::nanoTime,
            TestParts.peerClocks(Clock.systemUTC(), System::nanoTime));
    this.instance =
        chain.registerInstance(
            chain.kmsAppId(),
            DevChain.FIRST_VERSION,
            DevChain.NewInstance.verified(
                wallet(), server.url().toString(), server.tee().publicKey().spki()));
    chain.impersonate(wallet());
    chain.kmsRegistry().send(wallet(), "setMasterSecretHash", new Bytes32(secret.hash().bytes()));
  }

  Wallet wallet() {
    return server.tee().wallet();
  }

  /** Takes requests of {@code node}, as it does once it has read the registry. */
  void know(DevnetNode node) {
    server.knowing(node.wallet(), node.teePublicKey());
  }

  /** Is a member, or none until it is one again. */
  void setMember(boolean isMember) {
    chain.setInstanceStatus(instance, isMember ? InstanceStatus.ACTIVE : InstanceStatus.STOPPED);
  }

  /** Whether {@code node} gives it the cluster's secret. */
  boolean getsTheSecretFrom(DevnetNode node) {
    P384KeyPair key = sealing.requestKeys();
    JsonNode answer =
        client
            .sync(
                Members.peer(node.wallet(), node.teePublicKey(), node.url().toString()),
                new MasterSecretRequest(
                        Optional.empty(),
                        key.publicKey(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty())
                    .toJson(),
                Optional.empty(),
                CALL)
            .join();
    return sealing
        .open(key, (SealedSecret) MasterSecretResponse.of(answer).sealed())
        .equals(secret);
  }

  @Override
  public void close() {
    server.close();
    http.close();
    threads.shutdownNow();
  }
}
