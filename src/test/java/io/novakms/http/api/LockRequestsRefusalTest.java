package io.novakms.http.api;

import static io.novakms.http.ErrorShape.assertOk;
import static io.novakms.testing.GuardedNode.APP;
import static io.novakms.testing.GuardedNode.assertStatus;
import static io.novakms.testing.TestApp.object;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.auth.CallerKind;
import io.novakms.http.exchange.MemoryBudget;
import io.novakms.http.guard.RequestGuard.Handler;
import io.novakms.keys.KeyLocks;
import io.novakms.testing.GuardedNode;
import io.novakms.testing.NodeEntry;
import io.novakms.testing.PersonBeans;
import io.novakms.testing.RawHttp.Answer;
import io.novakms.testing.TestCaller;
import io.novakms.testing.TestNode;
import io.novakms.wiring.NodeGraph;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.ObjectNode;

/** A request about locks that the node refuses has changed nothing. */
class LockRequestsRefusalTest {
  private final GuardedNode guarded = new GuardedNode(Map.of());
  private final TestCaller owner = guarded.newCaller(CallerKind.PERSON);
  private final NodeGraph graph = guarded.node.graph;
  private final LockRequests requests =
      new PersonBeans(graph).locks(NodeEntry.data(graph, KeyGuard.NONE));

  @ParameterizedTest
  @ValueSource(strings = {"list", "disable", "enable", "min-generation", "lift"})
  void requestWithoutMemoryIsRefusedAndChangesNothing(String route) {
    guarded.node.world.owners.put(APP, owner.wallet());
    ObjectNode body =
        object().put("name", "key").put("revision", 1).put("generation", 0).put("others", true);
    assertOk(guarded.asAdmin(owner, body, requests::disable));

    Answer refused =
        guarded.asAdmin(
            owner,
            body,
            request -> {
              guarded.leaveMemory(0);
              return handler(route).answer(request);
            });

    assertStatus(refused, 503, "no memory");
    KeyLocks locks = graph.bean(KeyLocks.class);
    assertThat(locks.local(guarded.node.secret, APP).revision()).isOne();
  }

  @Test
  void requestIsRefusedIfWaitingRequestsFillTheirPartOfTheAppsShare() {
    guarded.node.world.owners.put(APP, owner.wallet());
    MemoryBudget.Reservation waiting = guarded.memory.begin(false);
    waiting.ofApp(APP);
    waiting.add(guarded.node.config.http().exchange().memoryBytes() * 3 / 10);

    Answer refused = guarded.asAdmin(owner, object().put("name", "key"), requests::disable);

    assertStatus(refused, 429, "are waiting");
    assertThat(graph.bean(KeyLocks.class).local(guarded.node.secret, APP).all()).isEmpty();
  }

  @Test
  void oldSecretsAreNotListedByANodeThatMayLackSome() {
    // A second node supplies the list, so that the locks themselves can be read.
    TestNode behind = new GuardedNode(Map.of("KMS_WRITE_CONCERN", "local")).node;
    behind.catchUp.end();
    LockRequests locks = new PersonBeans(graph).locks(NodeEntry.data(behind.graph, KeyGuard.NONE));

    Answer refused = guarded.asAdmin(owner, object().put("below", 0), locks::list);

    assertStatus(refused, 503, "may lack some of the app's secrets");
  }

  private Handler handler(String route) {
    return switch (route) {
      case "list" -> requests::list;
      case "disable" -> requests::disable;
      case "enable" -> requests::enable;
      case "min-generation" -> requests::setMinimum;
      default -> requests::lift;
    };
  }
}
