package io.novakms.bench;

import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.MasterSecret;
import io.novakms.devnet.AppClient;
import io.novakms.devnet.AppHttp;
import io.novakms.devnet.CertificateAuthority;
import io.novakms.devnet.DevChain;
import io.novakms.devnet.DevChain.NewInstance;
import io.novakms.devnet.Directories;
import io.novakms.devnet.FreePorts;
import io.novakms.devnet.LocalChain;
import io.novakms.devnet.NodeContact;
import io.novakms.devnet.OrphanGuard;
import io.novakms.model.AppId;
import io.novakms.model.Hex;
import io.novakms.tee.Tee;
import io.novakms.tee.TeeFactory;
import io.novakms.testing.PlainServer;
import io.novakms.testing.TestParts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * A chain that knows one node, and that node as an operator starts it: {@code start-micro.sh} with
 * the files of {@code server-config/payara}, its keys in a file and its secret in its settings.
 */
final class StartupStage implements AutoCloseable {
  private static final Path FILES = Path.of("server-config", "payara");
  private static final String ON_LOOPBACK =
      "set configs.config.server-config.network-config.network-listeners.network-listener"
          + ".https-listener.address=127.0.0.1\n";
  private static final Duration PATIENCE = Duration.ofMinutes(10);
  private static final Duration POLL = Duration.ofMillis(100);

  /** In which Java gives back once what malloc holds for nothing. */
  private static final Duration REST = Duration.ofSeconds(70);

  private static final int OK = 200;
  private static final byte[] SECRET = Samples.bytes(MasterSecret.BYTES, 15);

  private final Path war;
  private final Path files;
  private final List<String> javaOptions;
  private final Map<String, String> environment;
  private final NodeContact node;
  private final Path directory;
  private final CertificateAuthority authority;
  private final LocalChain chain;
  private final HttpClient http;
  private final int port = FreePorts.next();
  private final int healthPort = FreePorts.next();

  /**
   * Starts the chain, and registers the node, whose keys it makes.
   *
   * @param former the WAR of another release, in its unpacked archive or its clone's {@code target}
   * @param environment further settings of the node
   */
  StartupStage(
      Path directory,
      Optional<Path> former,
      List<String> javaOptions,
      Map<String, String> environment) {
    this.war = former.orElseGet(StartupStage::builtWar);
    this.files = former.map(StartupStage::filesBeside).orElse(FILES.toAbsolutePath());
    this.javaOptions = javaOptions;
    this.environment = environment;
    this.directory = directory.toAbsolutePath();
    Directories.delete(this.directory);
    Directories.make(this.directory);
    authority = CertificateAuthority.create(file("ca.pem"));
    authority.issue(file("tls.p12"));
    http = HttpClient.newBuilder().sslContext(authority.trustingContext()).build();
    chain = LocalChain.start(file("anvil.log"));
    try {
      Files.writeString(
          file("preboot.asadmin"),
          Files.readString(files.resolve("micro-preboot.asadmin")) + ON_LOOPBACK);
      node = register();
    } catch (IOException e) {
      chain.close();
      throw new UncheckedIOException(e);
    } catch (RuntimeException e) {
      chain.close();
      throw e;
    }
  }

  /**
   * Starts the node once, waits for its first 200, and stops it.
   *
   * @param name of its log
   * @param server where {@link #install} has put it
   */
  Startup run(String name, Path server) {
    Path log = file(name + ".log");
    Instant start = Instant.now();
    Process process = start(server, log);
    try {
      awaitOpen(process, log);
      Instant open = Instant.now();
      Duration cpu = process.info().totalCpuDuration().orElse(Duration.ZERO);
      return Startup.of(start, open, cpu, Files.readAllLines(log));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      stop(process);
    }
  }

  /**
   * Starts the node once, leaves it alone for {@link #REST} from its first 200 on, and stops it.
   *
   * @return what is resident of its process then, in MiB
   */
  double residentAtRest(String name, Path server) {
    Path log = file(name + ".log");
    Process process = start(server, log);
    try {
      awaitOpen(process, log);
      if (process.waitFor(REST.toSeconds(), TimeUnit.SECONDS)) {
        throw new IllegalStateException("the node ended; its log: " + log);
      }
      return resident(process.toHandle());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    } finally {
      stop(process);
    }
  }

  /**
   * Registers an app, writes its records into a journal in {@code data}, and returns its clients.
   */
  List<AppClient> addApp(int instances, Path data, int records, int valueBytes) {
    AppId app = chain.contracts().registerApp("app", Optional.empty(), Optional.empty());
    new FilledJournal(MasterSecret.of(SECRET), app, node.wallet(), records, valueBytes)
        .writeTo(data, node.wallet());
    AppHttp trusting = AppHttp.trusting(authority, PATIENCE);
    return BenchNodes.register(chain.contracts(), app, instances).stream()
        .map(keys -> new AppClient(keys, node, trusting))
        .toList();
  }

  /**
   * Runs the node for the duration of {@code load}, and returns its peak resident memory in MiB.
   */
  double peakResident(Path server, Runnable load) {
    Path log = file("node.log");
    Process process = start(server, log);
    try {
      awaitOpen(process, log);
      load.run();
      return memory(process.toHandle(), "VmHWM:");
    } finally {
      stop(process);
    }
  }

  /** The memory that {@code process} holds, in MiB. */
  private static double resident(ProcessHandle process) {
    return memory(process, "VmRSS:");
  }

