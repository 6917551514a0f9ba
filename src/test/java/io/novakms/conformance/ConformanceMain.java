package io.novakms.conformance;

import io.novakms.conformance.Kit.Verdict;
import io.novakms.conformance.Stage.Patience;
import java.time.Duration;
import java.util.List;
import java.util.logging.LogManager;
import java.util.regex.Pattern;

/**
 * {@code mvn -Pconformance -Dclient='command'}: plays every scene to the client behind that
 * command, or those whose title or group contains {@code conformance.scene}. Ends with 1 where the
 * client got wrong what it must get right, and with 2 where no scene could be played.
 */
final class ConformanceMain {
  private static final Patience PATIENCE =
      new Patience(Duration.ofSeconds(10), Duration.ofSeconds(3), Duration.ofSeconds(2));

  private static final int NOT_PLAYED = 2;

  private ConformanceMain() {}

  /** Takes its settings from system properties. */
  public static void main(String[] arguments) {
    String command = System.getProperty("conformance.client", "");
    Pattern wanted = Pattern.compile(Pattern.quote(System.getProperty("conformance.scene", "")));
    if (command.isBlank()) {
      System.err.println(
          "which client? Name the command of its adapter: -Dclient='python adapter.py'."
              + " docs/reference/conformance.md says what it has to do");
      System.exit(NOT_PLAYED);
    }
    // What honest nodes write to their logs is of no use to the author of a client.
    LogManager.getLogManager().reset();
    List<Scene> scenes =
        Kit.scenes().stream()
            .filter(scene -> wanted.matcher(scene.group() + ": " + scene.title()).find())
            .toList();
    Report report = new Report(System.out);
    List<Verdict> verdicts;
    try (HonestCluster cluster = new HonestCluster();
        Client client = new ClientProcess(command)) {
      new Stage(cluster, client, PATIENCE).begin();
      verdicts = new Kit(cluster, PATIENCE).play(scenes, client, report::add);
    } catch (Complaint e) {
      System.err.println(
          "no scene can be played, since the command does not answer 'connect': " + e.getMessage());
      System.exit(NOT_PLAYED);
      return;
    }
    report.end(verdicts);
    System.exit(verdicts.stream().anyMatch(Verdict::isFatal) ? 1 : 0);
  }
}
