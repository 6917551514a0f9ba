package io.novakms.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.RepeatableCrypto;
import io.novakms.testing.RuntimeWalletSteps;
import io.novakms.testing.RuntimeWalletSteps.UnusableException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Instances of a deployed app start together, and want its wallet by the steps of the Capsule
 * runtime, which knows nothing of conditional writes. Some crash between two steps, and may come
 * back. {@code -Dkms.races=NUMBER} sets how often, {@code -Dkms.seed=NUMBER} how they go.
 */
@Tag("ci")
class WalletRacesTest {
  private static final int NODES = 3;
  private static final int MOST_INSTANCES = 5;
  private static final int RACES = Integer.getInteger("kms.races", 5);

  /** So many requests a call has at most. */
  private static final int STEPS = 6;

  private static final int CALLS = 4;

  private final Chance chance = new Chance(Long.getLong("kms.seed", 1)).of("races");
  private final QuietNodes nodes =
      new QuietNodes(
              Long.getLong("kms.seed", 1),
              NODES,
              Map.of("RATE_LIMIT_PER_MINUTE", "1000000", "NONCE_RATE_LIMIT_PER_MINUTE", "1000000"))
          .serving();
  private final List<AppClient> instances = new ArrayList<>();

  WalletRacesTest() {
    for (int i = 0; i < MOST_INSTANCES; i++) {
      instances.add(nodes.app());
    }
    // Each node asks the others first what they are.
    nodes.pass(Duration.ofMinutes(1));
  }

  /** The process of an instance ends between two of its steps. */
  private static final class Crash extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  @AfterEach
  void end() {
    nodes.close();
  }

  @ParameterizedTest
  @ValueSource(ints = {2, MOST_INSTANCES})
  void noWalletIsUnusableOrReplaced(int count) {
    for (int race = 0; race < RACES; race++) {
      race(count, race);
    }
  }

  @Tag("long")
  @ParameterizedTest
  @ValueSource(ints = {2, MOST_INSTANCES})
  void norIsOneInMoreRaces(int count) {
    for (int race = 0; race < 3 * RACES; race++) {
      race(count, race);
    }
  }

  private void race(int count, int number) {
    String wallet = "wallet/eth/app/" + number;
    Set<String> answers = new TreeSet<>();
    List<CompletableFuture<Boolean>> ends = new ArrayList<>();
    for (AppClient instance : instances.subList(0, count)) {
      Chance own = chance.of(wallet + instance.name());
      Duration start = Duration.ofNanos((long) own.spread(1e3, 1e8));
      ends.add(nodes.begin(instance.process(), start, () -> live(instance, wallet, own, answers)));
    }
    nodes.becomes(() -> ends.stream().allMatch(CompletableFuture::isDone));
    ends.forEach(CompletableFuture::join);

    for (Machine node : nodes.machines()) {
      AppClient reader = instances.get(0);
      Values there = new Values(reader, List.of(node), Integer.MAX_VALUE);
      Optional<String> found =
          nodes.within(reader.process(), () -> wallet(there, wallet, chance.of("reader")));
      assertThat(answers)
          .as("race %d at %s", number, node.name())
          .isSubsetOf(found.stream().toList());
    }
  }

  /** The incarnation of an instance; it adds to {@code answers} whatever its app is told. */
  private boolean live(AppClient instance, String wallet, Chance own, Set<String> answers) {
    boolean returns = own.once(0.7);
    int steps = own.once(0.5) ? own.below(STEPS) : Integer.MAX_VALUE;
    for (int call = 0; call < CALLS; call++) {
      List<Machine> order = new ArrayList<>(nodes.machines());
      Collections.rotate(order, own.below(NODES));
      try {
        Values values = new Values(instance, order, call == 0 ? steps : Integer.MAX_VALUE);
        answers.add(new RuntimeWalletSteps(values, wallet, crypto(own)).address());
      } catch (UnusableException e) {
        // The next call may find the wallet of another instance.
      } catch (Crash e) {
        if (!returns) {
          return false;
        }
      }
      instance.process().sleep(own.around(Duration.ofMillis(200)));
    }
    return true;
  }

  /** The wallet, which is there as a whole or not at all. */
  private static Optional<String> wallet(Values there, String wallet, Chance own) {
    boolean isThere =
        there.get(wallet + "/private_key").isPresent()
            || there.get(wallet + "/address").isPresent();
    return isThere
        ? Optional.of(new RuntimeWalletSteps(there, wallet, crypto(own)).address())
        : Optional.empty();
  }

  private static CryptoProviders crypto(Chance chance) {
    return RepeatableCrypto.of(chance.secure());
  }

  /** The runtime's client: it asks node after node, for three rounds, and trusts the first 200. */
  private static final class Values implements RuntimeWalletSteps.Values {
    private static final int ROUNDS = 3;

    private final AppClient client;
    private final List<Machine> nodes;
    private int left;

    /** Of an instance that crashes after so many {@code steps}. */
    Values(AppClient client, List<Machine> nodes, int steps) {
      this.client = client;
      this.nodes = nodes;
      this.left = steps;
    }

    @Override
    public Optional<byte[]> get(String key) {
      return ask(key, null)
          .map(reply -> Base64.getDecoder().decode(reply.body().path("value").stringValue(null)));
    }

    @Override
    public void put(String key, byte[] value) {
      ObjectNode body = JsonNodeFactory.instance.objectNode().put("key", key);
      body.put("value", Base64.getEncoder().encodeToString(value)).put("ttl_ms", 0);
      ask(key, body).orElseThrow();
    }

    private Optional<AppClient.Reply> ask(String key, ObjectNode body) {
      if (left-- <= 0) {
        throw new Crash();
      }
      String refusal = "";
      for (int round = 0; round < ROUNDS; round++) {
        boolean notFound = false;
        for (Machine node : nodes) {
          AppClient.Reply reply =
              body == null
                  ? client.get(node, "/kms/data/" + key)
                  : client.call(node, "PUT", "/kms/data", body);
          if (reply.isOk()) {
            return Optional.of(reply);
          }
          notFound |= reply.status() == 404;
          refusal = reply.status() + " " + reply.code();
        }
        if (notFound) {
          return Optional.empty();
        }
      }
      throw new UnusableException("no node took it: " + refusal);
    }
  }
}
