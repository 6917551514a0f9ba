package io.novakms.testing;

import com.sun.net.httpserver.HttpExchange;
import io.novakms.http.console.ConsoleFiles;
import io.novakms.http.console.ConsoleResource;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;

/** Serves the console's files as they are, under its headers, with a state that a test supplies. */
public final class ConsoleServer implements AutoCloseable {
  private static final Path FOLDER = Path.of("src", "main", "webapp", "console");

  private final Supplier<JsonNode> state;
  private final IntSupplier status;
  private final AtomicInteger asked = new AtomicInteger();
  private final LocalServer server;

  /** Starts a server that answers requests for the state with the HTTP {@code status}. */
  public ConsoleServer(Supplier<JsonNode> state, IntSupplier status) {
    this.state = state;
    this.status = status;
    this.server = LocalServer.http().route("/console/", this::answer).start();
  }

  public URI page() {
    return server.url().resolve("/console/");
  }

  /** Returns how often the state was requested. */
  public int asked() {
    return asked.get();
  }

  @Override
  public void close() {
    server.close();
  }

  private void answer(HttpExchange exchange) throws IOException {
    try (exchange) {
      String name = exchange.getRequestURI().getPath().substring("/console/".length());
      ConsoleResource.RESTRAINTS.forEach(exchange.getResponseHeaders()::set);
      exchange.getResponseHeaders().set("Cache-Control", "no-cache");
      if (name.equals("state")) {
        asked.incrementAndGet();
        byte[] body = state.get().toString().getBytes(StandardCharsets.UTF_8);
        exchange.getResponseHeaders().set("Content-Type", "application/json");
        LocalServer.send(exchange, status.getAsInt(), body);
      } else {
        String file = name.isEmpty() ? ConsoleFiles.PAGE : name;
        exchange.getResponseHeaders().set("Content-Type", ConsoleFiles.TYPES.get(file));
        LocalServer.send(exchange, 200, Files.readAllBytes(FOLDER.resolve(file)));
      }
    }
  }
}
