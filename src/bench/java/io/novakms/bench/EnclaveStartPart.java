package io.novakms.bench;

import io.novakms.devnet.Devnet;
import io.novakms.devnet.DevnetNode;
import io.novakms.devnet.NodePlan;
import java.util.List;
import java.util.stream.IntStream;

/**
 * From the start of new enclaves until their nodes serve, and their memory then. They are emulated
 * as in the local network, and the server runs as in the image: unprepared, without archives.
 */
final class EnclaveStartPart implements Part {
  private static final double TARGET_SECONDS = 10;
  private static final double TARGET_MIB = 400;

  /** How an image is built: its last compiler, and {@code KMS_WARM_UP_SECONDS}. */
  private record Form(String title, int compiler, int warmUp) {}

  private static final List<Form> FORMS =
      List.of(
          new Form("default", 4, 10),
          new Form("quick start", 1, 10),
          new Form("quick start, no warm-up", 1, 0));

  @Override
  public String name() {
    return "enclave-start";
  }

  @Override
  public void measure(Settings settings, Report report) {
    Devnet.Options options =
        Devnet.Options.in(settings.directory().resolve("start")).inEnclaves(true);
    for (Form form : FORMS) {
      for (int count : List.of(1, 3)) {
        try (Devnet devnet = Devnet.start(options, System.out::println)) {
          measure(devnet, form, count, report);
        }
      }
    }
  }

  private void measure(Devnet devnet, Form form, int count, Report report) {
    List<DevnetNode> nodes =
        devnet.addNodes(IntStream.range(0, count).mapToObj(i -> plan(i, form)).toList());
    long start = System.nanoTime();
    nodes.forEach(BenchNodes::awaitServing);
    double seconds = (System.nanoTime() - start) / 1e9;
    if (count > 1) {
      report.add(Figure.of(name(), form.title() + ": " + count + " nodes serve", seconds, "s"));
    } else {
      report.add(Target.below(form.title() + ": one node serves", TARGET_SECONDS, seconds, "s"));
      report.add(
          Target.below(form.title() + ": resident", TARGET_MIB, resident(nodes.get(0)), "MiB"));
    }
  }

  private static NodePlan plan(int number, Form form) {
    return NodePlan.named("node-" + number)
        .with("KMS_WARM_UP_SECONDS", Integer.toString(form.warmUp()))
        .withJavaOptions("-Xmx2g", "-Xshare:off", "-XX:TieredStopAtLevel=" + form.compiler());
  }

  /** The server is the largest process of its enclave. */
  private static double resident(DevnetNode node) {
    return ProcessHandle.of(node.process().pid())
        .orElseThrow()
        .descendants()
        .mapToDouble(StartupStage::resident)
        .max()
        .orElseThrow();
  }
}
