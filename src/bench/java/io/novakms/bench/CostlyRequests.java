package io.novakms.bench;

import static io.novakms.bench.CostlyInputs.ADDRESS;
import static io.novakms.bench.CostlyInputs.join;

import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.function.IntFunction;

/**
 * The most expensive requests that are known for the routes of apps and their admins, with ordinary
 * ones for comparison. In the bodies, a single quote stands for a double one.
 */
final class CostlyRequests {
  static final CostlyRequest DERIVATION = post("a derivation", "/kms/derive", n -> "{'path':'p'}");

  private static final int BATCH = 100;
  private static final int SECRETS = 2_000;
  private static final String CALLERS =
      "'policy':{'policy':1,'callers':{'min_version_age_seconds':%d}}";

  private CostlyRequests() {}

  /** Returns the requests that fill the app's store and its list of keys. */
  static List<CostlyRequest> stored() {
    List<CostlyRequest> requests = new ArrayList<>();
    requests.add(put("the large value", "large", 700_000));
    for (int i = 0; i < 10_000 / BATCH; i++) {
      requests.add(batch("values", "put", n -> "'key':'k/" + n % 10_000 + "','value':'AA=='"));
    }
    for (int i = 0; i < SECRETS / BATCH; i++) {
      requests.add(batch("secrets", "put", n -> secret(n % SECRETS)));
      requests.add(batch("keys", "sign", n -> "'key':'s" + n + "','message':'m'"));
    }
    return requests;
  }

  static List<CostlyRequest> all() {
    List<CostlyRequest> all = new ArrayList<>();
    all.add(DERIVATION);
    all.add(post("opening a channel", "/kms/channel", n -> ""));
    all.addAll(keys());
    all.addAll(inputs());
    all.addAll(policies());
    all.addAll(values());
    all.addAll(admins());
    return all;
  }

  private static List<CostlyRequest> keys() {
    List<CostlyRequest> all = new ArrayList<>();
    String longest = "'path':'%04096d','context':'" + "c".repeat(4096) + "','length':1024";
    all.add(batch("keys of rows", "derive", n -> row(n)));
    all.add(batch("derivations of new paths", "derive", n -> "'path':'p" + n + "'"));
    all.add(batch("keys of 1,024 bytes", "derive", n -> "'path':'p','length':1024"));
    all.add(batch("longest derivations", "derive", longest::formatted));
    all.add(batch("invalid derivations", "derive", n -> "'path':''").refused(400));
    for (String name : List.of("secp256k1", "ed25519", "p256", "p384", "ml-dsa-65", "ml-dsa-87")) {
      String key = "'key':'k','algorithm':'" + name + "'";
      all.add(batch(name + " signatures", "sign", n -> key + ",'message':'" + n + "'"));
      all.add(batch(name + " public keys with proofs", "public_key", n -> key + ",'proof':true"));
      all.add(sign(name + " message of 1 MB", key + ",'message':'" + "m".repeat(1_000_000) + "'"));
    }
    all.add(batch("secp256k1 public keys", "public_key", n -> "'key':'k'"));
    return all;
  }

  private static List<CostlyRequest> inputs() {
    String tangled = CostlyInputs.tangledTypes();
    String list = "{'address':'" + ADDRESS + "','storageKeys':[]}";
    return List.of(
        batch("permits", "sign", n -> "'key':'k'," + CostlyInputs.array("uint256", 5, "1")),
        batch("transfers", "sign", n -> "'key':'k'," + CostlyInputs.transaction("")),
        sign("99 tangled types", "'key':'k'," + tangled),
        sign("tangled types, invalid at the end", "'key':'k'," + tangled.replace("[]}}}", "1}}}"))
            .refused(400),
        sign("19,000 numbers", "'key':'k'," + CostlyInputs.array("uint256", 19_000, "1")),
        sign("19,000 strings", "'key':'k'," + CostlyInputs.array("string", 19_000, "''")),
        sign(
            "19,000 addresses",
            "'key':'k'," + CostlyInputs.array("address", 19_000, "'" + ADDRESS + "'")),
        sign("19,000 values, 58 structs deep", "'key':'k'," + CostlyInputs.deepArray()),
        sign(
            "an access list of 5,000",
            "'key':'k',"
                + CostlyInputs.transaction(",'accessList':[" + join(5_000, i -> list) + "]")),
        sign(
            "call data of 127 kB",
            "'key':'k'," + CostlyInputs.transaction(",'data':'0x" + "ab".repeat(127_000) + "'")),
        post("200,000 ignored values", "/kms/derive", ignored(join(200_000, i -> "{}"))),
        post(
            "9,000 ignored decimals",
            "/kms/derive",
            ignored(join(9_000, i -> "1." + "7".repeat(97)))),
        post("1 MB of escapes", "/kms/derive", ignored("'" + "\\u20ac".repeat(160_000) + "'")));
  }

