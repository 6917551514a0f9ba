package io.novakms.cli.app;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.novakms.caller.CallException;
import io.novakms.caller.ClusterCaller;
import io.novakms.cli.ExitCode;
import io.novakms.cli.Output;
import io.novakms.crypto.CiphertextHeader;
import io.novakms.model.Reason;
import io.novakms.model.SecretName;
import io.novakms.policy.Policy;
import io.novakms.tool.ToolException;
import java.net.URLEncoder;
import java.util.Base64;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import tools.jackson.databind.JsonNode;

/** Reads an app's secrets as one of its instances. Safe for use by many threads. */
final class SecretReader {
  /** How a node refuses a consistent read beside native members. It has no code of its own. */
  private static final String BESIDE_NATIVE = "run a release without conditional writes";

  private final ClusterCaller nodes;
  private final Optional<Policy> policy;
  private final ReadOptions options;
  private final Output output;
  private final AtomicBoolean takesOwnCopy = new AtomicBoolean();

  /** Creates a reader of the secrets that were set with {@code policy}, or without any. */
  SecretReader(ClusterCaller nodes, Optional<Policy> policy, ReadOptions options, Output output) {
    this.nodes = nodes;
    this.policy = policy;
    this.options = options;
    this.output = output;
  }

  /**
   * Returns a secret's plaintext; empty if a node has proved that it is not set.
   *
   * @throws CallException if the value is unknown, or this instance may not read it
   * @throws ToolException if the secret was not set with this reader's policy
   */
  Optional<byte[]> read(SecretName name) {
    JsonNode found;
    try {
      found = current(name);
    } catch (CallException e) {
      if (ExitCode.of(e) == ExitCode.NOT_FOUND) {
        return Optional.empty();
      }
      throw e;
    }
    byte[] stored = Base64.getDecoder().decode(found.required("value").asString(""));
    return Optional.of(plaintext(name, stored));
  }

  /**
   * A program keeps its variables for life, so a copy that no majority has confirmed is read again
   * consistently, unless the cluster can't do that.
   */
  private JsonNode current(SecretName name) {
    String route = "/kms/data?key=" + URLEncoder.encode(name.key(), UTF_8);
    JsonNode found = nodes.call("GET", route + options.query(), Optional.empty());
    if (options.consistent().isPresent()
        || found.path("fresh").asBoolean(false)
        || takesOwnCopy.get()) {
      return found;
    }
    try {
      return nodes.call("GET", route + "&consistent=true", Optional.empty());
    } catch (CallException e) {
      String cause = whyUnconfirmed(e).orElseThrow(() -> e);
      if (!takesOwnCopy.getAndSet(true)) {
        output.progress("Warning: " + cause + ". Using one node's stored values.");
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

  private byte[] plaintext(SecretName name, byte[] stored) {
    boolean isEncrypted = CiphertextHeader.isSecretWithPolicy(stored);
    if (policy.isEmpty()) {
      if (isEncrypted) {
        throw new ToolException(
            "The secret " + name + " was set with a policy. Name that policy with --policy FILE");
      }
      return stored;
    }
    if (!isEncrypted) {
      throw otherPolicy(name);
    }
    return new AppCipher(nodes, policy)
        .decrypt(stored, name.key(), Optional.empty())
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
