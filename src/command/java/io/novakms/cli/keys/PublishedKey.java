package io.novakms.cli.keys;

import io.novakms.cli.CommandException;
import io.novakms.cli.ExitCode;
import io.novakms.cli.Output;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.Eip191;
import io.novakms.crypto.SigningAlgorithm;
import io.novakms.crypto.WalletKey;
import io.novakms.crypto.WalletSignature;
import io.novakms.http.message.Fields;
import io.novakms.model.AppId;
import io.novakms.model.Hex;
import io.novakms.model.KmsException;
import io.novakms.model.PolicyHash;
import io.novakms.model.Wallet;
import io.novakms.policy.Policy;
import io.novakms.proof.AppKeyStatement;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.JsonNode;

/**
 * A response of {@code POST /kms/public-key} with a proof, whose parts agree with each other and
 * whose signature is {@code signer}'s. Whether that is the cluster key is for {@link Endorsements}
 * to find out.
 *
 * @param policy empty if the key has no policy, or if only its hash was published
 */
record PublishedKey(
    AppKeyStatement statement,
    Optional<Policy> policy,
    BigInteger chainId,
    Wallet kmsRegistry,
    Wallet signer) {
  private static final int HASH_BYTES = 32;
  private static final int POINT_BYTES = 65;
  private static final long MAX_GENERATION = 0xffff_ffffL;

  /**
   * Parses and checks {@code json}.
   *
   * @throws CommandException with {@link ExitCode#REFUSED} if it is malformed or was altered
   */
  static PublishedKey parse(JsonNode json) {
    require(json.path("proof").isObject(), "it has no member 'proof'");
    for (String optional : List.of("generation", "address", "policy_hash", "policy")) {
      require(!json.path(optional).isNull(), "'" + optional + "' must not be null");
    }
    try {
      JsonNode proof = json.get("proof");
      PublishedKey key =
          new PublishedKey(
              statement(json),
              Optional.ofNullable(json.get("policy")).map(Policy::parse),
              new BigInteger(proof.path("chain_id").asString("")),
              Wallet.parse(proof.path("kms_registry").asString("")),
              Wallet.parse(proof.path("signer").asString("")));
      key.check(json);
      return key;
    } catch (KmsException e) {
      throw invalid(e.getMessage());
    } catch (IllegalArgumentException e) {
      throw invalid("a number, an address or hex is missing or malformed");
    }
  }

  private static AppKeyStatement statement(JsonNode json) {
    Fields fields = new Fields(json);
    return new AppKeyStatement(
        AppId.parse(json.path("app_id").asString("")),
        fields.text("key"),
        SigningAlgorithm.of(fields.text("algorithm"))
            .orElseThrow(() -> invalid("its algorithm is unknown")),
        Hex.encode(Hex.decode(fields.text("public_key"))),
        Optional.ofNullable(json.get("policy_hash"))
            .map(hash -> new PolicyHash(Hex.encode(Hex.decode(hash.asString(""), HASH_BYTES))))
            .filter(hash -> !hash.equals(AppKeyStatement.NO_POLICY)),
        fields.number("generation", 0, 0, MAX_GENERATION));
  }

  /** The address and the policy are not signed themselves, so they are computed again. */
  private void check(JsonNode json) {
    WalletSignature signature = WalletSignature.parse(json.at("/proof/signature").asString(""));
    Wallet recovered =
        new Eip191(CryptoProviders.available())
            .recover(statement.digest(chainId, kmsRegistry), signature);
    require(recovered.equals(signer), "its signature does not match its content");
    require(
        policy.isEmpty() || policy.map(Policy::hash).equals(statement.policyHash()),
        "'policy' is not the policy whose hash is signed");
    require(
        !json.has("address")
            || address().equals(Optional.of(Wallet.parse(json.get("address").asString("")))),
        "'address' is not the address of the signed public key");
  }

  /** Returns the Ethereum address; empty unless the algorithm is secp256k1. */
  Optional<Wallet> address() {
    if (statement.algorithm() != SigningAlgorithm.SECP256K1) {
      return Optional.empty();
    }
    byte[] point = Hex.decode(statement.publicKey(), POINT_BYTES);
    return Optional.of(WalletKey.walletOf(Arrays.copyOfRange(point, 1, POINT_BYTES)));
  }

  /** Prints the key and explains its policy. */
  void describe(Output output) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("app", statement.app().toString()));
    rows.add(List.of("key", SignedText.shown(statement.name())));
    rows.add(List.of("algorithm", statement.algorithm().word()));
    rows.add(List.of("generation", Long.toString(statement.generation())));
    address().ifPresent(address -> rows.add(List.of("address", address.address())));
    rows.add(List.of("public key", statement.publicKey()));
    rows.add(List.of("policy hash", statement.policyHash().map(Object::toString).orElse("none")));
    rows.add(List.of("cluster key", signer.address()));
    output.table(rows);
    if (policy.isPresent()) {
      PolicySentences.of(policy.get(), TokenUnits.WELL_KNOWN).forEach(output::line);
      PolicyWarnings.of(policy.get()).forEach(warning -> output.line("Warning: " + warning));
    } else if (statement.policyHash().isPresent()) {
      output.line("The policy is not included, so what the key may sign is unknown.");
    } else {
      output.line("The key has no policy: every version of the app may sign anything with it.");
    }
  }

  static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw invalid(otherwise);
    }
  }

  static CommandException invalid(String reason) {
    return CommandException.refused("The proof is not valid: " + reason);
  }
}
