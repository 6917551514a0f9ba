package io.novakms.contracts;

import static io.novakms.contracts.Solidity.address;
import static io.novakms.contracts.Solidity.assertReverts;
import static io.novakms.contracts.Solidity.number;
import static io.novakms.devnet.DevChain.FIRST_VERSION;
import static io.novakms.devnet.DevChain.OWNER;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.Eip191;
import io.novakms.crypto.SigningAlgorithm;
import io.novakms.crypto.WalletKey;
import io.novakms.devnet.Anvil;
import io.novakms.devnet.AnvilExtension;
import io.novakms.devnet.Contract;
import io.novakms.devnet.DevChain;
import io.novakms.devnet.DevChain.NewInstance;
import io.novakms.model.AppId;
import io.novakms.model.Hex;
import io.novakms.model.PolicyHash;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import io.novakms.proof.AppKeyStatement;
import io.novakms.proof.ClusterKeyStatement;
import io.novakms.registry.InstanceStatus;
import io.novakms.registry.VersionStatus;
import java.math.BigInteger;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.web3j.abi.datatypes.DynamicArray;
import org.web3j.abi.datatypes.DynamicBytes;
import org.web3j.abi.datatypes.DynamicStruct;
import org.web3j.abi.datatypes.Type;
import org.web3j.abi.datatypes.Utf8String;
import org.web3j.abi.datatypes.generated.Bytes32;
import org.web3j.abi.datatypes.generated.Uint32;
import tools.jackson.databind.JsonNode;

/** Which proofs the Solidity verifier accepts, for a cluster of three on a real EVM. */
@ExtendWith(AnvilExtension.class)
class KeyProofVerifierTest {
  private static final CryptoProviders CRYPTO = CryptoProviders.available();
  private static final SecretHash SECRET = new SecretHash("ab".repeat(32));
  private static final PolicyHash POLICY = new PolicyHash("cd".repeat(32));
  private static final AppKeyStatement KEY = key(49, "trésor", "04ee", POLICY, 0);

  private final WalletKey clusterKey = WalletKey.generate(CRYPTO);
  private final WalletKey first = WalletKey.generate(CRYPTO);
  private final WalletKey second = WalletKey.generate(CRYPTO);
  private final WalletKey third = WalletKey.generate(CRYPTO);
  private final Map<WalletKey, BigInteger> instances = new HashMap<>();
  private final Anvil anvil;
  private DevChain chain;
  private Contract verifier;

