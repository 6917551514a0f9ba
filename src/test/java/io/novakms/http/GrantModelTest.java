package io.novakms.http;

import static io.novakms.testing.TestApp.DATA;
import static io.novakms.testing.TestApp.object;
import static io.novakms.testing.TestApp.value;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.StrictJson;
import io.novakms.testing.TestApp;
import io.novakms.testing.TestApp.Exchange;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Compares every route and right with a small model, for seeded random grants. */
class GrantModelTest extends ServedGrants {
  private static final String SECRETS = "nova-kms/secrets/";
  private static final List<String> PATTERNS =
      List.of("*", "a", "a*", "a/*", "a:b", "n*", "nova-kms*", "wallet/*", "b");
  private static final List<String> SECRET_NAMES = List.of("a", "ab", "b");
  private static final List<String> NAMES =
      List.of(
          "a",
          "ab",
          "A",
          "a/b",
          "a/../b",
          "a:b",
          "a:b:c",
          "b",
          "*",
          "nova-kms/admins",
          "nova-kms/erasable/a",
          "nova-kms/encrypt/v1",
          SECRETS + "a",
          SECRETS + "b",
          "wallet/eth/app/1/private_key",
          "wallet/x");

  /** The routes that some right opens. A holder must be refused at all others. */
  private static final Set<String> GRANTABLE =
      Set.of(
          "/kms/batch",
          "/kms/channel",
          "/kms/data",
          "/kms/derive",
          "/kms/public-key",
          "/kms/sign",
          MESSAGE_KEY,
          APPS + "channel",
          APPS + "keys/list",
          APPS + "locks/list",
          APPS + "public-key",
          APPS + "secrets/batch",
          APPS + "secrets/list",
          APPS + "secrets/set");

  /** A request, its name in a batch if it has one, and the right that it needs. */
  private record Call(String method, String route, String op, ObjectNode body, String needs) {}

