package io.novakms.cli.keys;

import static io.novakms.policy.PolicyVectors.SPECIFIED;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.cli.TestShell;
import io.novakms.cli.TestShell.Result;
import io.novakms.config.Pem;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.StrictJson;
import io.novakms.crypto.WalletKey;
import io.novakms.dev.DevCluster;
import io.novakms.dev.DevSetup;
import io.novakms.model.Hex;
import io.novakms.model.Wallet;
import io.novakms.testing.Payments;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** {@code nova-kms key show} and {@code nova-kms key verify} against a real node. */
class KeyCommandsTest {
  private static DevCluster dev;
  private static Path policyFile;
  private static JsonNode published;

  @BeforeAll
  static void publishAProof(@TempDir Path directory) throws IOException {
    dev = new DevSetup().start();
    policyFile =
        Files.writeString(
            directory.resolve("policy.json"), SPECIFIED.at("/policies/0/policy") + "");
    published =
        owner().run("key", "show", "treasury", "--app", 2, "--policy", policyFile, "--json").json();
  }

  @AfterAll
  static void stop() {
    dev.close();
  }

  @Test
  void anyoneVerifiesWhatTheOwnerPublished() {
    Result result =
        outsider(published).run("key", "verify", "-", "--app", 2, "--policy", policyFile).ok();

    assertThat(published.has("bound")).isFalse();
    assertThat(result.out())
        .contains(
            "The proof is valid: 1 of 1 members",
            published.get("address").asString(),
            SPECIFIED.at("/policies/0/policy_hash").asString(),
            "it may call transfer(address,uint256)");
  }

  @ParameterizedTest
  @ValueSource(strings = {"secp256k1", "p256", "p384", "ed25519", "ml-dsa-65", "ml-dsa-87"})
  void keyWithoutAPolicyIsShownAndVerified(String algorithm) {
    JsonNode proof =
        owner().run("key", "show", "k", "--app", 2, "--algorithm", algorithm, "--json").json();

    assertThat(
            outsider(proof).run("key", "verify", "-", "--app=2", "--json").json().get("public_key"))
        .isEqualTo(proof.get("public_key"));
    assertThat(outsider(proof).run("key", "verify", "-", "--app=2").ok().out())
        .contains("has no policy");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{\"app_id\": 3} | its signature does not match",
        "{\"key\": \"other\"} | its signature does not match",
        "{\"generation\": 1} | its signature does not match",
        "{\"address\": \"0x1111111111111111111111111111111111111111\"} | 'address' is not",
        "{\"policy\": {\"policy\": 1, \"callers\": {\"min_version\": 1}}} | 'policy' is not",
        "{\"public_key\": \"zz\"} | malformed",
        "{\"proof\": null} | no member 'proof'"
      })
  void rejectsAnAlteredProof(String change, String reason) {
    assertInvalid(published.asObject().deepCopy().setAll(StrictJson.object(change)), reason);
  }

  @ParameterizedTest
  @CsvSource({
    "0, false, only 0 of 1 members",
    "1, false, is for chain",
    "0, true, another cluster"
  })
  void rejectsAProofThatAnotherKeySigned(int chainOffset, boolean isElsewhere, String reason) {
    PublishedKey genuine = PublishedKey.parse(published);
    WalletKey other = WalletKey.generate(CryptoProviders.available());
    BigInteger chainId = genuine.chainId().add(BigInteger.valueOf(chainOffset));
    Wallet registry = isElsewhere ? other.wallet() : genuine.kmsRegistry();
    ObjectNode forged = published.asObject().deepCopy();
    forged
        .withObject("/proof")
        .put("chain_id", chainId)
        .put("kms_registry", registry.address())
        .put("signer", other.wallet().address())
        .put("signature", other.sign(genuine.statement().digest(chainId, registry)).hex());

    assertInvalid(forged, reason);
  }

  @Test
  void zeroHashDoesNotMakeAnUnrestrictedKeyLookRestricted() {
    ObjectNode proof =
        owner().run("key", "show", "k", "--app", 2, "--json").json().asObject().deepCopy();
    proof.put("policy_hash", "0x" + "00".repeat(32));

    assertThat(outsider(proof).run("key", "verify", "-", "--app=2").ok().out())
        .contains("has no policy");
  }

