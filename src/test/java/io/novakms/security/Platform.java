package io.novakms.security;

import static org.awaitility.Awaitility.await;

import io.novakms.caller.NodeAddress;
import io.novakms.cli.TestShell;
import io.novakms.crypto.StrictJson;
import io.novakms.dev.NodeInEnclave;
import io.novakms.dev.capsule.AttestationAuthority;
import io.novakms.dev.capsule.CapsuleEmulator;
import io.novakms.dev.capsule.EnclaveImage;
import io.novakms.devnet.Capsules;
import io.novakms.devnet.CertificateAuthority;
import io.novakms.devnet.DevChain;
import io.novakms.devnet.DevChain.NewInstance;
import io.novakms.model.AppId;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Wallet;
import io.novakms.tee.TeeIdentity;
import io.novakms.testing.HttpsFront;
import io.novakms.testing.HttpsFront.Call;
import io.novakms.testing.HttpsFront.Reply;
import io.novakms.tool.NodeClient;
import io.novakms.tool.ToolException;
import java.io.IOException;
import java.math.BigInteger;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;

/** Emulated enclaves on a real EVM, whose two registries belong to the test. */
final class Platform {
  static final Duration PATIENCE = Duration.ofMinutes(2);
  static final AttestationAuthority NITRO = AttestationAuthority.create();

  final DevChain chain;
  final AppId app;
  final Path directory;
  final CertificateAuthority tls;
  private final Deque<AutoCloseable> parts = new ArrayDeque<>();

  Platform(URI anvil, Path directory) throws IOException {
    this.chain = DevChain.deploy(anvil);
    this.app = chain.registerApp("app", Optional.empty(), Optional.empty());
    this.directory = directory;
    this.tls = CertificateAuthority.create(directory.resolve("ca.pem"));
    Files.writeString(directory.resolve("owner.key"), DevChain.OWNER_PRIVATE_KEY);
  }

  /** Returns a shell that knows the cluster, and has the key of the app's owner. */
  TestShell shell() {
    TestShell shell = new TestShell().with("NOVA_KMS_KEY_FILE", directory.resolve("owner.key"));
    clusterSettings().forEach(shell::with);
    return shell;
  }

  /** Starts an enclave's runtime with fresh keys. */
  CapsuleEmulator enclave(EnclaveImage image) throws IOException {
    return own(Capsules.start(Capsules.newIdentity(), NITRO, image));
  }

  /** Starts an HTTPS server that everybody trusts. */
  HttpsFront front(Function<Call, Reply> handler) throws IOException {
    return own(new HttpsFront(tls, handler));
  }

  /** Registers a verified instance. */
  BigInteger register(AppId id, Wallet wallet, URI url, TeePublicKey key) {
    return chain.registerInstance(
        id, DevChain.FIRST_VERSION, NewInstance.verified(wallet, url.toString(), key.spki()));
  }

  /** Starts and registers a node, and returns before it serves. */
  Node node(EnclaveImage image, Map<String, String> more) throws IOException {
    return node(enclave(image), more);
  }

  /** As above, in a runtime that exists already. */
  Node node(CapsuleEmulator capsule, Map<String, String> more) throws IOException {
    Path scratch = directory.resolve(capsule.identity().identity().wallet().address());
    return listed(own(new NodeInEnclave(settings(more), capsule, scratch)).url(), capsule);
  }

  /** Starts and registers a node outside an enclave, whose keys and journal are in {@code home}. */
  Node server(Path home, Map<String, String> more) throws IOException {
    Map<String, String> settings = settings(more);
    settings.put("IN_ENCLAVE", "false");
    settings.put("KMS_KEYSTORE_FILE", Files.createDirectories(home).resolve("keys.p12").toString());
    settings.put("KMS_DATA_DIR", Files.createDirectories(home.resolve("data")).toString());
    return listed(own(new NodeInEnclave(settings, home.resolve("work"))).url(), null);
  }

  private Map<String, String> settings(Map<String, String> more) {
    Map<String, String> settings = new HashMap<>(clusterSettings());
    settings.put("KMS_DATA_DIR", "none");
    settings.put("KMS_ALLOW_SINGLE_PROVIDER", "true");
    settings.put("KMS_PEER_ATTESTATION", "observe");
    settings.put("KMS_ATTESTATION_ROOT", NITRO.root());
    settings.put("KMS_ALLOW_PRIVATE_PEERS", "true");
    settings.put("KMS_NODE_TICK_SECONDS", "1");
    settings.put("KMS_GATE_LEASE_SECONDS", "60");
    settings.put("CHAIN_TIMEOUT_SECONDS", "20");
    settings.put("TEE_TIMEOUT_SECONDS", "20");
    // The chain makes blocks only for transactions.
    settings.put("CHAIN_MAX_AGE_SECONDS", "0");
    // Each transaction may move the chain's time ahead by a second.
    settings.put("MAX_CLOCK_SKEW_MS", "3600000");
    settings.putAll(more);
    return settings;
  }

  private Node listed(URI plain, CapsuleEmulator capsule) throws IOException {
    TeeIdentity identity =
        await()
            .atMost(PATIENCE)
            .pollDelay(Duration.ZERO)
            .ignoreException(ToolException.class)
            .until(new NodeClient(plain, Optional.empty())::status, Objects::nonNull);
    Wallet wallet = identity.wallet();
    TeePublicKey key = identity.publicKey();
    URI url = front(call -> call.forwardTo(plain)).url();
    chain.fund(wallet, DevChain.ONE_ETHER);
    BigInteger instance = register(chain.kmsAppId(), wallet, url, key);
    return new Node(new NodeAddress(url, wallet, key), plain, capsule, instance);
  }

  <T extends AutoCloseable> T own(T part) {
    parts.push(part);
    return part;
  }

  /** Stops everything that was started. */
  void stop() throws Exception {
    while (!parts.isEmpty()) {
      parts.pop().close();
    }
  }

  Map<String, String> clusterSettings() {
    return Map.of(
        "NODE_URL", chain.rpc().url().toString(),
        "NOVA_APP_REGISTRY_ADDRESS", chain.appRegistry().address().address(),
        "KMS_REGISTRY_ADDRESS", chain.kmsRegistry().address().address(),
        "KMS_APP_ID", chain.kmsAppId().toString(),
        "KMS_CA_FILE", tls.file().toString());
  }

  /** A running node, with its address behind the front and its record's id. */
  record Node(NodeAddress address, URI plain, CapsuleEmulator capsule, BigInteger instance) {
    String get(String route) {
      Reply reply = new Call("GET", route, Map.of(), new byte[0]).forwardTo(plain);
      return new String(reply.body(), StandardCharsets.UTF_8);
    }

    JsonNode json(String route) {
      return StrictJson.value(get(route));
    }

    /** Waits until it serves, or is closed for {@code reason}, and returns whether it serves. */
    boolean opensUnless(String reason) {
      return await()
          .atMost(PATIENCE)
          .until(
              () -> json("/status").at("/node/reason").asString("open"),
              now -> now.equals("open") || now.equals(reason))
          .equals("open");
    }

    Node serving() {
      opensUnless("open");
      return this;
    }
  }
}
