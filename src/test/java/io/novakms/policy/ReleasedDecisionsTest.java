package io.novakms.policy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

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
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Policies keep the hashes, addresses and decisions that were recorded from releases. */
class ReleasedDecisionsTest {
  private static final Path DIRECTORY = Path.of("src/test/resources/released/policies");

  @Test
  void everyPolicyKeepsItsHashAndAddress() throws IOException {
    KeyDerivation keys = TestSecrets.secret(1).keys();

    for (JsonNode line : recorded()) {
      Policy policy = policy(line);
      try (SigningKey key =
          keys.signingKey(AppId.of(49), policy.hash(), SigningAlgorithm.SECP256K1, "k")) {
        assertThat(policy.hash()).hasToString(line.get("policy_hash").stringValue());
        assertThat(key.address().orElseThrow()).hasToString(line.get("address").stringValue());
      }
    }
  }

  @Test
  void everyRequestKeepsItsDecisionAndTheFieldThatFails() throws IOException {
    int requests = 0;
    for (JsonNode line : recorded()) {
      for (JsonNode example : line.path("requests")) {
        assertThat(decision(line, example))
            .as("%s under %s", example, line.get("policy_json"))
            .isEqualTo(example.get("decision").stringValue());
        requests++;
      }
    }

    assertThat(requests).isGreaterThan(560);
  }

  @Test
  void everyAttestedImageKeepsItsDecision() throws IOException {
    int images = 0;
    for (JsonNode line : recorded()) {
      for (JsonNode image : line.path("images")) {
        String measurement = image.get("measurement").stringValue();
        String signer = image.get("signer").stringValue();
        Throwable denial = catchThrowable(() -> policy(line).checkAttested(measurement, signer));

        assertThat(denial == null).as("%s", image).isEqualTo(image.get("allowed").booleanValue());
        images++;
      }
    }

    assertThat(images).isEqualTo(9);
  }

  /** Returns "allowed" with the charges, or the rule and the field that the denial names. */
  private static String decision(JsonNode line, JsonNode example) {
    try {
      return policy(line)
          .checkSignable(
              SharedEvaluations.signable(example.get("request")),
              () -> Wallet.parse(line.path("self").asString(Wallet.NOBODY.address())),
              Instant.ofEpochSecond(example.get("block_time").longValue()))
          .stream()
          .map(charge -> " " + charge.budget().name() + "=" + charge.amount())
          .collect(Collectors.joining("", "allowed", ""));
    } catch (PolicyDeniedException e) {
      return e.getMessage().replaceAll("^.*?; |: .*$", "");
    }
  }

  private static Policy policy(JsonNode line) {
    return Policy.parse(StrictJson.value(line.get("policy_json").stringValue()));
  }

  private static List<JsonNode> recorded() throws IOException {
    List<JsonNode> lines = new ArrayList<>();
    for (String file : List.of("decisions.jsonl", "decisions-1.2.0.jsonl")) {
      Files.readAllLines(DIRECTORY.resolve(file))
          .forEach(line -> lines.add(StrictJson.value(line)));
    }
    return lines;
  }
}
