package io.novakms.bench;

import io.novakms.acceptance.MeasuredServer;
import io.novakms.acceptance.MeasuredServer.Kind;
import io.novakms.bench.LoadDriver.Request;
import io.novakms.http.exchange.DirectFilter;
import io.novakms.http.exchange.ExchangeFilter;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * What it costs that no thread waits for a client: requests to the node as it was built, and to one
 * whose threads read bodies and write answers themselves, on each server.
 */
final class ExchangePart implements Part {
  private static final byte[] VALUE = Samples.bytes(Samples.VALUE_BYTES, 16);

  @Override
  public String name() {
    return "exchange";
  }

  @Override
  public void measure(Settings settings, Report report) {
    Path war = Path.of(System.getProperty("kms.war", "target/nova-kms.war"));
    Path direct = withoutExchange(war, settings.directory().resolve("direct.war"));
    for (Kind kind : Kind.current()) {
      try (MeasuredServer with = MeasuredServer.start(kind, "bench-exchange", war);
          MeasuredServer without = MeasuredServer.start(kind, "bench-direct", direct)) {
        compare(kind.title(), List.of(with, without), settings, report);
      }
    }
  }

  private void compare(
      String server, List<MeasuredServer> nodes, Settings settings, Report report) {
    List<LoadDriver> drivers = nodes.stream().map(node -> LoadDriver.of(node, settings)).toList();
    Map<String, Request> requests = new LinkedHashMap<>();
    requests.put("GET /nonce", (client, thread, number) -> client.nonce());
    requests.put(
        "POST /kms/derive",
        (client, thread, number) -> client.derive("wallet/" + thread + "/" + number, "", 32));
    requests.put("PUT /kms/data", (client, thread, number) -> client.put("k" + thread, VALUE, 0));
    requests.keySet().removeIf(name -> !name.matches(settings.only()));
    for (Request request : requests.values()) {
      int count = settings.warmUp() / requests.size() / nodes.size();
      drivers.forEach(driver -> driver.send(request, settings.threads(), count));
    }
    requests.forEach(
        (name, request) -> {
          List<Turns> turns = Turns.measure(drivers, List.of(request, request), settings);
          double with = turns.get(0).nodeMicros();
          double without = turns.get(1).nodeMicros();
          String what = server + ": " + name + ", CPU of the node but for its compilers: ";
          report.add(Figure.of(name(), what + "as it is", with, "µs"));
          report.add(Figure.of(name(), what + "without the filter", without, "µs"));
          report.add(Figure.of(name(), what + "the filter", with - without, "µs"));
        });
  }

  /** Makes {@code copy} of {@code war}, in which {@link DirectFilter} has the filter's place. */
  private static Path withoutExchange(Path war, Path copy) {
    String file = "/" + DirectFilter.class.getName().replace('.', '/') + ".class";
    try (InputStream filter = DirectFilter.class.getResourceAsStream(file)) {
      Files.createDirectories(copy.getParent());
      Files.copy(war, copy, StandardCopyOption.REPLACE_EXISTING);
      try (FileSystem inside = FileSystems.newFileSystem(copy)) {
        Files.copy(filter, inside.getPath("/WEB-INF/classes" + file));
        Path descriptor = inside.getPath("/WEB-INF/web.xml");
        String before = Files.readString(descriptor);
        String after = before.replace(ExchangeFilter.class.getName(), DirectFilter.class.getName());
        if (after.equals(before)) {
          throw new IllegalStateException("the WAR has no filter to replace");
        }
        Files.writeString(descriptor, after);
      }
      return copy;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
