package io.novakms.http.api;

import static io.novakms.http.ErrorShape.assertOk;
import static io.novakms.testing.GuardedNode.APP;
import static io.novakms.testing.GuardedNode.assertStatus;
import static io.novakms.testing.TestApp.object;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.auth.CallerKind;
import io.novakms.http.guard.RequestGuard.Handler;
import io.novakms.keys.KeyLocks;
import io.novakms.registry.AppCaller;
import io.novakms.testing.GuardedNode;
import io.novakms.testing.NodeEntry;
import io.novakms.testing.PersonBeans;
import io.novakms.testing.RawHttp.Answer;
import io.novakms.testing.TestCaller;
import io.novakms.wiring.NodeGraph;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.ObjectNode;

/** A request about locks reserves the memory for its response before it changes anything. */
class LockRequestsMemoryTest {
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

  private Handler<AppCaller> handler(String route) {
    return switch (route) {
      case "list" -> requests::list;
      case "disable" -> requests::disable;
      case "enable" -> requests::enable;
      case "min-generation" -> requests::setMinimum;
      default -> requests::lift;
    };
  }
}
