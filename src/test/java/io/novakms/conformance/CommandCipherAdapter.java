package io.novakms.conformance;

import io.novakms.cli.ExitCode;
import io.novakms.cli.TestShell;
import io.novakms.cli.TestShell.Result;
import io.novakms.crypto.StrictJson;
import io.novakms.dev.AppKeyFiles;
import io.novakms.model.Wallet;
import io.novakms.policy.Policy;
import io.novakms.tool.ChannelUse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The commands {@code nova-kms encrypt} and {@code decrypt} as a client, in this process. They have
 * their own time limits, and write only format 2. No command creates or erases an erasable key, so
 * this adapter does that with {@code nova-kms kv}.
 */
final class CommandCipherAdapter implements Client {
  private static final String ERASABLE = "nova-kms/erasable/";
  private static final byte[] ERASED = {0};
  private static final Set<String> CODES =
      Set.of(
          "invalid_ciphertext",
          "key_erased",
          "key_missing",
          "key_disabled",
          "generation_retired",
          "not_found",
          "conflict");

  private final TestShell shell = new TestShell();
  private final Path directory;

  /** Keeps the app's keys and each call's input in {@code directory}. */
  CommandCipherAdapter(Wallet kmsRegistry, Path directory) {
    this.directory = directory;
    shell.with("KMS_REGISTRY_ADDRESS", kmsRegistry.address()).with("NOVA_KMS_APP_KEYS", directory);
  }

  @Override
  public ObjectNode ask(ObjectNode request, Duration time) {
    String key = request.path("key").asString();
    String name = request.path("name").asString();
    byte[] value = Base64.getDecoder().decode(request.path("value").asString());
    return switch (request.path("do").asString()) {
      case "connect" -> connect(request);
      case "derive" -> run("derive", request.path("path").asString());
      case "get" -> run("kv", "get", key);
      case "put" -> put(key, value);
      case "delete" -> run("kv", "delete", key);
      case "encrypt" -> cipher(request, value);
      case "decrypt" -> cipher(request, value);
      case "create_erasable_key" -> create(name);
      case "erase_key" -> erase(name);
      default -> error("unsupported");
    };
  }

  private ObjectNode connect(JsonNode request) {
    AppKeyFiles keys = new AppKeyFiles(directory);
    write(keys.wallet(), request.at("/app/walletPrivateKey").asString());
    write(keys.tee(), request.at("/app/teePrivateKeyPkcs8").asString());
    shell
        .with("NODE_URL", request.path("rpcUrl").asString())
        .with("NOVA_APP_REGISTRY_ADDRESS", request.path("novaAppRegistry").asString())
        .with("KMS_APP_ID", request.path("kmsAppId").asString());
    if (request.has("post_quantum")) {
      shell.with(ChannelUse.SETTING, request.get("post_quantum").asString());
    }
    return NaiveClient.object();
  }

  private ObjectNode cipher(JsonNode request, byte[] value) {
    List<Object> words = new ArrayList<>(List.of(request.path("do").asString()));
    words.addAll(List.of("--file", write(directory.resolve("value"), value)));
    if (words.contains("encrypt")) {
      words.add("--allow-empty");
    }
    words.add("--associated-data=" + request.path("associated_data").asString());
    if (request.has("erasable_key")) {
      words.add("--erasable-key=" + request.path("erasable_key").asString());
    }
    JsonNode policy = request.path("policy");
    if (policy.isObject()) {
      words.addAll(List.of("--policy", write(directory.resolve("policy"), policy.toString())));
    }
    ObjectNode answer = run(words.toArray());
    if (answer.has("ciphertext")) {
      answer.set("value", answer.get("ciphertext"));
    }
    return policy.isObject()
        ? answer.put("policy_hash", Policy.parse(policy).hash().toString())
        : answer;
  }

  /** If the key exists already, {@code encrypt} reports whether it is usable. */
  private ObjectNode create(String name) {
    byte[] stored = new byte[33];
    new SecureRandom().nextBytes(stored);
    stored[0] = 1;
    Path file = write(directory.resolve("value"), stored);
    ObjectNode answer = run("kv", "put", ERASABLE + name, "--if-absent", "--file", file);
    return answer.path("error").asString().equals("conflict")
        ? run("encrypt", "--allow-empty", "--erasable-key", name)
        : answer;
  }

  private ObjectNode erase(String name) {
    return run("kv", "get", ERASABLE + name).has("value")
        ? put(ERASABLE + name, ERASED)
        : error("key_missing");
  }

  private ObjectNode put(String key, byte[] value) {
    return run(
        "kv", "put", key, "--allow-empty", "--file", write(directory.resolve("value"), value));
  }

  private ObjectNode run(Object... words) {
    List<Object> line = new ArrayList<>(List.of(words));
    line.add("--json");
    Result result = shell.run(line.toArray());
    if (result.status() == ExitCode.OK.number()) {
      return (ObjectNode) result.json();
    }
    List<String> errors = result.err().lines().toList();
    String code = StrictJson.object(errors.get(errors.size() - 1)).path("code").asString();
    return error(CODES.contains(code) ? code : name(result.status())).put("message", result.err());
  }

  private static String name(int status) {
    if (status == ExitCode.UNAVAILABLE.number()) {
      return "unavailable";
    }
    return status == ExitCode.REFUSED.number() ? "refused" : "exit " + status;
  }

  private static ObjectNode error(String name) {
    return NaiveClient.object().put("error", name);
  }

  private static Path write(Path file, String text) {
    return write(file, text.getBytes(StandardCharsets.UTF_8));
  }

  private static Path write(Path file, byte[] content) {
    try {
      return Files.write(file, content);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    // Each command closes its own connections.
  }
}
