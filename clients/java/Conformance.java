import io.novakms.client.Algorithm;
import io.novakms.client.Grant;
import io.novakms.client.InstanceKeys;
import io.novakms.client.Node;
import io.novakms.client.Nodes;
import io.novakms.client.NovaKms;
import io.novakms.client.NovaKmsException;
import io.novakms.client.Policy;
import io.novakms.client.PostQuantum;
import io.novakms.client.Signature;
import io.novakms.client.ToSign;
import io.novakms.client.Write;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Plays this client for the conformance kit (docs/reference/conformance.md), which starts it:
 *
 * <pre>
 * mvn -f clients/java package
 * mvn -Pconformance -Dclient='java -cp clients/java/target/*:clients/java/target/lib/* clients/java/Conformance.java'
 * </pre>
 *
 * <p>With {@code --registry} it finds the nodes in the registry.
 */
public final class Conformance {
  private static final ObjectMapper JSON = new ObjectMapper();

  private Conformance() {}

  /** Answers each line of the standard input with one. */
  public static void main(String[] args) throws IOException {
    BufferedReader lines =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    NovaKms kms = null;
    for (String line = lines.readLine(); line != null; line = lines.readLine()) {
      JsonNode ask = JSON.readTree(line);
      ObjectNode answer = JSON.createObjectNode();
      if (ask.path("do").asString().equals("connect")) {
        boolean isCapsule = text(ask, "mode").equals("capsule");
        kms = isCapsule ? capsule(ask) : connect(ask, List.of(args).contains("--registry"));
        answer.put("mode", isCapsule ? "capsule" : "direct").put("grant", ask.has("grant"));
      } else {
        // What is left of the time is for the way back.
        Duration deadline = Duration.ofMillis(ask.path("deadline_ms").asLong() * 4 / 5);
        try {
          carryOut(kms.within(deadline), ask, answer);
        } catch (NovaKmsException e) {
          fail(answer, name(e), e.getMessage());
          e.requestId().ifPresent(id -> answer.put("request_id", id));
        }
      }
      System.out.write((answer + "\n").getBytes(StandardCharsets.UTF_8));
      System.out.flush();
    }
  }

  /** The client of a scene. */
  private static NovaKms connect(JsonNode ask, boolean isByRegistry) {
    if (text(ask, "mode").equals("configured")) {
      return NovaKms.configured();
    }
    JsonNode app = ask.path("app");
    Nodes nodes = isByRegistry ? registered(ask).pinnedTo("none") : listed(ask.path("nodes"));
    if (ask.has("grant")) {
      nodes = nodes.withGrant(() -> Grant.parse(ask.get("grant").toString()));
    }
    return NovaKms.nodes(
        text(ask, "post_quantum").equals("prefer")
            ? nodes.withPostQuantum(PostQuantum.PREFER)
            : nodes,
        InstanceKeys.of(text(app, "walletPrivateKey"), text(app, "teePrivateKeyPkcs8")));
  }

  private static NovaKms capsule(JsonNode ask) {
    System.setProperty("nova-kms.client.via", "capsule");
    System.setProperty("nova-kms.client.capsule-url", text(ask, "capsuleUrl"));
    System.setProperty("nova-kms.client.trusts-absence", text(ask, "trustsAbsence"));
    return NovaKms.configured();
  }

  private static Nodes registered(JsonNode ask) {
    return Nodes.registered(
        URI.create(text(ask, "rpcUrl")),
        text(ask, "novaAppRegistry"),
        ask.path("kmsAppId").bigIntegerValue());
  }

  private static Nodes listed(JsonNode nodes) {
    List<Node> listed = new ArrayList<>();
    for (JsonNode node : nodes) {
      listed.add(
          new Node(URI.create(text(node, "url")), text(node, "wallet"), text(node, "teePubkey")));
    }
    return Nodes.listed(listed);
  }

