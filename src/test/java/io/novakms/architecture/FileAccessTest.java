package io.novakms.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.AccessTarget.CodeUnitAccessTarget;
import com.tngtech.archunit.core.domain.JavaCall;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaCodeUnitAccess;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.domain.JavaModifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * An operation on a file can block for ever, so the tick, the probes and operators' operations must
 * reach none. The tick and the probes must also share no monitor with one. This includes the files
 * of settings, certificates and the audit log.
 *
 * <p>The test follows calls, overrides and lambdas, but not a function that is stored and called
 * elsewhere. The simulation closes that gap for the data directory and the files beside the
 * keystore: it fails if any thread but the disk's touches them.
 */
@Tag("ci")
class FileAccessTest {
  private static final Pattern FILE_ACCESS =
      Pattern.compile(
          "java\\.(nio\\.file\\.Files|nio\\.channels\\.FileChannel|io\\.(RandomAccess)?File"
              + "|io\\.File(In|Out)putStream)\\..*|io\\.novakms\\.disk\\.(Disk|DiskFile|FileDisk|ChannelFile|MeasuredDisk)[.$][^<]*");

  /** A method that calls one of these runs its lambdas on another thread. */
  private static final Pattern HAND_OVER =
      Pattern.compile(
          ".*\\.(Executor\\.execute|Scheduler\\.(execute|after|start)|CompletableFuture\\.\\w+Async"
              + "|FileLane\\.(update|call|callWithoutLimit)|BoundedLogOutput\\.enqueue"
              + "|(JournalWriter|BackgroundJob)\\.start|Backups\\.oneAtATime)\\(.*");

  private static final Pattern TICK_OR_PROBE =
      Pattern.compile(
          "io\\.novakms\\.(node\\.(NodeTick|Heartbeat|NodeObserver|CurrentFindings)|wiring\\.TickBean"
              + "|health\\.\\w+|metrics\\.NodeCollector|http\\.api\\.(Health|Status)Resource)");

  private static final Pattern OF_OPERATORS =
      Pattern.compile("io\\.novakms\\.(admin\\..*|http\\..*\\.Admin\\w*)");

  private static final Pattern DEFERRING =
      Pattern.compile("io\\.novakms\\.http\\.api\\.(Data|Kms|Apps|Sync)Resource");

  /** The beans give the tick these files only through {@code SecretsOnLane}. */
  private static final Pattern BEHIND_A_LANE =
      Pattern.compile("io\\.novakms\\.tee\\.(SealedSecretFile|SecretsOnLane)");

  /** Downloads and uploads use a {@code DiskFile} that is a window in memory. */
  private static final String IN_MEMORY = "io.novakms.journal.BackupTransfers";

  private static final Map<JavaCodeUnit, String> FROM_TICK_OR_PROBE =
      reachedFrom(
          Product.CLASSES.stream()
              .filter(type -> TICK_OR_PROBE.matcher(type.getName()).matches())
              .flatMap(type -> type.getMethods().stream()));

  private static final Map<JavaCodeUnit, String> FROM_OPERATORS =
      reachedFrom(
          Product.CLASSES.stream()
              .filter(type -> OF_OPERATORS.matcher(type.getName()).matches())
              .flatMap(type -> type.getMethods().stream())
              .filter(method -> !method.getModifiers().contains(JavaModifier.PRIVATE)));

  @Test
  void operatorsOperationsTouchNoFile() {
    assertThat(FROM_OPERATORS.keySet().stream().map(unit -> unit.getOwner().getSimpleName()))
        .contains("SafetyCheck", "Backups", "NodeJournal");
    assertThat(fileAccesses(FROM_OPERATORS)).isEmpty();
  }

  /** A virtual thread that waits for a file holds its carrier thread. */
  @Test
  void routesOnVirtualThreadsTouchNoFile() {
    Map<JavaCodeUnit, String> reached =
        reachedFrom(
            Product.CLASSES.stream()
                .flatMap(type -> type.getMethods().stream())
                .filter(method -> DEFERRING.matcher(method.getOwner().getName()).matches()));

    assertThat(reached.keySet().stream().map(unit -> unit.getOwner().getSimpleName()))
        .contains("DataSteps", "KeyBudgets", "DeltaHandler", "AppSecrets");
    assertThat(fileAccesses(reached)).isEmpty();
  }

