package io.novakms.bench;

import io.novakms.acceptance.MeasuredServer;
import io.novakms.bench.LoadDriver.Request;
import io.novakms.devnet.AppClient;
import io.novakms.model.AppId;
import io.novakms.testing.BuiltWar;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Compares a node's CPU time for a request in a channel with that for one in envelopes. */
final class ChannelPart implements Part {
  private static final Map<NodeTee, Double> TARGETS =
      Map.of(NodeTee.CAPSULE, 0.7, NodeTee.KEYSTORE, 1.0);

  @Override
  public String name() {
    return "channels";
  }

  @Override
  public void measure(Settings settings, Report report) {
    if (settings.tees().contains(NodeTee.KEYSTORE)) {
      try (LoadStage stage = new LoadStage(settings, NodeTee.KEYSTORE, "load", Map.of())) {
        measure(NodeTee.KEYSTORE, stage.clients(), stage::cpuTime, settings, report);
      }
    }
    if (settings.tees().contains(NodeTee.CAPSULE)) {
      measureAsInAnEnclave(settings, report);
    }
  }

  /** An enclave's front ends the TLS, so the node gets plain HTTP. */
  private void measureAsInAnEnclave(Settings settings, Report report) {
    try (FrontedNode node = FrontedNode.start("", BuiltWar.path(), "", settings)) {
      MeasuredServer server = node.server();
      AppId app = server.chain().registerApp("load", Optional.empty(), Optional.empty());
      List<AppClient> clients =
          server.frontClients(BenchNodes.register(server.chain(), app, settings.identities()));
      measure(NodeTee.CAPSULE, clients, () -> CpuTime.of(server.pid()), settings, report);
    }
  }

  private void measure(
      NodeTee tee,
      List<AppClient> clients,
      Supplier<CpuTime> cpu,
      Settings settings,
      Report report) {
    Map<String, Request> requests = new LinkedHashMap<>();
    requests.put("put", LoadPart.PUT);
    requests.put("get", LoadPart.GET);
    requests.put("derive", LoadPart.DERIVE_ONE);
    List<AppClient> inChannels = clients.stream().map(AppClient::inChannels).toList();
    List<LoadDriver> forms = List.of(new LoadDriver(clients, cpu), new LoadDriver(inChannels, cpu));
    // The puts come first and write every key, so that the gets find values.
    int each =
        Math.max(
            settings.warmUp() / requests.size() / forms.size(),
            LoadPart.KEYS_PER_THREAD * settings.threads());
    for (Request request : requests.values()) {
      forms.forEach(form -> form.send(request, settings.threads(), each));
    }
    requests.forEach(
        (name, request) ->
            add(tee, name, Turns.measure(forms, List.of(request, request), settings), report));
  }

  private void add(NodeTee tee, String request, List<Turns> turns, Report report) {
    String title = tee.title() + ": " + request;
    double envelope = turns.get(0).nodeMicros();
    double channel = turns.get(1).nodeMicros();
    report.add(Figure.of(name(), title + " in envelopes", envelope, "µs"));
    report.add(Figure.of(name(), title + " in a channel", channel, "µs"));
    report.add(
        Target.below(
            title + " in a channel, against envelopes",
            TARGETS.get(tee),
            channel / envelope,
            "times"));
  }
}
