package io.novakms.simulation;

import io.novakms.model.Wallet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.UnaryOperator;

/**
 * Typing mistakes in the URLs that the registry has. Those that nodes read are there from the
 * beginning. The others come, and are corrected after a while: meanwhile a member gets nothing from
 * others, and counts.
 */
final class MistypedRecords {
  /** With which a URL still means one place only. */
  private static final List<UnaryOperator<String>> READABLE =
      List.of(
          url -> url,
          url -> url + " ",
          url -> "\t" + url + "\n",
          url -> url + "/",
          url -> url + "//",
          url -> "\"" + url + "\"",
          url -> "<" + url + ">,",
          url -> url.replace("node", "no\u200bde"),
          url -> url.toUpperCase(Locale.ROOT),
          url -> url.replace("//", "/"),
          url -> url.replace("/", "\\"),
          url -> "http://" + url,
          url -> url + "/#");

  /** With which nobody can say what it means. */
  private static final List<UnaryOperator<String>> UNUSABLE =
      List.of(
          url -> "",
          url -> "-",
          url -> url.replace("http", "htp"),
          url -> url.replace("node", "node "),
          url -> url + " " + url,
          url -> url.replace("//", "//kms@"),
          url -> url + "0000",
          url -> url + "/?node",
          url -> url.repeat(200));

  private static final Duration PAUSE = Duration.ofMinutes(8);

  private final SimulatedChain chain;
  private final Process world;
  private final Chance chance;
  private final boolean comeLater;
  private Runnable correction = () -> {};
  private boolean over;
  private boolean isPaused;

  MistypedRecords(SimulatedChain chain, Process world, Chance chance) {
    this.chain = chain;
    this.world = world;
    this.chance = chance;
    this.comeLater = chance.once(0.4);
  }

  /** What an operator types for {@code url}. */
  String typed(String url) {
    return chance.once(0.5) ? url : chance.oneOf(READABLE).apply(url);
  }

  /** Lets mistakes come to the records of {@code machines}, one at a time, in some runs. */
  void begin(List<Machine> machines) {
    if (comeLater && !over) {
      world.after(chance.around(PAUSE), () -> mistype(machines));
    }
  }

  private void mistype(List<Machine> machines) {
    List<Machine> members = new ArrayList<>(machines);
    members.removeIf(machine -> !chain.members().contains(machine.wallet()));
    if (isPaused) {
      begin(machines);
    } else if (!over && !members.isEmpty()) {
      Machine machine = chance.oneOf(members);
      Wallet wallet = machine.wallet();
      chain.retype(wallet, chance.oneOf(UNUSABLE).apply(machine.url()));
      correction = () -> chain.retype(wallet, machine.url());
      world.after(chance.around(PAUSE), () -> correct(machines));
    }
  }

  private void correct(List<Machine> machines) {
    correction.run();
    correction = () -> {};
    begin(machines);
  }

  /** Corrects what is wrong, and makes no more mistakes. */
  void end() {
    over = true;
    setPaused(true);
  }

  /** Corrects what is wrong, and makes no mistakes while {@code paused}. */
  void setPaused(boolean paused) {
    isPaused = paused;
    correction.run();
    correction = () -> {};
  }
}
