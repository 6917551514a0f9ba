package io.novakms.cli.app;

import static io.novakms.caller.ClusterCaller.unlessAbsent;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.novakms.caller.CallException;
import io.novakms.caller.ClusterCaller;
import io.novakms.cli.Json;
import io.novakms.cli.Output;
import io.novakms.cli.SideBySide;
import io.novakms.crypto.CiphertextHeader;
import io.novakms.model.Reason;
import io.novakms.model.SecretName;
import io.novakms.policy.Policy;
import io.novakms.tool.ToolException;
import java.net.URLEncoder;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;

/** Reads an app's secrets as one of its instances. */
final class SecretReader {
  /** How a node refuses a consistent read beside native members. It has no code of its own. */
  private static final String BESIDE_NATIVE = "run a release without conditional writes";

  private final ClusterCaller nodes;
  private final ReadBatches batches;
  private final AppCipher cipher;
  private final Optional<Policy> policy;
  private final ReadOptions options;
  private final Consumer<String> progress;
  private final AtomicBoolean takesOwnCopy = new AtomicBoolean();

  /** Creates a reader of the secrets that were set with {@code policy}, or without any. */
  SecretReader(
      ClusterCaller nodes,
      Optional<Policy> policy,
      ReadOptions options,
      Consumer<String> progress) {
    this.nodes = nodes;
    this.batches = new ReadBatches(nodes);
    this.cipher = new AppCipher(nodes, policy);
    this.policy = policy;
    this.options = options;
    this.progress = progress;
  }

  /**
   * Returns the plaintexts, except those of the secrets that a node has proved not to be set.
   *
   * @throws CallException if a value is unknown, or this instance may not read it
   * @throws ToolException if a secret was not set with this reader's policy
   */
  Map<SecretName, byte[]> read(List<SecretName> names) {
    Map<SecretName, byte[]> values = stored(names);
    List<SecretName> present = names.stream().filter(values::containsKey).toList();
    present.forEach(name -> requireForm(name, values.get(name)));
    if (policy.isPresent()) {
      Function<SecretName, CiphertextHeader> header =
          name -> CiphertextHeader.of(values.get(name)).orElseThrow();
      Map<SecretName, JsonNode> keys =
          batches.send(present, name -> cipher.derivation(header.apply(name)).put("op", "derive"));
      SideBySide.forEach(
          present, name -> values.put(name, decrypt(name, values.get(name), keys.get(name))));
    }
    batches
        .failure()
        .map(e -> "The secrets were read one by one, because a batch failed: " + e.getMessage())
        .ifPresent(progress);
    return values;
  }

  private Map<SecretName, byte[]> stored(List<SecretName> names) {
    Map<SecretName, JsonNode> results =
        new ConcurrentHashMap<>(batches.send(names, name -> options.entry(name.key())));
    List<SecretName> copies =
        names.stream()
            .filter(name -> results.containsKey(name) && !isFinal(results.get(name)))
            .toList();
    results.putAll(batches.send(copies, name -> options.entry(name.key()).put("consistent", true)));
    List<SecretName> open =
        names.stream()
            .filter(name -> !results.containsKey(name) || !isFinal(results.get(name)))
            .toList();
    SideBySide.forEach(open, name -> results.put(name, single(name, results.get(name))));

    Map<SecretName, byte[]> values = new ConcurrentHashMap<>();
    results.values().removeIf(ReadBatches::isAbsence);
    results.forEach((name, result) -> values.put(name, Json.bytes(result, "value")));
    return values;
  }

  /**
   * Returns a result like that of a batch, from single requests and any {@code copy} of a batch.
   */
  private JsonNode single(SecretName name, JsonNode copy) {
    return unlessAbsent(() -> current(name, Optional.ofNullable(copy)))
        .orElseGet(() -> Output.object().put("status", 404));
  }

  /**
   * A program keeps its variables for life, so a copy that no majority has confirmed is read again
   * consistently, unless the cluster can't do that.
   */
  private boolean isFinal(JsonNode result) {
    return ReadBatches.isAbsence(result)
        || options.consistent().isPresent()
        || result.path("fresh").asBoolean(false)
        || takesOwnCopy.get();
  }

  private JsonNode current(SecretName name, Optional<JsonNode> copy) {
    String route = "/kms/data?key=" + URLEncoder.encode(name.key(), UTF_8);
    JsonNode found = copy.orElseGet(() -> nodes.get(route + options.query()));
    if (isFinal(found)) {
      return found;
    }
    try {
      return nodes.get(route + "&consistent=true");
    } catch (CallException e) {
      String cause = whyUnconfirmed(e).orElseThrow(() -> e);
      if (!takesOwnCopy.getAndSet(true)) {
        progress.accept("Warning: " + cause + ". Using one node's stored values.");
      }
      return found;
    }
  }

  /** Only the node's seal counts, or a front could choose which copy is read. */
  private static Optional<String> whyUnconfirmed(CallException failure) {
    if (failure.sealed().path("reason").asString("").equals(Reason.CHAIN_UNREACHABLE.code())) {
      return Optional.of("the nodes can't read the chain");
    }
    return failure.sealed().path("message").asString("").contains(BESIDE_NATIVE)
        ? Optional.of("the cluster has native nodes")
        : Optional.empty();
  }

  private void requireForm(SecretName name, byte[] stored) {
    boolean isEncrypted = CiphertextHeader.isSecretWithPolicy(stored);
    if (isEncrypted && policy.isEmpty()) {
      throw new ToolException(
          "The secret " + name + " was set with a policy. Name that policy with --policy FILE");
    }
    if (!isEncrypted && policy.isPresent()) {
      throw otherPolicy(name);
    }
  }

  private byte[] decrypt(SecretName name, byte[] stored, JsonNode fetchedKey) {
    return cipher
        .decrypt(stored, name.key(), Optional.empty(), Optional.ofNullable(fetchedKey))
        .orElseThrow(() -> otherPolicy(name));
  }

  private static ToolException otherPolicy(SecretName name) {
    return new ToolException(
        "The secret "
            + name
            + " was not set with this policy, or was changed since. Set it with 'nova-kms secret"
            + " set --policy'");
  }
}
