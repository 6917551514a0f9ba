package io.novakms.bench;

import io.novakms.bench.FrontedNode.Request;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** The requests with which a {@link FrontedNode} is measured. */
final class FrontRequests {
  /** The number of keys that each client writes and reads. */
  static final int KEYS = 100;

  private static final String VALUE =
      Base64.getEncoder().encodeToString(Samples.bytes(Samples.VALUE_BYTES, 12));

  static final Request DERIVE =
      (client, thread, number) ->
          client.send(
              "POST", "/kms/derive", Optional.of(object().put("path", thread + "/" + number)));
  static final Request PUT =
      (client, thread, number) ->
          client.send(
              "PUT",
              "/kms/data",
              Optional.of(object().put("key", key(thread, number)).put("value", VALUE)));
  static final Request GET =
      (client, thread, number) ->
          client.send("GET", "/kms/data?key=" + key(thread, number), Optional.empty());
  static final Request LOCAL_GET =
      (client, thread, number) ->
          client.send(
              "GET", "/kms/data?consistent=false&key=" + key(thread, number), Optional.empty());
  static final Request SIGN =
      (client, thread, number) ->
          client.send(
              "POST",
              "/kms/sign",
              Optional.of(object().put("key", "wallet").put("message", "message " + number)));

  private FrontRequests() {}

  /** Returns the requests that the settings select, by name. */
  static Map<String, Request> chosen(Settings settings) {
    Map<String, Request> requests = new LinkedHashMap<>();
    requests.put("derive", DERIVE);
    requests.put("put", PUT);
    requests.put("get", GET);
    requests.put("local get", LOCAL_GET);
    requests.put("sign", SIGN);
    requests.keySet().removeIf(name -> !name.matches(settings.only()));
    return requests;
  }

  private static ObjectNode object() {
    return JsonNodeFactory.instance.objectNode();
  }

  private static String key(int thread, int number) {
    return "load-" + thread + "-" + number % KEYS;
  }
}
