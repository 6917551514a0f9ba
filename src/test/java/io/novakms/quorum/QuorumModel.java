package io.novakms.quorum;

import io.novakms.model.Majority;
import io.novakms.model.Wallet;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/**
 * One record in a cluster of members that lose their memory and recover from each other, with
 * messages in any order and some of them lost. The rules are those of the product; a test may break
 * one. A run is its seed.
 */
final class QuorumModel {
  /** How the rules of the product are broken, to see that the model notices. */
  enum Broken {
    NOTHING,
    /** A member recovers from one that has caught up less than it needs. */
    ONE_CAUGHT_UP_LESS,
    /** A member has caught up from its start. */
    NO_RECOVERY,
    /** A write is answered when one member less than a majority holds it. */
    ONE_HOLDER_LESS,
    /** What a member said in an incarnation that is over counts like any other word of it. */
    NO_INCARNATIONS
  }

  private final int size;
  private final Broken broken;
  private final int mostForgetful;
  private final Random random;
  private final Wallet[] wallets;
  private final Node[] nodes;
  private final List<Message> messages = new ArrayList<>();
  private final Set<Route> slow = new HashSet<>();
  private final List<String> trace = new ArrayList<>();
  private final Map<Integer, Miss> misses = new HashMap<>();
  private int missNumber;
  private int writer = -1;
  private long writerIncarnation;
  private final Map<Wallet, IncarnationView> acks = new HashMap<>();
  private boolean acknowledged;

  /** The members that counted for the write, and have kept their memory since. */
  private final Set<Integer> holders = new HashSet<>();

  private String violation;

  private final class Node {
    long incarnation = 1;
    boolean holds;
    boolean isCaughtUp = true;
    Incarnations known = Incarnations.NONE;
    MemoryRecovery recovery;

    IncarnationView view(int self) {
      if (broken == Broken.NO_INCARNATIONS) {
        return IncarnationView.ofLegacyMember(wallets[self]);
      }
      return new IncarnationView(
          wallets[self], incarnation, known.with(wallets[self], incarnation));
    }
  }

  private enum Kind {
    PUSH,
    ACK,
    RECOVER,
    STATE,
    ASK,
    ANSWER
  }

  private record Route(int from, int to, Kind kind) {}

  private record Message(Route route, Runnable effect) {}

  private record Miss(
      int at, long incarnation, boolean afterAck, Map<Wallet, IncarnationView> answers) {}

  /**
   * A model that has not run.
   *
   * @param mostForgetful how many members may be without recovered memory at once; the promise
   *     holds up to {@code size - majority}
   */
  QuorumModel(int size, Broken broken, int mostForgetful, long seed) {
    this.size = size;
    this.broken = broken;
    this.mostForgetful = mostForgetful;
    this.random = new Random(seed);
    int slowRoutes = random.nextInt(3 * size + 1);
    for (int i = 0; i < slowRoutes; i++) {
      Kind kind = Kind.values()[random.nextInt(Kind.ASK.ordinal())];
      slow.add(new Route(random.nextInt(size), random.nextInt(size), kind));
    }
    this.wallets =
        IntStream.range(0, size)
            .mapToObj(i -> new Wallet(String.format("0x%d%039d", i + 1, 0)))
            .toArray(Wallet[]::new);
    this.nodes = IntStream.range(0, size).mapToObj(i -> new Node()).toArray(Node[]::new);
  }

  /** Runs it; the trace of what went wrong, or nothing. */
  Optional<String> run() {
    int weight = 1 << random.nextInt(4);
    int steps = 20 + random.nextInt(140);
    for (int step = 0; step < steps && violation == null; step++) {
      List<Runnable> actions = new ArrayList<>();
      if (writer < 0) {
        actions.add(this::write);
      }
      if (misses.size() < 3) {
        actions.add(this::miss);
      }
      if (IntStream.range(0, size).filter(i -> !nodes[i].isCaughtUp).count() < mostForgetful) {
        for (int i = 0; i < weight; i++) {
          actions.add(this::forget);
        }
      }
      for (int i = 0; i < 6 && !messages.isEmpty(); i++) {
        actions.add(this::deliver);
      }
      actions.add(this::resend);
      actions.get(random.nextInt(actions.size())).run();
    }
    return Optional.ofNullable(violation);
  }

  private int majority() {
    return new Majority(size).size();
  }

  private void others(int self, IntConsumer each) {
    IntStream.range(0, size).filter(i -> i != self).forEach(each);
  }

  private List<Wallet> otherWallets(int self) {
    List<Wallet> others = new ArrayList<>(List.of(wallets));
    others.remove(wallets[self]);
    return others;
  }

  private void deliver() {
    int next = random.nextInt(messages.size());
    for (int i = 0; i < 6 && slow.contains(messages.get(next).route()); i++) {
      next = random.nextInt(messages.size());
    }
    Message message = messages.remove(next);
    if (random.nextInt(20) > 0) {
      message.effect().run();
    }
  }

  private void send(int from, int to, Kind kind, Runnable effect) {
    messages.add(new Message(new Route(from, to, kind), effect));
  }

  private void write() {
    writer = random.nextInt(size);
    nodes[writer].holds = true;
    writerIncarnation = nodes[writer].incarnation;
    trace.add("write@" + writer);
    push();
  }

  private void push() {
    int from = writer;
    others(from, to -> send(from, to, Kind.PUSH, () -> stored(from, to)));
  }