  static Stream<Long> seeds() {
    return new Random(Long.getLong("kms.seed", 1)).longs(12).boxed();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void holderGetsExactlyWhatTheModelAllows(long seed) {
    Random random = new Random(seed);
    List<String> rights = rights(random);
    TestApp holder = holder(rights.toArray(String[]::new));
    NAMES.forEach(name -> write(name, "x"));

    List<String> readable =
        NAMES.stream()
            .filter(key -> !key.endsWith("admins") && allows(rights, toRead(key)))
            .toList();
    assertThat(holder.read(DATA).get("keys"))
        .map(JsonNode::asString)
        .containsExactlyInAnyOrderElementsOf(readable);
    for (int round = 0; round < 3; round++) {
      for (Call call : calls(pick(random, NAMES), pick(random, SECRET_NAMES))) {
        assertThat(outcomes(holder, call))
            .as("%s with %s", call, rights)
            .containsOnly(allows(rights, call.needs()));
      }
    }
  }

  @Test
  void everyOtherRouteRefusesAHolderOfAllRights() {
    node.world.owners.put(APP, person().wallet());
    TestApp holder =
        holder(
            "read:*",
            "write:*",
            "secret:*",
            "set-secret:*",
            "derive:*",
            "sign:*",
            "decrypt",
            "inspect");
    ObjectNode body = terms(holder, "inspect").put("revision", 9).put("generation", 0);
    List<String> routes =
        StrictJson.object(http.send("GET", "/openapi.json").body())
            .get("paths")
            .propertyStream()
            .filter(path -> path.getValue().has("post") && path.getKey().matches("/(kms|apps)/.*"))
            .map(path -> path.getKey().replace("{app}", "49"))
            .filter(route -> !GRANTABLE.contains(route))
            .toList();

    assertThat(routes)
        .contains(ISSUE, REVOKE, APPS + "locks/disable", APPS + "secrets/delete")
        .allSatisfy(
            route -> assertNotGranted(holder.send("POST", route, body.put("others", true))));
  }

  private static List<String> rights(Random random) {
    List<String> rights = new ArrayList<>();
    rights.add(pick(random, List.of("encrypt", "decrypt", "inspect")));
    for (String kind : List.of("read", "write", "derive", "sign", "secret", "set-secret")) {
      List<String> patterns = kind.contains("secret") ? List.of("*", "a", "a*") : PATTERNS;
      for (int count = random.nextInt(3); count > 0; count--) {
        rights.add(kind + ":" + pick(random, patterns));
      }
    }
    return rights;
  }

  private static List<Call> calls(String name, String secret) {
    ObjectNode key = object().put("key", name);
    ObjectNode salt = object().put("salt", "00".repeat(32)).put("generation", 0);
    ObjectNode secrets = object();
    secrets.putArray("secrets").add(secret(secret));
    ObjectNode context = object().put("path", name).put("context", "b");
    String sign = "sign:" + name;
    return List.of(
        new Call("GET", DATA + "?key=" + URLEncoder.encode(name, UTF_8), "get", key, toRead(name)),
        new Call("DELETE", DATA, "delete", key, "write:" + name),
        new Call("PUT", DATA, "put", value(name, "x"), "write:" + name),
        new Call("POST", "/kms/derive", "derive", object().put("path", name), "derive:" + name),
        new Call("POST", "/kms/derive", "derive", context, "derive:" + name + ":b"),
        new Call("POST", "/kms/sign", "sign", key.deepCopy().put("message", "aGk="), sign),
        new Call("POST", "/kms/public-key", "public_key", key, sign),
        new Call("POST", APPS + "public-key", "", key, sign),
        new Call("POST", MESSAGE_KEY, "message_key", object(), "encrypt"),
        new Call("POST", MESSAGE_KEY, "message_key", salt, "decrypt"),
        new Call("POST", APPS + "secrets/set", "", secret(secret), "set-secret:" + secret),
        new Call("POST", APPS + "secrets/batch", "", secrets, "set-secret:" + secret),
        new Call("POST", APPS + "secrets/list", "", object(), "inspect"),
        new Call("POST", APPS + "keys/list", "", object(), "inspect"),
        new Call("POST", APPS + "locks/list", "", object(), "inspect"));
  }

  /** Returns whether the call was served, alone and in a batch beside an allowed operation. */
  private static List<Boolean> outcomes(TestApp holder, Call call) {
    Exchange alone =
        call.method().equals("GET")
            ? holder.get(call.route())
            : holder.send(call.method(), call.route(), call.body());
    JsonNode result =
        alone.answer().status() == 200
            ? holder.open(alone)
            : StrictJson.object(alone.answer().body());
    List<JsonNode> results =
        new ArrayList<>(List.of(result.has("results") ? result.at("/results/0") : result));
    if (!call.op().isEmpty()) {
      ObjectNode batch = object();
      batch
          .putArray("operations")
          .add(object().put("op", "derive").put("path", "nova-kms/version"))
          .add(call.body().deepCopy().put("op", call.op()));
      results.add(holder.call("POST", "/kms/batch", batch).at("/results/1"));
    }
    List<String> codes = results.stream().map(one -> one.path("code").asString("")).toList();
    assertThat(codes).as("%s", call).isSubsetOf("", "not_found", "not_granted");
    return codes.stream().map(code -> !code.equals("not_granted")).toList();
  }

  private static String toRead(String key) {
    if (key.equals("nova-kms/admins")) {
      return "inspect";
    }
    return key.startsWith(SECRETS) ? "secret:" + key.substring(SECRETS.length()) : "read:" + key;
  }

  private static boolean allows(List<String> rights, String needed) {
    return !needed.matches("[a-z]+:(nova-kms|wallet/eth/app)/.*")
        && rights.stream().anyMatch(right -> needed.matches(regex(right)));
  }

  private static String regex(String right) {
    if (right.endsWith("*")) {
      return Pattern.quote(right.replace("*", "")) + ".*";
    }
    String contexts = right.matches("(derive|sign):.*") ? "(:.*)?" : "";
    return right.equals("decrypt") ? "(de|en)crypt" : Pattern.quote(right) + contexts;
  }

  private static String pick(Random random, List<String> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
