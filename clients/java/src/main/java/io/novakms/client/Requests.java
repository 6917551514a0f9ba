package io.novakms.client;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.StreamSupport;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Carries out the protocol's requests: the real cluster, or the in-memory node of the fake. */
interface Requests {
  String DATA = "/kms/data";
  String SIGN = "/kms/sign";
  String BATCH = "/kms/batch";
  String ISSUE = "/kms/grants/issue";
  String GET = DATA + "?key=";
  String CONSISTENT = "&consistent=true";

  /**
   * A request.
   *
   * @param route the encoded path and query
   * @param isHonoured whether a response echoes the request's extensions, which native nodes ignore
   */
  record Request(
      String method, String route, Optional<ObjectNode> body, Predicate<JsonNode> isHonoured) {
    private static final int BYTES_A_SECOND = 32_000;

    Request(String method, String route, Optional<ObjectNode> body) {
      this(method, route, body, response -> true);
    }

    /** Returns whether this is a write that depends on the stored value. */
    boolean isConditional() {
      return body.filter(fields -> fields.has("if_absent") || fields.has("if_version")).isPresent();
    }

    /** Returns whether this request, or an entry of this batch, changes a stored value. */
    boolean isWrite() {
      return method.equals("PUT")
          || method.equals("DELETE")
          || (isBatch()
              && body.orElseThrow().findValuesAsString("op").stream()
                  .anyMatch(op -> op.equals("put") || op.equals("delete")));
    }

    /** Returns whether this request, or an entry of this batch, may charge a budget. */
    boolean isCharge() {
      return operations().stream()
          .filter(entry -> route.equals(SIGN) || entry.path("op").asString("").equals("sign"))
          .anyMatch(entry -> entry.path("policy").has("budgets"));
    }

    /** Returns whether it matters if a node carried this request out. */
    boolean hasEffect() {
      return isWrite() || isCharge();
    }

    /** Returns the key if this request reads a value, and a node may answer from its own copy. */
    Optional<String> plainGetKey() {
      return isPlainGet()
          ? Optional.of(
              URLDecoder.decode(keyRoute().substring(GET.length()), StandardCharsets.UTF_8))
          : Optional.empty();
    }

    /** Returns the route of a get up to the end of its key. */
    private String keyRoute() {
      return route.split("&")[0];
    }

    boolean isPlainGet() {
      return route.startsWith(GET) && !route.endsWith(CONSISTENT);
    }

    static boolean isPlainGet(JsonNode entry) {
      return entry.path("op").asString("").equals("get")
          && !entry.path("consistent").booleanValue(false);
    }

    /** Returns whether this is a list or has a plain get, which a cut-off node may answer too. */
    boolean isPlainRead() {
      return isList() || isPlainGet() || operations().stream().anyMatch(entry -> isPlainGet(entry));
    }

    /** Returns this plain get as one that sees every acknowledged write. */
    Request asConsistent() {
      return new Request(method, keyRoute() + CONSISTENT, body);
    }

    boolean isList() {
      return method.equals("GET") && !route.startsWith(GET);
    }

    /** Returns whether this is one operation that a node has carried out without its peers. */
    boolean isLocal(JsonNode response) {
      return method.equals("POST")
          ? !isBatch() && !isCharge() && body.filter(fields -> fields.has("usage")).isEmpty()
          : isPlainGet() && !Json.asBoolean(response.path("fresh"), false);
    }

    /** Returns the extra time that this request needs on slow links; 0 unless it is large. */
    int transferSeconds() {
      return length() / BYTES_A_SECOND;
    }

    /** Returns the number of characters in the body's JSON. */
    int length() {
      return body.map(fields -> Json.write(fields).length()).orElse(0);
    }

    /** Returns the entries of a batch, or else the body. */
    List<JsonNode> operations() {
      JsonNode fields = body.orElseGet(Json::object);
      return isBatch()
          ? StreamSupport.stream(fields.path("operations").spliterator(), false).toList()
          : List.of(fields);
    }

    /** Returns what a node must list in its status to accept the policies in this request. */
    Set<String> extensions() {
      Set<String> names = new TreeSet<>();
      for (JsonNode entry : operations()) {
        if (entry.has("policy")) {
          names.addAll(new Policy(entry.get("policy")).extensions());
        }
      }
      return names;
    }

    boolean isBatch() {
      return route.equals(BATCH);
    }
  }

  /**
   * A verified response.
   *
   * @param content empty if the key is proven to have no value, or if a node does not take a batch
   * @param isRepeated whether an earlier attempt without a proven refusal may have been carried out
   */
  record Outcome(Optional<JsonNode> content, boolean isRepeated) {}

  /**
   * Repeats {@code request} until it has an outcome.
   *
   * @throws NovaKmsException if it is refused, or has no outcome by {@code deadline}
   */
  Outcome ask(Request request, Deadline deadline);

  /** Returns whether the requests are made under a grant. */
  default boolean isHolder() {
    return false;
  }

  /** Signs {@code text} with the caller's wallet (EIP-191). */
  default String sign(String text) {
    throw new IllegalStateException("these requests have no wallet");
  }

  /** Releases the threads and connections, as {@link Lifetime#close} decides. */
  default void close(boolean isView) {}
}