  private static double memory(ProcessHandle process, String field) {
    try (Stream<String> lines = Files.lines(Path.of("/proc", "" + process.pid(), "status"))) {
      String line = lines.filter(one -> one.startsWith(field)).findFirst().orElseThrow();
      return Long.parseLong(line.replaceAll("\\D", "")) / 1024.0;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Process start(Path server, Path log) {
    ProcessBuilder builder = new ProcessBuilder(new ArrayList<>(command(server)));
    builder.command().addAll(1, javaOptions);
    builder.directory(directory.toFile());
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    builder.environment().putAll(settings());
    builder.environment().putAll(environment);
    builder.redirectErrorStream(true).redirectOutput(log.toFile());
    try {
      Process process = builder.start();
      OrphanGuard.ofThisJvm().add(process.toHandle());
      return process;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    chain.close();
  }

  /** Puts the server's jar into a directory of its own. */
  Path install(String name) {
    Path jar = Path.of(System.getProperty("payara.micro.jar", "target/server/payara-micro.jar"));
    try {
      Directories.make(file(name));
      return Files.createSymbolicLink(file(name).resolve("payara-micro.jar"), jar.toAbsolutePath());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Runs {@code prepare-micro.sh} on {@code server}. */
  void prepare(Path server) {
    ProcessBuilder builder =
        new ProcessBuilder(
            files.resolve("prepare-micro.sh").toString(), server.toString(), war.toString());
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    try {
      if (builder.inheritIO().start().waitFor() != 0) {
        throw new IllegalStateException("the server could not be prepared");
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    }
  }

  private NodeContact register() {
    Map<String, String> own = new HashMap<>(settings());
    Tee tee =
        TeeFactory.create(
            BenchConfig.with(own), CryptoProviders.available(), TestParts::capsuleHttp);
    DevChain contracts = chain.contracts();
    contracts.fund(tee.wallet(), DevChain.ONE_ETHER);
    contracts.registerInstance(
        contracts.kmsAppId(),
        DevChain.FIRST_VERSION,
        NewInstance.verified(tee.wallet(), "https://localhost:" + port, tee.publicKey().spki()));
    chain.mineEachSecond();
    return new NodeContact(URI.create("https://localhost:" + port), tee.wallet(), tee.publicKey());
  }

  private Map<String, String> settings() {
    DevChain contracts = chain.contracts();
    return PlainServer.settings(
        file("node-keys.p12"),
        Map.of(
            "HEALTH_PORT",
            Integer.toString(healthPort),
            "KMS_DATA_DIR",
            "none",
            "KMS_EMPTY_START",
            "accept",
            "MASTER_SECRET_HEX",
            Hex.encode(SECRET),
            "NODE_URL",
            contracts.rpc().url().toString(),
            "NOVA_APP_REGISTRY_ADDRESS",
            contracts.appRegistry().address().address(),
            "KMS_REGISTRY_ADDRESS",
            contracts.kmsRegistry().address().address(),
            "KMS_APP_ID",
            contracts.kmsAppId().toString()));
  }

  private static Path filesBeside(Path war) {
    Path inArchive = war.resolveSibling(FILES);
    return Files.isDirectory(inArchive) ? inArchive : war.getParent().resolveSibling(FILES);
  }

  private static Path builtWar() {
    return Path.of(System.getProperty("kms.war", "target/nova-kms.war")).toAbsolutePath();
  }

  private List<String> command(Path server) {
    return List.of(
        files.resolve("start-micro.sh").toString(),
        "-Dkms.https.port=" + port,
        "-Djavax.net.ssl.keyStore=" + file("tls.p12"),
        "-Djavax.net.ssl.keyStoreType=PKCS12",
        "-Djavax.net.ssl.keyStorePassword=" + CertificateAuthority.PASSWORD,
        "-jar",
        server.toString(),
        "--prebootcommandfile",
        file("preboot.asadmin").toString(),
        "--postbootcommandfile",
        files.resolve("micro-postboot.asadmin").toString(),
        "--logproperties",
        files.resolve("micro-logging.properties").toString(),
        "--nohazelcast",
        "--disablephonehome",
        "--sslcert",
        CertificateAuthority.ALIAS,
        "--contextroot",
        "/",
        "--deploy",
        war.toString());
  }

  private void awaitOpen(Process process, Path log) {
    long start = System.nanoTime();
    while (!isOpen()) {
      if (!process.isAlive()) {
        throw new IllegalStateException("the node ended; its log: " + log);
      }
      if (System.nanoTime() - start > PATIENCE.toNanos()) {
        throw new IllegalStateException("the node does not open; its log: " + log);
      }
      LockSupport.parkNanos(POLL.toNanos());
    }
  }

  private boolean isOpen() {
    URI health = URI.create("https://localhost:" + port + "/health");
    HttpRequest request = HttpRequest.newBuilder(health).timeout(Duration.ofSeconds(3)).build();
    try {
      return http.send(request, BodyHandlers.discarding()).statusCode() == OK;
    } catch (IOException e) {
      // The port is still closed.
      return false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    }
  }

  private static void stop(Process process) {
    process.destroy();
    try {
      if (!process.waitFor(20, TimeUnit.SECONDS)) {
        process.destroyForcibly().waitFor();
      }
    } catch (InterruptedException e) {
      process.destroyForcibly();
      Thread.currentThread().interrupt();
    }
    OrphanGuard.ofThisJvm().drop(process.toHandle());
  }

  private Path file(String name) {
    return directory.resolve(name);
  }
}
