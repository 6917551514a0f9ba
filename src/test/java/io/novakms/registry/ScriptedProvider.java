package io.novakms.registry;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import io.novakms.registry.rpc.RpcTransport;
import io.novakms.testing.LocalServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.StreamSupport;
import javax.net.ssl.SSLContext;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The tests' JSON-RPC provider. It stands in front of anvil or a {@link MemoryRegistry}, records
 * the requests, and follows a {@link Script}. Callers reach it over HTTP, over HTTPS or within the
 * process. {@link ProviderFault} and {@link ProviderLimits} have ready scripts.
 */
public final class ScriptedProvider implements AutoCloseable {
  public static final ObjectMapper JSON = new ObjectMapper();

  private final UnaryOperator<JsonNode> chain;
  private final Queue<JsonNode> batches = new ConcurrentLinkedQueue<>();
  private final List<LocalServer> servers = new ArrayList<>();
  private URI url;
  private volatile Script script;
  private volatile Misbehaviour misbehaviour;

  /** Decides the response to a request, which is a batch or a single call. */
  @FunctionalInterface
  public interface Script {
    /** Returns the response. An exception breaks the connection. */
    Reply reply(JsonNode request) throws IOException;
  }

  /**
   * Handles a request on the HTTP connection itself, for faults that no {@link Reply} describes.
   */
  @FunctionalInterface
  public interface Misbehaviour {
    /** Responds on {@code exchange}, or fails to. */
    void answer(HttpExchange exchange, JsonNode batch) throws IOException;
  }

  private ScriptedProvider(UnaryOperator<JsonNode> chain) {
    this.chain = chain;
    behave();
  }

  /** Returns a provider whose chain maps each call to an object with a result or an error. */
  public static ScriptedProvider answering(Function<JsonNode, ObjectNode> chain) {
    return new ScriptedProvider(request -> answerEach(request, chain));
  }

  /** Returns a provider in front of a real chain. */
  public static ScriptedProvider inFrontOf(URI chain) {
    HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    return new ScriptedProvider(request -> forward(http, chain, request));
  }

  public static ObjectNode result(String value) {
    return JSON.createObjectNode().put("result", value);
  }

  public static ObjectNode result(JsonNode value) {
    return JSON.createObjectNode().set("result", value);
  }

  public static ObjectNode nullResult() {
    return result(JSON.nullNode());
  }

  public static ObjectNode error(int code, String message, String data) {
    ObjectNode answer = JSON.createObjectNode();
    answer.putObject("error").put("code", code).put("message", message).put("data", data);
    return answer;
  }

  /** Returns its HTTP address. The first call starts the listener. */
  public synchronized URI url() {
    if (url == null) {
      url = listen(LocalServer.http()).url();
    }
    return url;
  }

  /** Starts a listener with the certificate of {@code tls} on localhost; returns its address. */
  public synchronized URI httpsUrl(SSLContext tls) {
    return listen(LocalServer.https(tls)).url("localhost");
  }

  /** Returns a connection without sockets or threads. It ignores a {@link Misbehaviour}. */
  public RpcTransport transport() {
    return new RpcTransport() {
      @Override
      public byte[] post(String json) throws IOException {
        JsonNode request = JSON.readTree(json);
        batches.add(request);
        return script.reply(request).received().toString().getBytes(UTF_8);
      }

      @Override
      public void close() {
        // Nothing is open.
      }
    };
  }

  /** Returns the number of requests since the start or the last {@link #forget}. */
  public int requests() {
    return batches.size();
  }

  /** Returns the requests, oldest first. */
  public List<JsonNode> batches() {
    return List.copyOf(batches);
  }

  /** Returns the calls of {@code method} in all batches. */
  public List<JsonNode> calls(String method) {
    return batches.stream()
        .flatMap(batch -> StreamSupport.stream(batch.spliterator(), false))
        .filter(call -> call.path("method").asString().equals(method))
        .toList();
  }

  /** Discards the recorded requests. */
  public void forget() {
    batches.clear();
  }

  /** Follows {@code next} until {@link #behave}. */
  public void follow(Script next) {
    script = next;
    misbehaviour = null;
  }

  /** Passes on the chain's answers unchanged. */
  public void behave() {
    follow(this::proper);
  }

  /** Responds with what {@code change} makes of the chain's answers. */
  public void change(Function<ArrayNode, JsonNode> change) {
    follow(batch -> Reply.ok(change.apply((ArrayNode) properAnswer(batch))));
  }

  /** Maps each call and the chain's answer to another answer. Null omits the answer. */
  public void changeEach(BiFunction<JsonNode, ObjectNode, ObjectNode> change) {
    follow(batch -> changed(batch, change));
  }

  /** Gives every request the same response. */
  public void reply(int status, String body) {
    follow(request -> Reply.of(status, body));
  }

  /** Leaves each HTTP connection to {@code how} until {@link #behave}. */
  public void misbehave(Misbehaviour how) {
    misbehaviour = how;
  }

  /** Passes {@code request} to the chain, and returns the chain's answer. */
  public JsonNode properAnswer(JsonNode request) {
    return chain.apply(request);
  }

  /** As {@link #properAnswer}, as a script's response. */
  public Reply proper(JsonNode request) {
    return Reply.ok(properAnswer(request));
  }

  /** Returns the response of {@link #changeEach} to {@code batch}. */
  public Reply changed(JsonNode batch, BiFunction<JsonNode, ObjectNode, ObjectNode> change) {
    JsonNode proper = properAnswer(batch);
    ArrayNode answers = JSON.createArrayNode();
    for (int i = 0; i < batch.size(); i++) {
      ObjectNode answer = change.apply(batch.get(i), (ObjectNode) proper.get(i));
      if (answer != null) {
        answers.add(answer.set("id", batch.get(i).path("id")));
      }
    }
    return Reply.ok(answers);
  }

  @Override
  public synchronized void close() {
    servers.forEach(LocalServer::close);
  }

  private LocalServer listen(LocalServer server) {
    servers.add(server);
    return server.route("/", this::serve).start();
  }

  private void serve(HttpExchange exchange) throws IOException {
    JsonNode request = JSON.readTree(exchange.getRequestBody());
    batches.add(request);
    Misbehaviour how = misbehaviour;
    if (how != null) {
      how.answer(exchange, request);
      return;
    }
    Reply reply = script.reply(request);
    reply.headers().forEach(exchange.getResponseHeaders()::add);
    LocalServer.send(exchange, reply.status(), reply.body().toString());
  }

  /** Answers a call, or each call of a batch, under its id. */
  static JsonNode answerEach(JsonNode request, Function<JsonNode, ObjectNode> chain) {
    if (request.isObject()) {
      return chain.apply(request).put("jsonrpc", "2.0").set("id", request.path("id"));
    }
    ArrayNode answers = JSON.createArrayNode();
    request.forEach(call -> answers.add(answerEach(call, chain)));
    return answers;
  }

  private static JsonNode forward(HttpClient http, URI chain, JsonNode batch) {
    try {
      HttpRequest request =
          HttpRequest.newBuilder(chain)
              .header("Content-Type", "application/json")
              .POST(HttpRequest.BodyPublishers.ofString(batch.toString()))
              .build();
      return JSON.readTree(http.send(request, HttpResponse.BodyHandlers.ofString()).body());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }
}
