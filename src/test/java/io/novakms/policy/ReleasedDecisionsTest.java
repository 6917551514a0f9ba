package io.novakms.policy;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.novakms.crypto.KeyDerivation;
import io.novakms.crypto.SigningAlgorithm;
import io.novakms.crypto.SigningKey;
import io.novakms.crypto.StrictJson;
import io.novakms.model.AppId;
import io.novakms.model.Wallet;
import io.novakms.secret.TestSecrets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Policies keep the hashes, addresses and decisions that were recorded from release 1.1.0. */
class ReleasedDecisionsTest {
  private static final Path FILE = Path.of("src/test/resources/released/policies/decisions.jsonl");

  @Test
  void everyPolicyKeepsItsHashAndAddress() throws IOException {
    KeyDerivation keys = TestSecrets.secret(1).keys();

    for (JsonNode line : recorded()) {
      Policy policy = policy(line);
      try (SigningKey key =
          keys.signingKey(AppId.of(49), policy.hash(), SigningAlgorithm.SECP256K1, "k")) {
        assertThat(policy.hash()).hasToString(line.get("policy_hash").textValue());
        assertThat(key.address().orElseThrow()).hasToString(line.get("address").textValue());
      }
    }
  }

  @Test
  void everyRequestKeepsItsDecisionAndTheFieldThatFails() throws IOException {
    int requests = 0;
    for (JsonNode line : recorded()) {
      for (JsonNode example : line.path("requests")) {
        assertThat(decision(policy(line), example))
            .as("%s under %s", example, line.get("policy_json"))
            .isEqualTo(example.get("decision").textValue());
        requests++;
      }
    }

    assertThat(requests).isGreaterThan(400);
  }

  /** Returns "allowed", or the end of the denial's message without the reason after the field. */
  private static String decision(Policy policy, JsonNode example) {
    try {
      policy.checkSignable(
          SharedEvaluations.signable(example.get("request")),
          () -> Wallet.NOBODY,
          Instant.ofEpochSecond(example.get("block_time").longValue()));
      return "allowed";
    } catch (PolicyDeniedException e) {
      return e.getMessage().replaceAll("^.*?; |: .*$", "");
    }
  }

  private static Policy policy(JsonNode line) {
    return Policy.parse(StrictJson.value(line.get("policy_json").textValue()));
  }

  private static List<JsonNode> recorded() throws IOException {
    return Files.readAllLines(FILE).stream().map(StrictJson::value).toList();
  }
}
