package io.novakms.simulation;

import static io.novakms.simulation.SimulatedSettings.ANY_KEY;
import static io.novakms.simulation.SimulatedSettings.NO_JOURNAL;
import static io.novakms.simulation.SimulatedSettings.OPENS_EMPTY;
import static io.novakms.simulation.SimulatedSettings.and;

import io.novakms.config.KmsConfig;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import io.novakms.secret.TestSecrets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * The promise {@code same-program}: whole nodes that demand proofs of each other, while messages
 * are lost and nodes restart. One member has the right secret and runs another image, and one asks
 * for it with forged proofs.
 */
final class SameProgramRun {
  private static final int NODES = 3;
  private static final int TRAITOR = 4;
  private static final int THIEF = 5;
  private static final int SECRET = 3;
  private static final Duration TIME = Duration.ofMinutes(8);
  private static final Duration RECOVERY = Duration.ofMinutes(10);
  private static final Duration BETWEEN_KILLS = Duration.ofMinutes(1);

  private final Chance chance;
  private final Timeline timeline;
  private final Process world;
  private final Faults faults;
  private final Network network;
  private final SimulatedChain chain;
  private final SimulatedProvider[] providers;
  private final AuditLines audit = new AuditLines();
  private final List<Machine> machines = new ArrayList<>();
  private final Machine traitor;
  private final SecretThief thief;
  private final List<String> violations = new ArrayList<>();

  SameProgramRun(long seed) {
    this.chance = new Chance(seed).of("same program");
    this.timeline = new Timeline(chance.of("order"), new Trace(null));
    this.world = new Process("world", timeline, chance.of("world"), 0);
    this.faults = new Faults(chance.of("faults"));
    faults.set(Faults.Kind.MESSAGE_LOST, chance.spread(0.001, 0.05));
    faults.set(Faults.Kind.MESSAGE_DOUBLED, chance.spread(0.001, 0.05));
    this.network = new Network(timeline, world, faults, chance.of("network"), 5);
    this.chain = new SimulatedChain(timeline);
    this.providers =
        new SimulatedProvider[] {
          new SimulatedProvider(chain, timeline, world, faults, chance.of("provider"))
        };
    for (int i = 1; i <= NODES; i++) {
      machines.add(machine(i, settings(i == 1, true)));
    }
    this.traitor = machine(TRAITOR, settings(true, false));
    this.thief = new SecretThief(THIEF, timeline, network, chance.of("thief"));
  }

  private Machine machine(int number, KmsConfig config) {
    return new Machine(
        number,
        config,
        config,
        timeline,
        network,
        providers,
        audit,
        chance.of("node " + number),
        50);
  }

  /** What broke the promise; empty where nothing did. */
  List<String> run() {
    try {
      SecretHash hash = TestSecrets.secret(SECRET).hash();
      chain.setHash(hash);
      List<Machine> all = new ArrayList<>(machines);
      all.add(traitor);
      for (Machine machine : all) {
        chain.join(machine.wallet(), machine.keys().envelopeKeys().publicKey(), machine.url());
        machine.start();
      }
      chain.join(thief.tee().wallet(), thief.tee().publicKey(), thief.url());
      thief.begin(
          machines,
          SimulatedEnclaves.image(settings(false, true)),
          (giver, forgery) -> violations.add(giver.name() + " gave the secret for " + forgery));
      world.after(chance.around(BETWEEN_KILLS), this::killOne);
      for (Duration past = Duration.ZERO; past.compareTo(TIME) < 0; past = past.plusSeconds(10)) {
        timeline.run(Duration.ofSeconds(10));
        machines.forEach(this::look);
      }
      faults.end();
      if (!becomes(() -> machines.stream().allMatch(Machine::isOpen))) {
        machines.stream()
            .filter(machine -> !machine.isOpen())
            .forEach(
                machine -> violations.add(machine.name() + " is " + machine.node().gate().state()));
      }
    } finally {
      machines.forEach(machine -> machine.process().kill());
      traitor.process().kill();
      thief.process().kill();
      world.kill();
      timeline.run(Duration.ofSeconds(1));
      timeline.close();
      audit.close();
    }
    return violations;
  }

  /** What it knew of the secret is gone then, but where it is seeded. */
  private void killOne() {
    if (faults.rate(Faults.Kind.MESSAGE_LOST) > 0) {
      Machine machine = chance.oneOf(machines);
      machine.kill();
      machine.start();
      world.after(chance.around(BETWEEN_KILLS), this::killOne);
    }
  }

  private void look(Machine machine) {
    Wallet liar = traitor.wallet();
    if (machine.node().secret().status().syncedFrom().filter(liar::equals).isPresent()) {
      violations.add(machine.name() + " took the secret from a node of another image");
    }
  }

  private boolean becomes(BooleanSupplier condition) {
    Duration step = Duration.ofSeconds(5);
    for (Duration past = Duration.ZERO; past.compareTo(RECOVERY) < 0; past = past.plus(step)) {
      if (condition.getAsBoolean()) {
        return true;
      }
      timeline.run(step);
    }
    return false;
  }

  private static KmsConfig settings(boolean seeded, boolean demands) {
    Map<String, String> seed = seeded ? Map.of("MASTER_SECRET_HEX", "03".repeat(32)) : Map.of();
    // The thief has a P-384 key, which must not be the reason why it gets nothing.
    Map<String, String> relaxed = and(ANY_KEY, and(NO_JOURNAL, OPENS_EMPTY));
    KmsConfig config = SimulatedEnclaves.trusting(and(relaxed, seed));
    return demands ? SimulatedEnclaves.demanding(config) : config;
  }
}
