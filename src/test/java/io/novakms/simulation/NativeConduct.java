package io.novakms.simulation;

import io.novakms.model.AppId;
import io.novakms.model.Wallet;
import io.novakms.secret.VerifiedSecret;
import io.novakms.testing.DeployedNode;
import java.time.Duration;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Does as the node that is deployed today on a good day: it loses nothing, but now and then it
 * can't reach the others for six seconds, and takes writes meanwhile that it never sends again. So
 * whatever it answered is to be found at each node of this build. Its {@code /sync} takes 2 MiB.
 */
final class NativeConduct implements LegacyMember.Conduct {
  /** How the names of its keys begin, of which each is written once. */
  static final String KEY = "native";

  private static final Duration THINK = Duration.ofSeconds(4);
  private static final Duration INTERVAL = Duration.ofSeconds(2);
  private static final Duration CUT = Duration.ofSeconds(6);
  private static final int MOST_BYTES = 2 << 20;
  private static final AppId APP = AppId.of(2);

  private final LegacyMember member;
  private final History history;
  private final Chance chance;
  private final DeployedNode node;
  private long made;
  private long cutUntil;
  private boolean over;

  NativeConduct(LegacyMember member, VerifiedSecret secret, History history, Chance chance) {
    this.member = member;
    this.history = history;
    this.chance = chance;
    this.node = new DeployedNode(member.tee().wallet(), secret, member.clock(), member.crypto());
  }

  /** Begins; it ends with its process. */
  void begin() {
    member.process().after(Duration.ZERO, this::write);
    member.process().after(chance.around(INTERVAL), this::push);
  }

  /** Writes nothing more, and reaches the others. */
  void end() {
    over = true;
  }

  private void write() {
    while (!over) {
      String key = KEY + member.url().replaceAll("\\D+", "-") + ++made;
      Write write = Write.elsewhere("native " + key, 0, member.cluster().now());
      history.key(APP, key).writes.add(write);
      node.put(APP, key, write.value);
      write.keptElsewhere(member.cluster().now());
      member.process().sleep(chance.around(THINK));
    }
  }

  private void push() {
    while (true) {
      long now = member.cluster().now();
      if (!over && now >= cutUntil && chance.once(0.1)) {
        cutUntil = now + CUT.toNanos();
      }
      boolean isCut = !over && now < cutUntil;
      for (Machine machine : member.cluster().machines()) {
        node.push(machine.wallet(), body -> !isCut && member.send(machine, body));
      }
      member.process().sleep(chance.around(INTERVAL));
    }
  }

  @Override
  public ObjectNode status() {
    return node.status();
  }

  @Override
  public int mostBytes() {
    return MOST_BYTES;
  }

  @Override
  public ObjectNode answer(Wallet from, ObjectNode request) {
    return node.answer(request);
  }

  @Override
  public boolean holds(History.Key key, Write write) {
    JsonNode record = node.record(key.app, key.name);
    return record != null && record.path("updated_at_ms").asLong() >= History.lowest(write);
  }
}
