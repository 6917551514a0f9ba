package io.novakms.cli.secret;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.caller.CallException;
import io.novakms.caller.Change;
import io.novakms.caller.ClusterCaller;
import io.novakms.caller.HttpTransport;
import io.novakms.caller.NodeCaller;
import io.novakms.caller.Transport;
import io.novakms.cli.Output;
import io.novakms.dev.DevCluster;
import io.novakms.dev.DevSetup;
import io.novakms.model.SecretName;
import io.novakms.peer.PeerHttp;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

/** Each write is conditional, so one that lost its identity would conflict with itself. */
class SecretBatchesTest {
  @AutoClose private static final DevCluster CLUSTER = new DevSetup().start();

  private static final String ROUTES = "/apps/" + CLUSTER.apps().get(0).id() + "/secrets/";

  @AutoClose private final HttpTransport http = new HttpTransport(Optional.empty());
  private final List<String> sent = new CopyOnWriteArrayList<>();
  private final List<SecretName> stored = new CopyOnWriteArrayList<>();
  private final String prefix = UUID.randomUUID().toString();
  private String value = "AQ==";

  @Test
  void hundredSecretsShareARequest() {
    store(names(201), node(UnaryOperator.identity()));

    assertThat(stored).isEqualTo(names(201));
    assertThat(sent).containsExactly("batch", "batch", "set");
  }

  @Test
  void largeSecretsGetSmallerBatches() {
    value = "A".repeat(100_000);

    store(names(4), node(UnaryOperator.identity()));

    assertThat(sent).containsExactly("batch", "batch");
  }

  @Test
  void batchWhoseResponseIsLostTakesEffectOnce() {
    Transport losing =
        node(
            _ -> {
              throw CallException.noResponse("connection reset", null);
            });

    store(names(3), losing, node(UnaryOperator.identity()));

    assertThat(stored).isEqualTo(names(3));
    assertThat(sent).containsExactly("batch", "batch");
  }

  @Test
  void secretsOfABatchThatAFrontDeliversAndRefusesTakeEffectOnce() {
    store(names(3), node(_ -> new PeerHttp.Answer(new PeerHttp.Head(404, Map.of()), new byte[0])));

    assertThat(stored).containsExactlyInAnyOrderElementsOf(names(3));
    assertThat(sent).containsExactly("batch", "set", "set", "set");
  }

  @Test
  void refusedSecretEndsTheImportAfterItsBatch() {
    store(names(1), http);
    stored.clear();

    assertThatThrownBy(() -> store(names(150), http))
        .isInstanceOfSatisfying(CallException.class, e -> assertThat(e.status()).isEqualTo(409));
    assertThat(stored).isEqualTo(names(100).subList(1, 100));
  }

  /** Returns a transport that records the writes, and alters the responses to batches. */
  private Transport node(UnaryOperator<PeerHttp.Answer> onBatch) {
    return (request, limit) -> {
      String route = request.url().getPath().replace(ROUTES, "");
      if (route.equals("batch") || route.equals("set")) {
        sent.add(route);
      }
      PeerHttp.Answer response = http.send(request, limit);
      return route.equals("batch") ? onBatch.apply(response) : response;
    };
  }

  private List<SecretName> names(int count) {
    return IntStream.range(0, count).mapToObj(i -> new SecretName(prefix + i)).toList();
  }

  private void store(List<SecretName> names, Transport... transports) {
    List<NodeCaller> nodes =
        Stream.of(transports)
            .map(one -> NodeCaller.asPerson(CLUSTER.node(), DevSetup.owner(CLUSTER), one))
            .toList();
    ClusterCaller caller = new ClusterCaller(nodes, _ -> {});
    new SecretBatches(caller, ROUTES + "batch", this::creation, (name, _) -> stored.add(name))
        .store(names);
  }

  private Change creation(SecretName name) {
    ObjectNode body = Output.object().put("name", name.text()).put("value", value);
    return Change.ofPerson(ROUTES + "set", body.put("if_absent", true), ROUTES + "list").once();
  }
}