  @Test
  void followsTheTickThroughItsBeans() {
    assertThat(FROM_TICK_OR_PROBE.keySet().stream().map(unit -> unit.getOwner().getSimpleName()))
        .contains("StoreTrust", "MemberPositions", "CustodyCopy", "LiveSettings", "AuditLog");
  }

  @Test
  void tickAndProbesTouchNoFile() {
    assertThat(fileAccesses(FROM_TICK_OR_PROBE)).isEmpty();
  }

  @Test
  void noFileIsTouchedUnderAMonitorThatTheTickOrAProbeTakes() {
    Stream<JavaMethod> holders =
        FROM_TICK_OR_PROBE.keySet().stream()
            .filter(FileAccessTest::isSynchronized)
            .flatMap(unit -> unit.getOwner().getMethods().stream())
            .filter(FileAccessTest::isSynchronized);

    assertThat(fileAccesses(reachedFrom(holders))).isEmpty();
  }

  private static boolean isFileAccess(String target) {
    return FILE_ACCESS.matcher(target).matches();
  }

  private static boolean isSynchronized(JavaCodeUnit unit) {
    return unit.getModifiers().contains(JavaModifier.SYNCHRONIZED);
  }

  private static List<String> fileAccesses(Map<JavaCodeUnit, String> reached) {
    List<String> found = new ArrayList<>();
    reached.forEach(
        (unit, path) ->
            onSameThread(unit)
                .map(access -> access.getTarget().getFullName())
                .filter(FileAccessTest::isFileAccess)
                .findFirst()
                .ifPresent(target -> found.add(path + " > " + target)));
    return found;
  }

  /** Returns the code that can run on the threads of {@code starts}, each with a path to it. */
  private static Map<JavaCodeUnit, String> reachedFrom(Stream<? extends JavaCodeUnit> starts) {
    Map<JavaCodeUnit, String> paths = new LinkedHashMap<>();
    starts.forEach(start -> paths.put(start, name(start)));
    Deque<JavaCodeUnit> open = new ArrayDeque<>(paths.keySet());
    while (!open.isEmpty()) {
      JavaCodeUnit unit = open.remove();
      onSameThread(unit)
          .flatMap(FileAccessTest::targets)
          .filter(next -> Product.CLASSES.contain(next.getOwner().getName()))
          .filter(next -> !BEHIND_A_LANE.matcher(next.getOwner().getName()).matches())
          .filter(next -> !next.getOwner().getName().equals(IN_MEMORY))
          .filter(next -> !isFileAccess(next.getFullName()))
          .filter(next -> paths.putIfAbsent(next, paths.get(unit) + " > " + name(next)) == null)
          .forEach(open::add);
    }
    return paths;
  }

  private static Stream<JavaCodeUnitAccess<?>> onSameThread(JavaCodeUnit unit) {
    boolean handsOver =
        accesses(unit)
            .anyMatch(call -> HAND_OVER.matcher(call.getTarget().getFullName()).matches());
    return accesses(unit)
        .filter(
            access -> !handsOver || access instanceof JavaCall<?> && !access.isDeclaredInLambda());
  }

  private static Stream<JavaCodeUnitAccess<?>> accesses(JavaCodeUnit unit) {
    return Stream.concat(
        unit.getCallsFromSelf().stream(), unit.getCodeUnitReferencesFromSelf().stream());
  }

  private static Stream<JavaCodeUnit> targets(JavaCodeUnitAccess<?> access) {
    CodeUnitAccessTarget target = access.getTarget();
    Stream<JavaMethod> overrides =
        Stream.of(target.getOwner())
            .filter(type -> type.getPackageName().startsWith("io.novakms"))
            .flatMap(type -> type.getAllSubclasses().stream())
            .flatMap(type -> type.getMethods().stream())
            .filter(method -> method.getName().equals(target.getName()))
            .filter(method -> method.getRawParameterTypes().equals(target.getRawParameterTypes()));
    return Stream.concat(target.resolveMember().stream(), overrides);
  }

  private static String name(JavaCodeUnit unit) {
    return unit.getOwner().getSimpleName() + "." + unit.getName();
  }
}
