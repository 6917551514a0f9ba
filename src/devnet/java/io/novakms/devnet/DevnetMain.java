package io.novakms.devnet;

import io.novakms.config.TypedPath;
import io.novakms.config.TypedText;
import io.novakms.model.Ticker;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.IntStream;

/**
 * Brings up a local network, lets two apps play a {@link Scene} on it, and shows how it is, until
 * Ctrl-C: what {@code mvn -Pdevnet} runs.
 *
 * <p>System properties: {@code devnet.exit=true} ends it by itself, with status 0 after the scene,
 * and with 1 where a part of that failed, or the nodes don't serve in {@code devnet.timeout}
 * seconds (180); {@code devnet.scene=disaster} plays the {@link DisasterScene} in its place, {@code
 * devnet.scene=rotation} the {@link RotationScene}, {@code devnet.scene=outage} the {@link
 * OutageScene}, and {@code devnet.scene=false} none; {@code devnet.nodes} is the number of nodes
 * (3); {@code devnet.directory} is where it writes ({@code target/devnet}); {@code
 * devnet.enclave=true} has each node run in a world like that of an enclave; {@code devnet.server}
 * is {@code wildfly} or {@code payara-server} to run the first node on that server.
 */
public final class DevnetMain {
  private static final Duration LOOK_EVERY = Duration.ofMillis(500);
  private static final Duration SPREADING = Duration.ofSeconds(60);
  private static final Duration USUAL_START = Duration.ofSeconds(90);
  private static final int APPS = 2;

  private final Settings settings;
  private final PrintStream out;
  private final Ticker ticker;
  private final long start;
  private volatile boolean interrupted;
  private Devnet devnet;
  private Custodians custodians;

  DevnetMain(Settings settings, PrintStream out) {
    this(settings, out, System::nanoTime);
  }

  /** The same, by {@code ticker}'s time. */
  DevnetMain(Settings settings, PrintStream out, Ticker ticker) {
    this.settings = settings;
    this.out = out;
    this.ticker = ticker;
    this.start = ticker.nanos();
  }

  /**
   * What the command line says.
   *
   * @param network what to start
   * @param nodes how many nodes
   * @param scene what to play once all of them serve
   * @param exit whether to end after that
   * @param timeout how long nodes may take until they serve
   * @param server the server of the first node
   */
  record Settings(
      Devnet.Options network,
      int nodes,
      Play scene,
      boolean exit,
      Duration timeout,
      ServerKind server) {
    /** A scene, or none. */
    enum Play {
      DAILY,
      DISASTER,
      ROTATION,
      OUTAGE,
      NONE;

      static Play of(String text) {
        if (TypedText.unquoted(text).equalsIgnoreCase("disaster")) {
          return DISASTER;
        }
        if (TypedText.unquoted(text).equalsIgnoreCase("rotation")) {
          return ROTATION;
        }
        if (TypedText.unquoted(text).equalsIgnoreCase("outage")) {
          return OUTAGE;
        }
        return read(
                "devnet.scene", text, "true, false, disaster, rotation or outage", TypedText::isOn)
            ? DAILY
            : NONE;
      }
    }

    Settings {
      boolean isOrdinary = !network.inEnclaves() && (scene == Play.DAILY || scene == Play.NONE);
      if (server != ServerKind.PAYARA_MICRO && !isOrdinary) {
        throw new DevnetException(
            "devnet.server can't be combined with devnet.enclave, or with the scenes disaster,"
                + " rotation and outage; leave one of them out");
      }
      if (scene == Play.ROTATION && nodes < RotationScene.MIN_NODES) {
        throw new DevnetException(
            "the rotation scene removes a node, so devnet.nodes must be at least "
                + RotationScene.MIN_NODES);
      }
      if (scene == Play.OUTAGE && nodes < OutageScene.MIN_NODES) {
        throw new DevnetException(
            "a single node has no grace period, so devnet.nodes must be at least "
                + OutageScene.MIN_NODES);
      }
    }

    static Settings of(Properties properties) {
      return new Settings(
          Devnet.Options.in(
                  read(
                      "devnet.directory",
                      properties.getProperty("devnet.directory", "target/devnet"),
                      "a path",
                      TypedPath::parse))
              .inEnclaves(isOn(properties, "devnet.enclave")),
          number(properties, "devnet.nodes", 3, 20),
          Play.of(properties.getProperty("devnet.scene", "true")),
          isOn(properties, "devnet.exit"),
          Duration.ofSeconds(number(properties, "devnet.timeout", 180, 86_400)),
          read(
              "devnet.server",
              properties.getProperty("devnet.server", "payara-micro"),
              "wildfly, payara-server or payara-micro",
              text -> ServerKind.named(text).orElseThrow(IllegalArgumentException::new)));
    }

    private static <T> T read(
        String name, String text, String allowed, Function<String, T> parser) {
      try {
        return parser.apply(text);
      } catch (IllegalArgumentException e) {
        throw new DevnetException(name + " is " + allowed + ", not '" + text + "'");
      }
    }

    private static boolean isOn(Properties properties, String name) {
      return read(name, properties.getProperty(name, "false"), "true or false", TypedText::isOn);
    }

    private static int number(Properties properties, String name, int otherwise, int most) {
      String text = TypedText.unquoted(properties.getProperty(name, Integer.toString(otherwise)));
      if (!text.matches("[1-9][0-9]{0,5}") || Integer.parseInt(text) > most) {
        throw new DevnetException(
            name + " must be a whole number from 1 to " + most + ", not '" + text + "'");
      }
      return Integer.parseInt(text);
    }
  }

