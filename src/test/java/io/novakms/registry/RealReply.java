package io.novakms.registry;

import static io.novakms.registry.ScriptedProvider.JSON;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** A row of {@code vectors/provider-replies.json}, which the clients' tests read too. */
public record RealReply(JsonNode row) {
  /** Returns the replies with this meaning, such as {@code rate_limit}. */
  public static Stream<RealReply> meaning(String meaning) {
    try (InputStream in = RealReply.class.getResourceAsStream("/vectors/provider-replies.json")) {
      return StreamSupport.stream(JSON.readTree(in).get("replies").spliterator(), false)
          .filter(row -> row.get("means").asString().equals(meaning))
          .map(RealReply::new);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Makes {@code provider} give this reply to the next {@code times} requests with a method. */
  public void answer(ScriptedProvider provider, String method, int times) {
    AtomicInteger left = new AtomicInteger(times);
    provider.follow(
        batch ->
            batch.toString().contains(method) && left.getAndDecrement() > 0
                ? to(batch)
                : provider.proper(batch));
  }

  /** Returns this reply as the response to {@code batch}. */
  public Reply to(JsonNode batch) {
    int status = row.get("status").asInt();
    ObjectNode response = JSON.createObjectNode().set("error", row.get("error"));
    return switch (row.get("form").asString()) {
      case "each" ->
          Reply.of(status, ScriptedProvider.answerEach(batch, call -> response.deepCopy()));
      case "whole" -> Reply.of(status, response.put("jsonrpc", "2.0").putNull("id"));
      case "bare" -> {
        ArrayNode errors = JSON.createArrayNode();
        batch.forEach(call -> errors.add(row.get("error")));
        yield Reply.of(status, errors);
      }
      default -> Reply.of(status, row.get("text").asString());
    };
  }

  @Override
  public String toString() {
    return row.get("name").asString();
  }
}
