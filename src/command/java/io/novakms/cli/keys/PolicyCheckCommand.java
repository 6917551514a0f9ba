package io.novakms.cli.keys;

import io.novakms.cli.ExitCode;
import io.novakms.cli.Output;
import io.novakms.cli.Subcommand;
import io.novakms.crypto.SigningAlgorithm;
import io.novakms.model.Wallet;
import io.novakms.policy.Charge;
import io.novakms.policy.Policy;
import io.novakms.policy.PolicyDeniedException;
import io.novakms.signing.EthereumTransaction;
import io.novakms.signing.Signable;
import io.novakms.signing.TypedData;
import io.novakms.tool.ToolException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.node.ObjectNode;

/** Explains a policy, and tests a request against it with the evaluator that nodes use. */
@Command(
    name = "check",
    description = {
      "Explain a policy, print its hash and warn about hazards.",
      "It needs no cluster. A request to test is checked against the rules, not against 'callers';"
          + " the exit code is 1 if it is denied. Budgets are taken to be unused."
    },
    footer = {
      "  nova-kms policy check policy.json --strict",
      "  nova-kms policy check policy.json --transaction transfer.json"
    })
final class PolicyCheckCommand extends Subcommand {
  @Parameters(paramLabel = "FILE", description = "The policy in JSON, or - for standard input.")
  private Path file;

  @Option(names = "--strict", description = "Exit with 1 if there is a warning.")
  private boolean isStrict;

  @ArgGroup private Request request;

  @Option(
      names = "--time",
      paramLabel = "TIME",
      description = "The chain's time for the test, such as 2027-01-31T12:00:00Z. Default: now.")
  private Instant time;

  @Option(
      names = "--address",
      paramLabel = "ADDRESS",
      description = "The key's own address, for a test of a policy that contains \"self\".")
  private Wallet address;

  @Option(
      names = "--decimals",
      paramLabel = "TOKEN=N",
      description =
          "A token's address and decimals, to state prices in whole tokens. Repeat it for several.")
  private Map<Wallet, Integer> decimals = new LinkedHashMap<>();

  /** The request to test. */
  private static final class Request {
    @Option(names = "--transaction", paramLabel = "FILE", description = "Test this transaction.")
    private Path transaction;

    @Option(names = "--typed-data", paramLabel = "FILE", description = "Test this typed data.")
    private Path typedData;

    @Option(names = "--message", paramLabel = "TEXT", description = "Test this message.")
    private String message;
  }

  @Override
  protected ExitCode run() {
    Policy policy = Policy.parse(input().json(file));
    List<String> explanation = PolicySentences.of(policy, tokens());
    List<String> warnings = PolicyWarnings.of(policy);

    ObjectNode json = Output.object().put("policy_hash", policy.hash().toString());
    json.set("policy", policy.json());
    explanation.forEach(json.putArray("explanation")::add);
    warnings.forEach(json.putArray("warnings")::add);
    List<String> lines = new ArrayList<>(explanation);
    warnings.forEach(warning -> lines.add("Warning: " + warning));
    lines.add("Policy hash: " + policy.hash());
    if (request != null) {
      lines.add(test(policy, signable(), json));
    }
    output().result(json, lines);
    boolean isAllowed = request == null || json.path("allowed").booleanValue(false);
    return ExitCode.okIf(isAllowed && (!isStrict || warnings.isEmpty()));
  }

  private TokenUnits tokens() {
    TokenUnits tokens = TokenUnits.WELL_KNOWN;
    for (Map.Entry<Wallet, Integer> token : decimals.entrySet()) {
      tokens = tokens.with(token.getKey(), token.getValue());
    }
    return tokens;
  }

  private Signable signable() {
    if (request.transaction != null) {
      return EthereumTransaction.parse(input().json(request.transaction));
    }
    if (request.typedData != null) {
      return TypedData.parse(input().json(request.typedData));
    }
    return Signable.message(
        SigningAlgorithm.SECP256K1, request.message.getBytes(StandardCharsets.UTF_8));
  }

  private Wallet self() {
    if (address == null) {
      throw new ToolException(
          "the policy compares an address with \"self\". Pass the key's address with --address");
    }
    return address;
  }

  /** Adds the verdict on {@code signable} to {@code json}, and returns it as text. */
  private String test(Policy policy, Signable signable, ObjectNode json) {
    List<Charge> charges;
    try {
      charges = policy.checkSignable(signable, this::self, time == null ? Instant.now() : time);
    } catch (PolicyDeniedException e) {
      return denied(json, SignedText.shown(e.messageWithValues()));
    }
    for (Charge charge : charges) {
      if (charge.amount().compareTo(charge.budget().max()) > 0) {
        return denied(json, "it costs more than the whole budget '" + charge.budget().name() + "'");
      }
    }
    json.put("allowed", true);
    StringBuilder text = new StringBuilder("Allowed.");
    for (Charge charge : charges) {
      json.withObjectProperty("charges").put(charge.budget().name(), charge.amount().toString());
      text.append(" It charges %s to '%s'.".formatted(charge.amount(), charge.budget().name()));
    }
    return text.toString();
  }

  private static String denied(ObjectNode json, String reason) {
    json.put("allowed", false).put("reason", reason);
    return "Denied: " + reason;
  }
}