  private static void carryOut(NovaKms kms, JsonNode ask, ObjectNode answer) {
    String key = text(ask, "key");
    switch (text(ask, "do")) {
      case "derive" ->
          answer.put(
              "key",
              kms.derive(text(ask, "path"), text(ask, "context"), ask.path("length").asInt()));
      case "derive_generation" ->
          answer.put(
              "key",
              kms.inGeneration(ask.path("generation").asInt())
                  .derive(text(ask, "path"), text(ask, "context"), ask.path("length").asInt()));
      case "get" ->
          (ask.path("consistent").asBoolean() ? kms.getConsistent(key) : kms.get(key))
              .ifPresentOrElse(
                  value -> answer.put("value", value.bytes()).put("version", value.version()),
                  () -> fail(answer, "not_found", "there is no value"));
      case "put" ->
          answer.put(
              "version",
              kms.put(key, Base64.getDecoder().decode(text(ask, "value")), write(ask)).version());
      case "delete" -> {
        if (!kms.delete(key, write(ask))) {
          fail(answer, "not_found", "there was no value");
        }
      }
      case "keys" -> answer.set("keys", JSON.valueToTree(kms.keys().names()));
      case "secret" -> answer.put("value", kms.secret(text(ask, "name")).bytes());
      case "list" -> kms.iterateKeys(text(ask, "prefix")).forEach(answer.putArray("keys")::add);
      case "get_many" -> {
        List<String> keys = new ArrayList<>();
        ask.path("keys").forEach(name -> keys.add(name.asString()));
        ObjectNode values = answer.putObject("values");
        kms.getMany(keys)
            .forEach((name, value) -> value.ifPresent(found -> values.put(name, found.bytes())));
      }
      case "put_many" -> {
        Map<String, byte[]> values = new LinkedHashMap<>();
        for (Map.Entry<String, JsonNode> value : ask.path("values").properties()) {
          values.put(value.getKey(), Base64.getDecoder().decode(value.getValue().asString()));
        }
        kms.putMany(values);
      }
      case "public_key" ->
          answer.put(
              "public_key",
              policy(ask, answer)
                  .map(policy -> kms.publicKey(key, algorithm(ask), policy))
                  .orElseGet(() -> kms.publicKey(key, algorithm(ask)))
                  .hex());
      case "sign" -> {
        ToSign message = ToSign.message(text(ask, "message"));
        Signature signed =
            policy(ask, answer)
                .map(policy -> kms.sign(key, algorithm(ask), message, policy))
                .orElseGet(() -> kms.sign(key, algorithm(ask), message));
        answer.put("signature", signed.signature());
      }
      case "issue_grant" -> answer.set("grant", JSON.readTree(issue(kms, ask).json()));
      default -> carryOutEncryption(kms, ask, answer);
    }
  }

  private static void carryOutEncryption(NovaKms kms, JsonNode ask, ObjectNode answer) {
    NovaKms cipher = ask.has("erasable_key") ? kms.withErasableKey(text(ask, "erasable_key")) : kms;
    byte[] value = Base64.getDecoder().decode(text(ask, "value"));
    byte[] associated = text(ask, "associated_data").getBytes(StandardCharsets.UTF_8);
    switch (text(ask, "do")) {
      case "encrypt" ->
          answer.put(
              "value",
              policy(ask, answer)
                  .map(policy -> cipher.encrypt(value, associated, policy))
                  .orElseGet(() -> cipher.encrypt(value, associated)));
      case "decrypt" ->
          answer.put(
              "value",
              policy(ask, answer)
                  .map(policy -> cipher.decrypt(value, associated, policy))
                  .orElseGet(() -> cipher.decrypt(value, associated)));
      case "create_erasable_key" -> kms.createErasableKey(text(ask, "name"));
      case "erase_key" -> kms.eraseKey(text(ask, "name"));
      default -> fail(answer, "unsupported", "this client has no such call");
    }
  }

  private static Grant issue(NovaKms kms, JsonNode ask) {
    JsonNode holder = ask.path("holder");
    return kms.issueGrant(
        text(ask, "name"),
        Grant.Holder.of(text(holder, "wallet"), text(holder, "teePubkey")),
        ask.path("allow").valueStream().map(JsonNode::asString).toList(),
        Duration.ofSeconds(ask.path("valid_seconds").asLong()));
  }

  /** Returns the request's policy, and adds its hash to the answer. */
  private static Optional<Policy> policy(JsonNode ask, ObjectNode answer) {
    Optional<Policy> policy =
        Optional.ofNullable(ask.get("policy")).map(json -> Policy.parse(json.toString()));
    policy.ifPresent(given -> answer.put("policy_hash", given.hash()));
    return policy;
  }

  private static Write write(JsonNode ask) {
    if (ask.path("if_absent").asBoolean()) {
      return Write.ifAbsent();
    }
    return ask.hasNonNull("if_version") ? Write.ifVersion(text(ask, "if_version")) : Write.always();
  }

  private static Algorithm algorithm(JsonNode ask) {
    return Algorithm.valueOf(text(ask, "algorithm").toUpperCase(Locale.ROOT).replace('-', '_'));
  }

  private static void fail(ObjectNode answer, String error, String message) {
    answer.put("error", error).put("message", message);
  }

  /** {@code NotReplicated} is {@code not_replicated} there. */
  private static String name(NovaKmsException e) {
    if (e instanceof NovaKmsException.SecretNotSet) {
      return "not_found";
    }
    return e.getClass().getSimpleName().replaceAll("(?<=.)([A-Z])", "_$1").toLowerCase(Locale.ROOT);
  }

  private static String text(JsonNode json, String name) {
    return json.path(name).asString();
  }
}
