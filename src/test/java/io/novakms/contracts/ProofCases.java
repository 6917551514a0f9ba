package io.novakms.contracts;

import static io.novakms.contracts.Solidity.address;
import static io.novakms.contracts.Solidity.number;
import static io.novakms.devnet.DevChain.FIRST_VERSION;
import static io.novakms.devnet.DevChain.OWNER;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.cli.TestShell;
import io.novakms.cli.TestShell.Result;
import io.novakms.devnet.Contract;
import io.novakms.devnet.DevChain;
import io.novakms.devnet.DevChain.NewInstance;
import io.novakms.model.Hex;
import io.novakms.model.Wallet;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Named;
import org.web3j.abi.datatypes.Address;
import org.web3j.abi.datatypes.DynamicBytes;
import org.web3j.abi.datatypes.DynamicStruct;
import org.web3j.abi.datatypes.Utf8String;
import org.web3j.abi.datatypes.generated.Bytes32;
import org.web3j.abi.datatypes.generated.Uint32;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/** Builds the clusters of {@code vectors/proofs.json}, which all five verifiers share, on anvil. */
public final class ProofCases {
  static final JsonNode FILE = read();

  private static final Wallet DEPLOYER = Wallet.parse(FILE.get("deployer").asString());

  final DevChain chain;
  final Contract kmsRegistry;

  private final DevChain other;

  /** Deploys {@code KMSRegistry} at the cases' address, with the app registry of {@code chain}. */
  ProofCases(DevChain chain) {
    this.chain = chain;
    other = DevChain.deploy(chain.rpc().url());
    chain.impersonate(DEPLOYER);
    kmsRegistry =
        Contract.deploy(
            chain.rpc(), DEPLOYER, "KMSRegistry", address(chain.appRegistry().address()));
    kmsRegistry.send(DEPLOYER, "setKmsAppId", number(chain.kmsAppId().value()));
    assertThat(kmsRegistry.address().address()).isEqualTo(FILE.get("kms_registry").asString());
  }

  static Stream<Named<JsonNode>> all() {
    return StreamSupport.stream(FILE.get("cases").spliterator(), false)
        .map(known -> Named.of(known.get("name").asString(), known));
  }

  /** Returns a copy of the case with this name. */
  static ObjectNode named(String name) {
    return all()
        .filter(known -> known.getName().equals(name))
        .findFirst()
        .orElseThrow()
        .getPayload()
        .asObject()
        .deepCopy();
  }

  static ObjectNode proofOf(JsonNode known) {
    ObjectNode proof = FILE.get("proofs").get(known.get("proof").asString()).asObject().deepCopy();
    return known.has("change") ? proof.setAll((ObjectNode) known.get("change")) : proof;
  }

  /** Returns the member's response, or a missing node if it is silent. */
  static JsonNode endorsementOf(JsonNode member) {
    return FILE.get("endorsements").path(member.path("says").asString());
  }

  /** Registers the members at the URLs that {@code serve} returns, and sets the hash. */
  void arrange(JsonNode known, Function<JsonNode, String> serve) {
    register(chain, known.get("members"), serve);
    register(other, known.path("redirected"), serve);
    // The owner needs no member for this: a registry of their own is enough.
    NewInstance setter = new NewInstance(DEPLOYER, "", new byte[0], false);
    other.registerInstance(other.kmsAppId(), FIRST_VERSION, setter);
    pointTo(other);
    if (!known.get("hash").asString().equals("zero")) {
      String hash = FILE.get("hashes").get(known.get("hash").asString()).asString();
      kmsRegistry.send(DEPLOYER, "setMasterSecretHash", new Bytes32(Hex.decode(hash)));
    }
    if (!known.has("redirected")) {
      pointTo(chain);
    }
  }

  /** Runs {@code key verify} with the options of a case, and with {@code more}. */
  Result command(JsonNode known, Object... more) {
    TestShell shell = new TestShell().piping(proofOf(known).toString());
    if (!known.has("offline")) {
      shell
          .with("NODE_URL", chain.rpc().url())
          .with("NOVA_APP_REGISTRY_ADDRESS", chain.appRegistry().address())
          .with("KMS_REGISTRY_ADDRESS", kmsRegistry.address())
          .with("KMS_APP_ID", chain.kmsAppId());
    }
    List<Object> words = new ArrayList<>(List.of("key", "verify", "-", "--app=49"));
    for (String option : List.of("cluster_key", "min_generation")) {
      if (known.has(option)) {
        words.add("--" + option.replace('_', '-') + "=" + known.get(option).asString());
      }
    }
    words.addAll(List.of(more));
    return shell.run(words.toArray());
  }

  Contract pinned(String clusterKey, long minGeneration) {
    return Contract.deploy(
        chain.rpc(),
        OWNER,
        "PinnedKeyProofVerifier",
        number(chain.chainId()),
        address(kmsRegistry.address()),
        new Address(clusterKey),
        new Uint32(minGeneration));
  }

  /** Returns the key of a published proof as the contracts take it. */
  public static DynamicStruct struct(JsonNode proof) {
    return new DynamicStruct(
        number(proof.get("app_id").asLong()),
        new Utf8String(proof.get("key").asString()),
        new Utf8String(proof.get("algorithm").asString()),
        bytes(proof.get("public_key")),
        new Bytes32(Hex.decode(proof.path("policy_hash").asString("00".repeat(32)))),
        new Uint32(proof.get("generation").asLong()));
  }

  /** Returns a hex string as an argument of a contract. */
  public static DynamicBytes bytes(JsonNode hex) {
    return new DynamicBytes(Hex.decode(hex.asString()));
  }

  private void pointTo(DevChain registry) {
    kmsRegistry.send(DEPLOYER, "setNovaAppRegistry", address(registry.appRegistry().address()));
  }

  private static void register(DevChain on, JsonNode members, Function<JsonNode, String> serve) {
    for (JsonNode member : members) {
      NewInstance instance =
          new NewInstance(
              Wallet.parse(FILE.get("wallets").get(member.get("node").asString()).asString()),
              member.has("url") ? member.get("url").asString() : serve.apply(member),
              Hex.decode(member.path("tee_pubkey").asString(FILE.get("tee_pubkey").asString())),
              member.path("verified").asBoolean(true));
      on.registerInstance(on.kmsAppId(), FIRST_VERSION, instance);
    }
  }

  private static JsonNode read() {
    try (InputStream json = ProofCases.class.getResourceAsStream("/vectors/proofs.json")) {
      return new ObjectMapper().readTree(json);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