  private static List<CostlyRequest> policies() {
    String numbers = CostlyInputs.array("uint256", 19_000, "999");
    String budget = CostlyInputs.budgets() + "," + CostlyInputs.transaction("");
    return List.of(
        batch("public keys under one policy", "public_key", n -> key(CALLERS.formatted(1))),
        batch("public keys under new policies", "public_key", n -> key(CALLERS.formatted(n + 1))),
        publicKey("a new policy of 100 types", CostlyInputs::policyOfTypes),
        publicKey("a new policy of 1,000 listed numbers", CostlyInputs::policyOfNumbers),
        publicKey("a new policy of 1,500 parameters", CostlyInputs::policyOfParameters),
        publicKey("a policy that repeats a nested rule", CostlyInputs::policyOfRepeatedRules),
        sign(
            "19,000 numbers, each among 1,000 listed",
            key(CostlyInputs.policyOfNumbers(0) + "," + numbers)),
        sign("19,000 numbers under 32 rules", key(CostlyInputs.policyOfRules() + "," + numbers))
            .refused(403),
        sign("nested call data under 32 rules", key(CostlyInputs.callUnderRules())).refused(403),
        post("a payment under 8 budgets", "/kms/sign", n -> "{" + key(nonce(budget, n)) + "}"),
        batch("payments of one key", "sign", n -> key(nonce(budget, n))),
        batch("payments of 100 keys", "sign", n -> "'key':'" + n % 100 + "'," + nonce(budget, n)),
        batch(
            "usages of budgets", "public_key", n -> key(CostlyInputs.budgets()) + ",'usage':true"));
  }

  private static List<CostlyRequest> values() {
    return List.of(
        put("a put", "small", 100),
        put("a put of 700 kB", "large", 700_000),
        read("a get of 700 kB", "?key=large"),
        read("a page of 10,000 keys", "?limit=10000"),
        read("all keys", ""),
        read("a page without keys", "?prefix=none"),
        batch("puts", "put", n -> "'key':'k/" + n % BATCH + "','value':'AA=='"),
        batch("creations", "put", n -> "'key':'c/" + n + "','value':'AA==','if_absent':true"),
        batch(
                "creations that conflict",
                "put",
                n -> "'key':'k/" + n % BATCH + "','value':'','if_absent':true")
            .refused(409),
        batch("gets", "get", n -> "'key':'k/" + n % BATCH + "'"),
        batch("consistent gets", "get", n -> "'key':'k/" + n % BATCH + "','consistent':true"),
        batch("gets of absent keys", "get", n -> "'key':'none/" + n + "'").refused(404),
        batch("deletions of absent keys", "delete", n -> "'key':'none/" + n + "'").refused(404),
        new CostlyRequest(
            "a put that conflicts with 700 kB",
            "PUT",
            "/kms/data",
            409,
            json(n -> "{'key':'large','value':'AA==','if_absent':true}")));
  }

  private static List<CostlyRequest> admins() {
    String value = base64(700_000);
    return List.of(
        post("an admin's opening", "/apps/49/channel", n -> ""),
        admin("a secret of 700 kB", "secrets/set", "'name':'LARGE','value':'" + value + "'"),
        admin(
                "a secret that conflicts with 700 kB",
                "secrets/set",
                "'name':'LARGE','value':'','if_absent':true")
            .refused(409),
        admin("a page of secrets", "secrets/list", ""),
        admin("the list of keys", "keys/list", ""),
        admin("the list of old secrets", "locks/list", "'below':0"),
        admin("a lock", "locks/disable", "'name':'locked'"));
  }

  private static String row(int n) {
    return "'path':'nova-kms/encrypt/v2/%064d','generation':0".formatted(n);
  }

  private static String secret(int n) {
    return "'key':'nova-kms/secrets/S" + n + "','value':'AA=='";
  }

  private static String key(String fields) {
    return "'key':'k'," + fields;
  }

  private static String nonce(String transaction, int nonce) {
    return transaction.replace("'nonce':0", "'nonce':" + nonce);
  }

  private static IntFunction<String> ignored(String values) {
    return n -> "{'path':'p','ignored':[" + values + "]}";
  }

  private static CostlyRequest batch(String name, String operation, IntFunction<String> fields) {
    return post(
        BATCH + " " + name,
        "/kms/batch",
        n ->
            "{'operations':["
                + join(BATCH, i -> "{'op':'" + operation + "'," + fields.apply(n * BATCH + i) + "}")
                + "]}");
  }

  private static CostlyRequest sign(String name, String fields) {
    return post(name, "/kms/sign", n -> "{" + fields + "}");
  }

  private static CostlyRequest publicKey(String name, IntFunction<String> policy) {
    return post(name, "/kms/public-key", n -> "{" + key(policy.apply(n + 1)) + "}");
  }

  private static CostlyRequest put(String name, String key, int bytes) {
    String body = "{'key':'" + key + "','value':'" + base64(bytes) + "'}";
    return new CostlyRequest(name, "PUT", "/kms/data", 200, json(n -> body));
  }

  private static CostlyRequest read(String name, String query) {
    return post(name, "/kms/data", n -> "{'route':'/kms/data" + query + "'}");
  }

  private static CostlyRequest admin(String name, String route, String fields) {
    return post(name, "/apps/49/" + route, n -> "{" + fields + "}");
  }

  private static CostlyRequest post(String name, String path, IntFunction<String> body) {
    return new CostlyRequest(name, "POST", path, 200, json(body));
  }

  private static IntFunction<String> json(IntFunction<String> body) {
    return n -> body.apply(n).replace('\'', '"');
  }

  private static String base64(int bytes) {
    return Base64.getEncoder().encodeToString(new byte[bytes]);
  }
}
