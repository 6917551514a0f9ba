package io.novakms.bench;

import io.novakms.crypto.StrictJson;
import io.novakms.testing.TestCaller;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.JsonNode;

/**
 * An instance of an app whose requests reach a node as the front of an enclave passes them on: in
 * plain HTTP, on a connection that is kept, with the client's address in a header. For one thread.
 */
final class FrontClient implements AutoCloseable {
  private static final String NEXT_NONCE = "x-kms-next-nonce:";
  private static final String LENGTH = "content-length:";

  private final TestCaller caller;
  private final String address;
  private final Socket socket;
  private final InputStream in;
  private String nonce;

  /**
   * Connects.
   *
   * @param node where it listens for its front
   * @param number tells the addresses of clients apart
   */
  FrontClient(TestCaller caller, URI node, int number) {
    this.caller = caller;
    this.address = "192.0.2." + (number + 1);
    try {
      this.socket = new Socket(node.getHost(), node.getPort());
      socket.setTcpNoDelay(true);
      this.in = new BufferedInputStream(socket.getInputStream());
      this.nonce =
          StrictJson.object(exchange("GET", "/nonce", Map.of(), new byte[0]))
              .get("nonce")
              .asString();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Sends one request, which has to be answered with 200 and an envelope for this instance.
   *
   * @param body in plain; empty for none
   * @return how long the node took, in nanoseconds: what the client itself does is not in it
   */
  long send(String method, String route, Optional<JsonNode> body) {
    Map<String, String> proof = caller.proof(nonce);
    byte[] sealed =
        body.map(plain -> caller.seal(plain).toString().getBytes(StandardCharsets.UTF_8))
            .orElse(new byte[0]);
    try {
      long start = System.nanoTime();
      String answer = exchange(method, route, proof, sealed);
      long taken = System.nanoTime() - start;
      caller.open(answer);
      return taken;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private String exchange(String method, String route, Map<String, String> headers, byte[] body)
      throws IOException {
    StringBuilder head = new StringBuilder(method + " " + route + " HTTP/1.1\r\nHost: node\r\n");
    head.append("X-Forwarded-For: ").append(address).append("\r\n");
    headers.forEach((name, value) -> head.append(name + ": " + value + "\r\n"));
    if (body.length > 0) {
      head.append("Content-Type: application/json\r\nContent-Length: " + body.length + "\r\n");
    }
    ByteArrayOutputStream request = new ByteArrayOutputStream();
    request.writeBytes(head.append("\r\n").toString().getBytes(StandardCharsets.ISO_8859_1));
    request.writeBytes(body);
    socket.getOutputStream().write(request.toByteArray());
    String status = line();
    int length = 0;
    for (String line = line(); !line.isEmpty(); line = line()) {
      String value = line.substring(line.indexOf(':') + 1).strip();
      if (line.regionMatches(true, 0, NEXT_NONCE, 0, NEXT_NONCE.length())) {
        nonce = value;
      } else if (line.regionMatches(true, 0, LENGTH, 0, LENGTH.length())) {
        length = Integer.parseInt(value);
      }
    }
    String answer = new String(in.readNBytes(length), StandardCharsets.UTF_8);
    if (!status.startsWith("HTTP/1.1 200")) {
      throw new IllegalStateException(method + " " + route + ": " + status + " " + answer);
    }
    return answer;
  }

  private String line() throws IOException {
    StringBuilder line = new StringBuilder();
    for (int next = in.read(); next != '\n'; next = in.read()) {
      if (next < 0) {
        throw new IOException("the node ended the connection");
      }
      line.append((char) next);
    }
    return line.toString().strip();
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