  KeyProofVerifierTest(Anvil anvil) {
    this.anvil = anvil;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void acceptsAProofWhileAMajorityOfTheMembersEndorsesItsSigner(boolean isOlderRegistry) {
    deploy(isOlderRegistry);

    endorse(0, first, first);
    endorse(0, first);
    assertThat(verifies(KEY)).as("one of three, three times").isFalse();

    endorse(0, second);
    assertThat(verifies(KEY)).as("two of three").isTrue();
    assertThat(isTrue("isClusterKey", address(clusterKey.wallet()))).isTrue();

    chain.setInstanceStatus(instances.get(second), InstanceStatus.STOPPED);
    assertThat(verifies(KEY)).as("one of two").isFalse();

    endorse(0, third);
    assertThat(verifies(KEY)).as("two of two").isTrue();

    join(WalletKey.generate(CRYPTO), FIRST_VERSION);
    join(WalletKey.generate(CRYPTO), FIRST_VERSION);
    assertThat(verifies(KEY)).as("two of four").isFalse();
  }

  @Test
  void countsOnlyVerifiedInstancesOfVersionsThatAreNotRevoked() {
    deploy(false);
    BigInteger version = chain.enrollVersion(chain.kmsAppId(), "2");
    WalletKey fourth = WalletKey.generate(CRYPTO);
    join(fourth, version);
    endorse(0, first, fourth);
    assertThat(verifies(KEY)).as("two of four").isFalse();

    chain.setZkVerified(instances.get(third), false);
    chain.setVersionStatus(chain.kmsAppId(), version, VersionStatus.DEPRECATED);
    assertThat(verifies(KEY)).as("two of three").isTrue();

    chain.setVersionStatus(chain.kmsAppId(), version, VersionStatus.REVOKED);
    assertThat(verifies(KEY)).as("one of two").isFalse();
  }

  @Test
  void stopsAcceptingTheClusterKeyWhenTheSecretsHashChanges() {
    deploy(false);
    endorse(0, first, second);

    chain.resetMasterSecretHash();
    assertThat(verifies(KEY)).isFalse();
    assertReverts(() -> endorse(0, third), "NoMasterSecretHash()");

    setHash(new SecretHash("ef".repeat(32)));
    assertThat(verifies(KEY)).isFalse();
    assertReverts(() -> endorse(0, first), "NotEndorsedByMember(uint256)", number(0));
  }

  @Test
  void rejectsEndorsementByAnInstanceOfAnotherApp() {
    deploy(false);
    WalletKey outsider = WalletKey.generate(CRYPTO);
    AppId app = chain.registerApp("app", Optional.empty(), Optional.empty());
    chain.registerInstance(app, FIRST_VERSION, instance(outsider));

    assertReverts(() -> endorse(0, first, outsider), "NotEndorsedByMember(uint256)", number(1));
  }

  @Test
  void rejectsAlteredStatementsAndOtherSigners() {
    deploy(false);
    endorse(0, first, second);
    DynamicBytes proof = proof(clusterKey, KEY);

    assertThat(isTrue("verify", struct(KEY), proof)).isTrue();
    assertThat(
            List.of(
                key(50, "trésor", "04ee", POLICY, 0),
                key(49, "tresor", "04ee", POLICY, 0),
                key(49, "trésor", "04ef", POLICY, 0),
                key(49, "trésor", "04ee", new PolicyHash("00".repeat(32)), 0),
                key(49, "trésor", "04ee", POLICY, 1)))
        .noneMatch(altered -> isTrue("verify", struct(altered), proof));
    assertThat(isTrue("verify", struct(KEY), proof(first, KEY))).isFalse();
    assertThat(isTrue("verify", struct(KEY), new DynamicBytes(new byte[65]))).isFalse();
    assertThat(isTrue("verify", struct(KEY), new DynamicBytes(new byte[3]))).isFalse();
    assertReverts(() -> verifier.callRaw("addressOf", struct(KEY)), "NotAnEthereumKey()");
  }

  @Test
  void requiresTheLatestGenerationUnlessToldOtherwise() {
    deploy(false);
    endorse(2, first, second);
    AppKeyStatement older = key(49, "k", "04ee", POLICY, 1);
    DynamicBytes proof = proof(clusterKey, older);

    assertThat(verifies(key(49, "k", "04ee", POLICY, 2))).isTrue();
    assertThat(verifies(older)).isFalse();
    assertThat(verifies(key(49, "k", "04ee", POLICY, 3))).isFalse();
    assertThat(isTrue("verifyFromGeneration", struct(older), proof, new Uint32(1))).isTrue();
    assertThat(isTrue("verifyFromGeneration", struct(older), proof, new Uint32(2))).isFalse();
  }

  @Test
  void exampleFeedWithAPinnedVerifierTakesOnlyThePinnedKeysProof() {
    deploy(false);
    JsonNode app = ProofCases.FILE.at("/proofs/genuine");
    Wallet reporter = Wallet.parse(app.get("address").asString());
    AppKeyStatement key = key(49, "reporter", app.get("public_key").asString(), POLICY, 0);
    Contract pinned =
        Contract.deploy(
            chain.rpc(),
            OWNER,
            "PinnedKeyProofVerifier",
            number(chain.chainId()),
            address(chain.kmsRegistry().address()),
            address(clusterKey.wallet()),
            new Uint32(0));
    Bytes32 policy = new Bytes32(Hex.decode(POLICY.hex()));
    Contract feed =
        Contract.deploy(
            chain.rpc(), OWNER, "ExamplePriceFeed", address(pinned.address()), number(49), policy);
    DynamicBytes point = ProofCases.bytes(app.get("public_key"));
    chain.impersonate(reporter);

    feed.send(reporter, "report", number(42), point, new Uint32(0), proof(clusterKey, key));

    assertThat(feed.callRaw("price")).endsWith("002a");
    assertReverts(
        () -> feed.send(reporter, "report", number(1), point, new Uint32(0), proof(first, key)),
        "NotTheAppsKey()");
    assertReverts(
        () -> feed.send(OWNER, "report", number(1), point, new Uint32(0), proof(clusterKey, key)),
        "NotTheAppsKey()");
  }

  @Test
  void malformedProofFailsEvenIfTheMembersEndorsedTheZeroAddress() {
    deploy(false);
    endorse(Wallet.NOBODY, 0, first, second);

    assertThat(isTrue("verify", struct(KEY), new DynamicBytes(new byte[65]))).isFalse();
  }

  @Test
  void recordWithAnotherWalletOrAnUnknownVersionIsNotAMember() {
    deploy(false);
    chain.contradictWallet(instances.get(second), first.wallet());
    chain.moveInstance(instances.get(third), BigInteger.TEN);

    assertReverts(() -> endorse(0, second), "NotEndorsedByMember(uint256)", number(0));
    assertReverts(() -> endorse(0, third), "NotEndorsedByMember(uint256)", number(0));
    join(WalletKey.generate(CRYPTO), FIRST_VERSION);
    endorse(0, first);
    assertThat(verifies(KEY)).as("one of two, listed twice").isFalse();
  }

  @Test
  void listedWalletIsNotAMemberIfItsOwnRecordIsStoppedOrOfAnotherApp() {
    deploy(false);
    chain.setInstanceStatus(instances.get(third), InstanceStatus.STOPPED);
    chain.contradictWallet(instances.get(second), third.wallet());
    assertReverts(() -> endorse(0, third), "NotEndorsedByMember(uint256)", number(0));

    AppId app = chain.registerApp("app", Optional.empty(), Optional.empty());
    chain.registerInstance(app, FIRST_VERSION, instance(third));
    assertReverts(() -> endorse(0, third), "NotEndorsedByMember(uint256)", number(0));

    chain.contradictWallet(instances.get(first), second.wallet());
    assertReverts(() -> endorse(0, second), "NotEndorsedByMember(uint256)", number(0));
  }

  @ParameterizedTest
  @CsvSource({"P256, 04", "SECP256K1, 06"})
  void onlyAnUncompressedSecp256k1KeyHasAnAddress(SigningAlgorithm algorithm, String prefix) {
    deploy(false);
    AppKeyStatement key =
        new AppKeyStatement(
            KEY.app(), "k", algorithm, prefix + "ee".repeat(64), KEY.policyHash(), 0);

    assertReverts(() -> verifier.callRaw("addressOf", struct(key)), "NotAnEthereumKey()");
  }

  @Test
  void deploymentNeedsAKmsRegistryThatNamesAnAppRegistry() {
    deploy(false);
    Contract bare = Contract.deploy(chain.rpc(), OWNER, "KMSRegistry", address(Wallet.NOBODY));
    bare.send(OWNER, "setKmsAppId", number(1));

    assertReverts(
        () -> Contract.deploy(chain.rpc(), OWNER, "KeyProofVerifier", address(bare.address())),
        "ClusterNotConfigured()");
    assertReverts(
        () -> Contract.deploy(chain.rpc(), OWNER, "KeyProofVerifier", address(OWNER)),
        "NotAContract(address)",
        address(OWNER));
  }

  private void deploy(boolean isOlderRegistry) {
    chain = isOlderRegistry ? DevChain.deployLegacy(anvil.url()) : DevChain.deploy(anvil.url());
    Stream.of(first, second, third).forEach(node -> join(node, FIRST_VERSION));
    chain.impersonate(first.wallet());
    setHash(SECRET);
    verifier =
        Contract.deploy(
            chain.rpc(), OWNER, "KeyProofVerifier", address(chain.kmsRegistry().address()));
  }

  private void setHash(SecretHash hash) {
    chain.kmsRegistry().send(first.wallet(), "setMasterSecretHash", new Bytes32(hash.bytes()));
  }

  private void join(WalletKey node, BigInteger version) {
    instances.put(node, chain.registerInstance(chain.kmsAppId(), version, instance(node)));
  }

  private void endorse(long latestGeneration, WalletKey... nodes) {
    endorse(clusterKey.wallet(), latestGeneration, nodes);
  }

  private void endorse(Wallet signer, long latestGeneration, WalletKey... nodes) {
    String text =
        new ClusterKeyStatement(
                BigInteger.valueOf(chain.chainId()),
                chain.kmsRegistry().address(),
                SECRET,
                signer,
                latestGeneration)
            .text();
    List<DynamicBytes> signatures =
        Stream.of(nodes)
            .map(node -> new DynamicBytes(Hex.decode(new Eip191(CRYPTO).sign(node, text))))
            .toList();
    verifier.send(
        OWNER,
        "endorse",
        address(signer),
        new Uint32(latestGeneration),
        new DynamicArray<>(DynamicBytes.class, signatures));
  }

  private boolean verifies(AppKeyStatement key) {
    return isTrue("verify", struct(key), proof(clusterKey, key));
  }

  private boolean isTrue(String function, Type<?>... arguments) {
    return verifier.callRaw(function, arguments).endsWith("1");
  }

  private DynamicBytes proof(WalletKey signer, AppKeyStatement key) {
    byte[] digest = key.digest(BigInteger.valueOf(chain.chainId()), chain.kmsRegistry().address());
    return new DynamicBytes(signer.sign(digest).bytes());
  }

  private static NewInstance instance(WalletKey node) {
    return NewInstance.verified(node.wallet(), "https://node.example", new byte[97]);
  }

  private static AppKeyStatement key(
      long app, String name, String publicKey, PolicyHash policy, long generation) {
    return new AppKeyStatement(
        AppId.of(app),
        name,
        SigningAlgorithm.SECP256K1,
        publicKey,
        Optional.of(policy),
        generation);
  }

  private static DynamicStruct struct(AppKeyStatement key) {
    return new DynamicStruct(
        number(key.app().value()),
        new Utf8String(key.name()),
        new Utf8String(key.algorithm().word()),
        new DynamicBytes(Hex.decode(key.publicKey())),
        new Bytes32(Hex.decode(key.policyHash().orElseThrow().hex())),
        new Uint32(key.generation()));
  }
}