  /** Runs it; ends the JVM where the exit status is not 0. */
  public static void main(String[] args) {
    // The devnet's apps use parts of the node, whose routine log records would interrupt the
    // stages.
    Logger.getLogger("").setLevel(Level.WARNING);
    // Not System.out: Maven takes a terminal's control characters out of that.
    PrintStream out =
        new PrintStream(new FileOutputStream(FileDescriptor.out), true, Charset.defaultCharset());
    int status = 1;
    try {
      DevnetMain main = new DevnetMain(Settings.of(System.getProperties()), out);
      Runtime.getRuntime().addShutdownHook(new Thread(main::interrupt, "devnet-stop"));
      status = main.run();
    } catch (DevnetException e) {
      out.println(e.getMessage());
    }
    if (status != 0) {
      System.exit(status);
    }
  }

  /** Runs it, and returns the exit status: 0, or 1 after a message that says what was wrong. */
  int run() {
    say("Nova KMS devnet: a chain, its contracts, and " + settings.nodes() + " nodes");
    int status = 1;
    try {
      startAll();
      status = watch();
    } catch (DevnetException | IllegalStateException | UncheckedIOException e) {
      awaitEndIfInterrupted();
      say("the devnet can't run: " + e.getMessage());
    }
    stop();
    return status;
  }

  private void startAll() {
    Devnet started = Devnet.start(settings.network(), this::say, this::prepareMicro);
    synchronized (this) {
      devnet = started;
    }
    IntStream.rangeClosed(1, APPS).forEach(i -> started.addApp("app-" + i));
    String logs = Directions.shown(settings.network().directory());
    say("starting " + settings.nodes() + " nodes; their logs are in " + logs);
    Map<String, ServerKind> servers = Map.of();
    if (settings.server() != ServerKind.PAYARA_MICRO) {
      say("configuring " + settings.server().title() + " for node-1, and deploying the WAR");
      servers = Map.of("node-1", settings.server());
    }
    started.addNodes(plans(started), servers);
  }

  private PayaraMicro prepareMicro() {
    Devnet.Options network = settings.network();
    return network.inEnclaves()
        ? PayaraMicroSetup.prepare(network.war())
        : PayaraMicroSetup.forFewStarts(network.directory().resolve("server"));
  }

  private List<NodePlan> plans(Devnet started) {
    if (settings.scene() == Settings.Play.OUTAGE) {
      return OutageScene.plans(settings.nodes());
    }
    if (settings.scene() == Settings.Play.DAILY || settings.scene() == Settings.Play.NONE) {
      return IntStream.rangeClosed(1, settings.nodes())
          .mapToObj(i -> NodePlan.named("node-" + i))
          .toList();
    }
    Path directory = settings.network().directory();
    custodians = new Custodians(directory.resolve("custodians"), started);
    if (settings.scene() == Settings.Play.ROTATION) {
      return RotationScene.plans(settings.nodes(), settings.network(), custodians.makeKeys());
    }
    return DevnetDisasterStage.plans(settings.nodes(), directory, custodians.makeKeys());
  }

