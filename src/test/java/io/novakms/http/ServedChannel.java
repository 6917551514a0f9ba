package io.novakms.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.novakms.caller.CallException;
import io.novakms.caller.CallerKeys;
import io.novakms.caller.NodeAddress;
import io.novakms.caller.NodeCaller;
import io.novakms.caller.Transport;
import io.novakms.crypto.CryptoProviders;
import io.novakms.model.AppId;
import io.novakms.peer.PeerHttp.Answer;
import io.novakms.peer.PeerHttp.Head;
import io.novakms.peer.PeerHttp.Request;
import io.novakms.registry.AppCaller;
import io.novakms.tee.TeeKeys;
import io.novakms.testing.RawHttp;
import io.novakms.tool.ChannelUse;
import java.math.BigInteger;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** For tests of channels: the product's caller reaches a served node through a front. */
abstract class ServedChannel extends ServedApp {
  static final Duration LIMIT = Duration.ofMinutes(1);

  /** What the callers have sent and received. */
  final List<Request> requests = new CopyOnWriteArrayList<>();

  final List<Answer> responses = new CopyOnWriteArrayList<>();
  final CallerKeys keys = register(APP);
  final NodeCaller caller = caller(keys, ChannelUse.PREFER);
  volatile Function<Request, Answer> front = this::deliver;

  final CallerKeys register(AppId id) {
    CryptoProviders crypto = CryptoProviders.available();
    CallerKeys fresh = new CallerKeys(TeeKeys.generate(crypto), crypto);
    register(id, fresh);
    return fresh;
  }

  final void register(AppId id, CallerKeys instance) {
    node.registry.put(
        instance.wallet(),
        () -> new AppCaller(id, BigInteger.ONE, instance.publicKey(), instance.wallet()));
  }

  final NodeCaller caller(CallerKeys instance, ChannelUse use) {
    Transport recording =
        (request, limit) -> {
          requests.add(request);
          Answer response = front.apply(request);
          responses.add(response);
          return response;
        };
    NodeAddress address =
        new NodeAddress(URI.create("http://front"), node.tee.wallet(), node.tee.publicKey());
    return NodeCaller.asApp(address, instance, recording, time, time).withChannels(use);
  }

  /** The OpenAPI document has the envelopes of the routes that take both forms. */
  final Answer deliver(Request request) {
    boolean isDescribed = !target(request).contains("channel=") || isRead(request);
    RawHttp.Answer answer =
        (isDescribed ? http : new RawHttp(http.base()))
            .send(
                request.method(),
                target(request),
                request.headers().entrySet().stream()
                    .map(header -> header.getKey() + ": " + header.getValue())
                    .toList(),
                request.body().orElse(new byte[0]));
    Map<String, List<String>> headers = new HashMap<>();
    answer.headers().forEach((name, value) -> headers.put(name, List.of(value)));
    return new Answer(new Head(answer.status(), headers), answer.body().getBytes(UTF_8));
  }

  static boolean isRead(Request request) {
    return request.method().equals("POST") && request.url().getPath().equals("/kms/data");
  }

  static String target(Request request) {
    return request.url().toString().substring("http://front".length());
  }

  static Request withTarget(Request request, String method, String target) {
    return new Request(
        method, URI.create("http://front" + target), request.headers(), request.body());
  }

  static Answer unsealed(int status, String code) {
    String body = "{\"code\":\"" + code + "\",\"message\":\"from the front\"}";
    return new Answer(new Head(status, Map.of()), body.getBytes(UTF_8));
  }

  /** Returns the method and path of each request since the last call of this method. */
  final List<String> takeRoutes() {
    List<String> routes =
        requests.stream().map(one -> one.method() + " " + one.url().getPath()).toList();
    requests.clear();
    responses.clear();
    return routes;
  }

  final Request lastRequest() {
    return requests.get(requests.size() - 1);
  }

  static JsonNode send(NodeCaller from, String method, String route, ObjectNode body) {
    return from.call(method, route, Optional.of(body), LIMIT);
  }

  static JsonNode fetch(NodeCaller from, String route) {
    return from.call("GET", route, Optional.empty(), LIMIT);
  }

  static CallException failure(Runnable call) {
    return catchThrowableOfType(CallException.class, call::run);
  }
}