  private void stored(int from, int to) {
    nodes[to].holds = true;
    IncarnationView ack = nodes[to].view(to);
    send(to, from, Kind.ACK, () -> acknowledge(from, ack));
  }

  private void acknowledge(int at, IncarnationView ack) {
    Node node = nodes[at];
    if (node.incarnation != writerIncarnation || acknowledged) {
      return;
    }
    hear(at, ack);
    acks.put(ack.member(), ack);
    int need = majority() - (broken == Broken.ONE_HOLDER_LESS ? 1 : 0);
    Set<Wallet> counted = CrashConsistentQuorum.holders(node.view(at), acks.values());
    if (counted.size() >= need) {
      acknowledged = true;
      IntStream.range(0, size)
          .filter(i -> counted.contains(wallets[i]))
          .filter(i -> i == at || acks.get(wallets[i]).incarnation() == nodes[i].incarnation)
          .forEach(holders::add);
      trace.add("acknowledged " + names(counted));
    }
  }

  private void forget() {
    int who = random.nextInt(size);
    Node node = nodes[who];
    if (!node.isCaughtUp && mostForgetful < size) {
      return;
    }
    Node fresh = new Node();
    fresh.incarnation = node.incarnation + 1;
    fresh.known = Incarnations.NONE.with(wallets[who], fresh.incarnation);
    fresh.isCaughtUp = broken == Broken.NO_RECOVERY;
    fresh.recovery = new MemoryRecovery();
    nodes[who] = fresh;
    holders.remove(who);
    misses.values().removeIf(miss -> miss.at == who);
    trace.add("forgets@" + who);
    recover(who);
  }

  private void recover(int who) {
    long incarnation = nodes[who].incarnation;
    others(who, giver -> send(who, giver, Kind.RECOVER, () -> give(who, incarnation, giver)));
  }

  private void give(int to, long incarnation, int giver) {
    Node node = nodes[giver];
    node.known = node.known.with(wallets[to], incarnation);
    boolean isCaughtUp = node.isCaughtUp;
    boolean holds = node.holds;
    IncarnationView view = node.view(giver);
    send(giver, to, Kind.STATE, () -> merge(to, incarnation, view, isCaughtUp, holds));
  }

  private void merge(
      int at, long incarnation, IncarnationView view, boolean isCaughtUp, boolean holds) {
    Node node = nodes[at];
    if (node.incarnation != incarnation || node.isCaughtUp) {
      return;
    }
    node.holds |= holds;
    hear(at, view);
    node.recovery.merged(view, isCaughtUp);
    if (broken == Broken.ONE_CAUGHT_UP_LESS && isCaughtUp) {
      others(at, other -> pretend(node, other, view));
    }
    if (node.recovery.waitingFor(node.view(at), otherWallets(at)).isEmpty()) {
      node.isCaughtUp = true;
      trace.add("caughtUp@" + at + (node.holds ? " with it" : " without it"));
    }
  }

  /** Counts one member that gave nothing. */
  private void pretend(Node node, int other, IncarnationView view) {
    if (!view.member().equals(wallets[other]) && node.recovery != null && !node.isCaughtUp) {
      node.recovery.merged(IncarnationView.ofLegacyMember(wallets[other]), true);
    }
  }

  private void resend() {
    int who = random.nextInt(size);
    if (!nodes[who].isCaughtUp) {
      recover(who);
    } else if (who == writer && nodes[who].incarnation == writerIncarnation && !acknowledged) {
      push();
    }
  }

  private void miss() {
    int at = random.nextInt(size);
    if (nodes[at].holds) {
      return;
    }
    int number = ++missNumber;
    misses.put(number, new Miss(at, nodes[at].incarnation, acknowledged, new HashMap<>()));
    others(at, to -> send(at, to, Kind.ASK, () -> asked(number, to)));
  }

  private void asked(int number, int to) {
    Node node = nodes[to];
    if (node.isCaughtUp) {
      IncarnationView view = node.view(to);
      boolean holds = node.holds;
      Miss miss = misses.get(number);
      if (miss != null) {
        send(to, miss.at(), Kind.ANSWER, () -> answered(number, view, holds));
      }
    }
  }

  private void answered(int number, IncarnationView view, boolean holds) {
    Miss miss = misses.get(number);
    if (miss == null || nodes[miss.at].incarnation != miss.incarnation) {
      return;
    }
    Node node = nodes[miss.at];
    node.holds |= holds;
    if (node.holds) {
      misses.remove(number);
      return;
    }
    hear(miss.at, view);
    miss.answers.put(view.member(), view);
    List<IncarnationView> views = new ArrayList<>(miss.answers.values());
    if (node.isCaughtUp) {
      views.add(node.view(miss.at));
    }
    Majority all = new Majority(size);
    if (CrashConsistentQuorum.isAbsent(views, all, 0, all)) {
      misses.remove(number);
      if (miss.afterAck && !holders.isEmpty()) {
        violation = trace + ", 404@" + miss.at + " by " + names(miss.answers.keySet());
      }
    }
  }

  private void hear(int at, IncarnationView view) {
    nodes[at].known = nodes[at].known.join(view.known());
  }

  private static Set<String> names(Set<Wallet> wallets) {
    Set<String> names = new TreeSet<>();
    new HashSet<>(wallets).forEach(wallet -> names.add(wallet.address().substring(40)));
    return names;
  }
}