  /** Prints the addresses last, so that the scene's lines do not push them off the screen. */
  private synchronized void explain() {
    if (!interrupted) {
      Directions.of(devnet).forEach(out::println);
      out.println();
    }
  }

  /** Waits for the nodes, plays the scene, and shows the nodes; returns the exit status. */
  private int watch() {
    Duration late = elapsed().plus(USUAL_START);
    Board before = new StartBoard(this::say, () -> elapsed().compareTo(late) > 0);
    List<NodeView> nodes = look(before);
    while (!nodes.stream().allMatch(NodeView::isServing)) {
      if (settings.exit() && isHopeless(nodes)) {
        nodes.stream().filter(node -> !node.isServing()).forEach(this::blame);
        return 1;
      }
      nodes = look(before);
    }
    out.println();
    boolean good = settings.scene() == Settings.Play.NONE || play();
    explain();
    if (settings.exit()) {
      return good ? 0 : 1;
    }
    Board after = newBoard(nodes);
    while (true) {
      look(after);
    }
  }

  /** Shows the nodes once, and waits a little. */
  private List<NodeView> look(Board board) {
    List<NodeView> nodes = List.of();
    synchronized (this) {
      if (!interrupted) {
        nodes = devnet.look();
        board.show(nodes, summary(nodes));
      }
    }
    LockSupport.parkNanos(LOOK_EVERY.toNanos());
    awaitEndIfInterrupted();
    return nodes;
  }

  private static String summary(List<NodeView> nodes) {
    return nodes.stream().filter(NodeView::isServing).count()
        + " of "
        + nodes.size()
        + " nodes serve";
  }

  /**
   * Returns a board that adds no lines below the addresses while {@code nodes} stay as they are.
   */
  private Board newBoard(List<NodeView> nodes) {
    if (Terminal.isWatched()) {
      return new TableBoard(out, Terminal.isColourful());
    }
    return new NewsBoard(this::say, nodes, summary(nodes));
  }

  /** Plays the scene; false where it failed, once that is said. */
  private boolean play() {
    Devnet stage;
    synchronized (this) {
      stage = devnet;
    }
    awaitEndIfInterrupted();
    try {
      if (settings.scene() == Settings.Play.DISASTER) {
        DisasterStage disaster = new DevnetDisasterStage(stage, custodians);
        new DisasterScene(disaster, SPREADING, settings.timeout(), this::say).play();
      } else if (settings.scene() == Settings.Play.ROTATION) {
        new RotationScene(stage, settings.network(), custodians, settings.timeout(), this::say)
            .play();
      } else if (settings.scene() == Settings.Play.OUTAGE) {
        new OutageScene(stage, settings.timeout(), this::say).play();
      } else {
        new Scene(new DevnetStage(stage), SPREADING, settings.timeout(), this::say).play();
        new SecretScene(stage, SPREADING, this::say).play();
      }
      say("the scene succeeded");
      return true;
    } catch (SceneException e) {
      awaitEndIfInterrupted();
      say("the scene failed: " + e.getMessage());
      return false;
    } finally {
      out.println();
    }
  }

  private boolean isHopeless(List<NodeView> nodes) {
    return elapsed().compareTo(settings.timeout()) > 0
        || nodes.stream().anyMatch(node -> node.phase() == NodeView.Phase.ENDED);
  }

  private void blame(NodeView node) {
    Path log = settings.network().directory().resolve(node.name()).resolve("node.log");
    say(node.name() + " does not serve: " + node.essence() + "; its log: " + Directions.shown(log));
  }

  /** The JVM is told to end. Every process has a hook of its own; this one waits for all. */
  private void interrupt() {
    interrupted = true;
    stop();
  }

  private synchronized void stop() {
    if (devnet != null) {
      if (interrupted) {
        // The terminal has just shown ^C.
        out.println();
      }
      say("stopping the nodes and the chain");
      devnet.close();
      devnet = null;
      say("stopped; nothing is left running");
    }
  }

  /** What follows an interruption is no news; and Maven, returned to, would report a success. */
  private void awaitEndIfInterrupted() {
    while (interrupted) {
      LockSupport.park();
    }
  }

  private Duration elapsed() {
    return Duration.ofNanos(ticker.nanos() - start);
  }

  private void say(String line) {
    double seconds = elapsed().toMillis() / 1000.0;
    out.println(String.format(Locale.ROOT, "%6.1f s  %s", seconds, line));
  }
}
