package io.novakms.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.novakms.dev.capsule.CapsuleEmulator;
import io.novakms.dev.capsule.EnclaveImage;
import io.novakms.devnet.Anvil;
import io.novakms.devnet.AnvilExtension;
import io.novakms.registry.InstanceStatus;
import io.novakms.security.Platform.Node;
import io.novakms.tee.TeeIdentity;
import io.novakms.testing.ClientJars;
import io.novakms.testing.Jvm;
import io.novakms.testing.Program;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * The three client libraries, after the registries' owner has replaced the cluster with its own.
 * Each program prints whether it obtained a key, and whether it accepted the forged proof.
 */
@Tag("ci")
@ExtendWith(AnvilExtension.class)
class PinnedLibrariesIT {
  private static final String PYTHON =
      """
      import os
      from nova_kms import InvalidProof, NovaKms, Refused, Registry, verify_key_proof
      env = lambda name: os.environ.get("NOVA_KMS_CLIENT_" + name)
      try:
          print(len(NovaKms.configured().derive("database")))
      except Refused as refusal:
          print(refusal.code)
      registry = Registry(env("REGISTRY"), int(env("KMS_APP_ID")), env("RPC_URL"))
      try:
          proof, app = os.environ["PROOF"], int(os.environ["APP"])
          verify_key_proof(proof, registry, app_id=app, cluster_key=os.environ.get("PIN"), ca=env("CA_FILE"))
          print("valid")
      except InvalidProof:
          print("invalid")
      """;
  private static final String TYPESCRIPT =
      """
      const kms = require('./clients/typescript');
      const env = (name) => process.env[`NOVA_KMS_CLIENT_${name}`];
      const registry = new kms.Registry({
        address: env('REGISTRY'), kmsAppId: env('KMS_APP_ID'), rpcUrl: env('RPC_URL') });
      const options = { appId: process.env.APP, clusterKey: process.env.PIN, caFile: env('CA_FILE') };
      kms.NovaKms.configured().derive('database')
        .then((key) => console.log(`${key.length}`), (e) => console.log(e.code))
        .then(() => kms.verifyKeyProof(JSON.parse(process.env.PROOF), registry, options))
        .then(() => 'valid', (e) => (e instanceof kms.InvalidProof ? 'invalid' : e))
        .then(console.log);
      """;
  private static final String JAVA =
      """
      import io.novakms.client.*;

      class Pinned {
        public static void main(String[] arguments) {
          try {
            System.out.println(NovaKms.configured().derive("database").length);
          } catch (NovaKmsException.Refused refusal) {
            System.out.println(((NodeException) refusal.getCause()).code());
          }
          var verifier = KeyProofVerifier.of(java.net.URI.create(env("RPC_URL")), arguments[0],
              env("REGISTRY"), new java.math.BigInteger(env("KMS_APP_ID")));
          String pin = System.getenv("PIN");
          try {
            (pin == null ? verifier : verifier.withClusterKey(pin))
                .verify(KeyProof.parse(System.getenv("PROOF")),
                    new java.math.BigInteger(System.getenv("APP")));
            System.out.println("valid");
          } catch (NovaKmsException.InvalidProof e) {
            System.out.println("invalid");
          }
        }

        static String env(String name) {
          return System.getenv("NOVA_KMS_CLIENT_" + name);
        }
      }
      """;

  private static Platform platform;
  private static Map<String, String> environment;
  private static String pin;

  @BeforeAll
  static void replaceTheCluster(Anvil anvil, @TempDir Path directory) throws IOException {
    platform = new Platform(anvil.url(), directory);
    Map<String, String> generating = Map.of("KMS_BOOTSTRAP", "generate");
    Node genuine = platform.node(EnclaveImage.named("genuine"), generating).serving();
    pin = genuine.json("/.well-known/cluster-key").path("signer").asString();
    CapsuleEmulator app = platform.enclave(EnclaveImage.named("app"));
    TeeIdentity instance = app.identity().identity();
    platform.register(platform.app, instance.wallet(), app.url(), instance.publicKey());

    platform.chain.setInstanceStatus(genuine.instance(), InstanceStatus.STOPPED);
    platform.chain.resetMasterSecretHash();
    platform.node(EnclaveImage.named("hostile"), generating).serving();
    environment =
        Map.of(
            "APP", platform.app.toString(),
            "PROOF",
                platform
                    .shell()
                    .run("key", "show", "k", "--app", platform.app, "--json")
                    .json()
                    .toString(),
            "NOVA_KMS_CLIENT_VIA", "nodes",
            "NOVA_KMS_CLIENT_CLUSTER_KEY", "none",
            "NOVA_KMS_CLIENT_RPC_URL", platform.chain.rpc().url().toString(),
            "NOVA_KMS_CLIENT_REGISTRY", platform.chain.appRegistry().address().address(),
            "NOVA_KMS_CLIENT_KMS_APP_ID", platform.chain.kmsAppId().toString(),
            "NOVA_KMS_CLIENT_CAPSULE_URL", app.url().toString(),
            "NOVA_KMS_CLIENT_CA_FILE", platform.tls.file().toString());
  }

  @AfterAll
  static void stop() throws Exception {
    platform.stop();
  }

  @Test
  void pythonIsDeceivedOnlyWithoutThePin() throws Exception {
    String python = System.getProperty("kms.python", "");
    assumeFalse(python.isEmpty(), "the client for Python was NOT tested: see -Dkms.python");

    assertDeceivedOnlyWithoutThePin(List.of(python, "-c", PYTHON));
  }

  @Test
  void typeScriptIsDeceivedOnlyWithoutThePin() throws Exception {
    assumeTrue(
        Files.isDirectory(Path.of("clients", "typescript", "dist")),
        "the client for TypeScript was NOT tested: build it first");

    assertDeceivedOnlyWithoutThePin(List.of("node", "-e", TYPESCRIPT));
  }

  @Test
  void javaIsDeceivedOnlyWithoutThePin() throws Exception {
    Path source = Files.writeString(platform.directory.resolve("Pinned.java"), JAVA);
    String jars =
        ClientJars.all().stream()
            .map(Path::toString)
            .collect(Collectors.joining(File.pathSeparator));

    assertDeceivedOnlyWithoutThePin(
        Jvm.line(
            List.of(
                "-Djavax.net.ssl.trustStore=" + trustStore(),
                "-Djavax.net.ssl.trustStorePassword=unused",
                "-cp",
                jars,
                source.toString(),
                platform.chain.kmsRegistry().address().address())));
  }

  private static Path trustStore() throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    store.setCertificateEntry("ca", platform.tls.certificate());
    Path file = platform.directory.resolve("trust.p12");
    try (OutputStream out = Files.newOutputStream(file)) {
      store.store(out, "unused".toCharArray());
    }
    return file;
  }

  private static void assertDeceivedOnlyWithoutThePin(List<String> command)
      throws IOException, InterruptedException {
    Map<String, String> pinned = new HashMap<>(environment);
    pinned.put("NOVA_KMS_CLIENT_CLUSTER_KEY", pin);
    pinned.put("PIN", pin);

    assertThat(new Program(command, Path.of(""), environment).run(Platform.PATIENCE).lines())
        .endsWith("32", "valid");
    assertThat(new Program(command, Path.of(""), pinned).run(Platform.PATIENCE).lines())
        .endsWith("not_certified", "invalid");
  }
}