  @Test
  void rejectsAValidProofOfAnotherAppOrPolicy() {
    JsonNode unrestricted = owner().run("key", "show", "treasury", "--app", 2, "--json").json();

    assertThat(outsider(published).run("key", "verify", "-").err())
        .contains("Missing required option: '--app=ID'");
    assertThat(outsider(published).run("key", "verify", "-", "--app", 3).err())
        .contains("it is for app 2");
    assertThat(
            outsider(unrestricted)
                .run("key", "verify", "-", "--app=2", "--policy", policyFile)
                .status())
        .isEqualTo(1);
  }

  @Test
  void showsUsageButKeepsItOutOfThePublishedProof(@TempDir Path directory) throws IOException {
    Payments agent = new Payments("agent", 100, 86_400);
    Path policy = Files.writeString(directory.resolve("policy.json"), agent.policy().toString());
    Path keys = Path.of(dev.description().at("/apps/0/wallet_key_file").asString()).getParent();
    owner()
        .piping(agent.pay(1, 60).get("transaction").toString())
        .run("sign", "agent", "--app-keys", keys, "--policy", policy, "--transaction", "-")
        .ok();

    assertThat(owner().run("key", "show", "agent", "--app", 2, "--policy", policy).ok().out())
        .containsPattern("budget +used +remaining +maximum\\Rether +60 +40 +100");
    assertThat(
            owner()
                .run("key", "show", "agent", "--app", 2, "--policy", policy, "--json")
                .json()
                .has("budgets"))
        .isFalse();
  }

  @ParameterizedTest
  @CsvSource({
    "secp256k1, 1.3.132.0.10",
    "p256, 1.2.840.10045.3.1.7",
    "p384, 1.3.132.0.34",
    "ed25519, 1.3.101.112",
    "ml-dsa-65, 2.16.840.1.101.3.4.3.18",
    "ml-dsa-87, 2.16.840.1.101.3.4.3.19"
  })
  void pemHoldsTheKeyAndNamesItsCurve(String algorithm, String curve) {
    JsonNode proof =
        owner().run("key", "show", "k", "--app", 2, "--algorithm", algorithm, "--json").json();

    String pem =
        owner().run("key", "show", "k", "--app", 2, "--algorithm", algorithm, "--pem").ok().out();

    SubjectPublicKeyInfo key =
        SubjectPublicKeyInfo.getInstance(Pem.blocks(pem.getBytes(UTF_8)).get(0).der());
    AlgorithmIdentifier kind = key.getAlgorithm();
    assertThat(Objects.requireNonNullElse(kind.getParameters(), kind.getAlgorithm()))
        .hasToString(curve);
    assertThat(key.getPublicKeyData().getBytes())
        .isEqualTo(Hex.decode(proof.get("public_key").asString()));
  }

  @Test
  void pemAndJsonExcludeEachOther() {
    assertThat(owner().run("key", "show", "k", "--app", 2, "--pem", "--json").err())
        .contains("Choose one");
  }

  @Test
  void pinWithoutSettingsAsksForTheMinimumGeneration() {
    String pin = published.at("/proof/signer").asString();

    Result result =
        new TestShell()
            .piping(published.toString())
            .run("key", "verify", "-", "--app=2", "--cluster-key", pin);

    assertThat(result.status()).isNotZero();
    assertThat(result.err()).contains("--settings", "--min-generation 0");
  }

  private static void assertInvalid(JsonNode proof, String reason) {
    Result result = outsider(proof).run("key", "verify", "-", "--app=2");

    assertThat(result.status()).isEqualTo(1);
    assertThat(result.err()).contains("The proof is not valid", reason);
  }

  private static TestShell outsider(JsonNode proof) {
    return new TestShell()
        .with("NOVA_KMS_SETTINGS", DevSetup.settingsFile(dev))
        .piping(proof.toString());
  }

  private static TestShell owner() {
    return new TestShell()
        .with("NOVA_KMS_SETTINGS", DevSetup.settingsFile(dev))
        .with("NOVA_KMS_KEY_FILE", dev.description().at("/owner/key_file").asString());
  }
}
