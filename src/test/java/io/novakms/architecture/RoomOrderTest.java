package io.novakms.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The house: which room may import which (the order is the design's). */
@Tag("ci")
class RoomOrderTest {
  private static final List<String> ROOMS =
      List.of(
          "model",
          "cache",
          "diagnostics",
          "config",
          "crypto",
          "attestation",
          "signing",
          "policy",
          "proof",
          "grant",
          "store",
          "disk",
          "journal",
          "tee",
          "registry.rpc",
          "registry.tx",
          "registry",
          "auth",
          "audit",
          "handover",
          "peer",
          "trust",
          "quorum",
          "message",
          "secret",
          "secret.custody",
          "secret.rotation",
          "sync",
          "sync.repair",
          "sync.push",
          "sync.snapshot",
          "sync.legacy",
          "sync.lookup",
          "sync.claim",
          "sync.read",
          "sync.membership",
          "sync.process",
          "budget",
          "keys",
          "keys.apps",
          "usage",
          "debt",
          "node",
          "safety",
          "metrics",
          "transport",
          "wiring",
          "wiring.server",
          "admin");
  private static final List<String> ENTRIES = List.of("http", "health", "timer");

  /** The rooms inside an entry, in their order. */
  private static final List<String> HTTP_ROOMS =
      List.of(
          "http.message",
          "http.exchange",
          "http.guard",
          "http.api",
          "http.warmup",
          "http.console",
          "http");

  private static final Pattern IMPORT =
      Pattern.compile("^import (?:static )?io\\.novakms\\.([a-z.]+)\\.[A-Z]", Pattern.MULTILINE);

  private static final JavaClasses PRODUCT = Product.CLASSES;

  @Test
  void everyClassLivesInAKnownRoom() {
    assertThat(PRODUCT).isNotEmpty();
    classes()
        .should()
        .resideInAnyPackage(
            Stream.concat(ROOMS.stream(), ENTRIES.stream()).map(this::name).toArray(String[]::new))
        .check(PRODUCT);
  }

  @TestFactory
  Stream<DynamicTest> aRoomImportsOnlyRoomsAboveIt() {
    return ROOMS.stream()
        .map(
            room ->
                DynamicTest.dynamicTest(
                    room,
                    () -> {
                      List<String> below = ROOMS.subList(ROOMS.indexOf(room) + 1, ROOMS.size());
                      String[] forbidden =
                          Stream.concat(below.stream(), ENTRIES.stream())
                              .map(this::name)
                              .toArray(String[]::new);
                      noClasses()
                          .that()
                          .resideInAPackage(name(room))
                          .should()
                          .dependOnClassesThat()
                          .resideInAnyPackage(forbidden)
                          .check(PRODUCT);
                    }));
  }

  /** An import that only Javadoc needs is in no class file, and leads a reader astray as well. */
  @Test
  void noSourceFileImportsARoomBelowIt() throws IOException {
    List<String> order = Stream.concat(ROOMS.stream(), ENTRIES.stream()).toList();
    Path sources = Path.of("src/main/java/io/novakms");
    List<String> wrong = new ArrayList<>();
    try (Stream<Path> files = Files.walk(sources)) {
      for (Path file : files.filter(one -> one.toString().endsWith(".java")).toList()) {
        String room = sources.relativize(file.getParent()).toString().replace('/', '.');
        IMPORT
            .matcher(Files.readString(file))
            .results()
            .map(found -> found.group(1))
            .filter(other -> order.indexOf(other) > order.indexOf(room) && ROOMS.contains(room))
            .forEach(other -> wrong.add(file + " imports " + other));
      }
    }
    assertThat(wrong).isEmpty();
  }

  @TestFactory
  Stream<DynamicTest> entriesNeverImportEachOther() {
    return ENTRIES.stream()
        .map(
            entry ->
                DynamicTest.dynamicTest(
                    entry,
                    () ->
                        noClasses()
                            .that()
                            .resideInAPackage(name(entry))
                            .should()
                            .dependOnClassesThat()
                            .resideInAnyPackage(
                                ENTRIES.stream()
                                    .filter(other -> !other.equals(entry))
                                    .map(this::name)
                                    .toArray(String[]::new))
                            .allowEmptyShould(true)
                            .check(PRODUCT)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"tool", "custodian", "registrar"})
  void lowerPackageOfTheCommandImportsOnlyToolAndTheLayersOfTheWar(String lower) {
    noClasses()
        .that()
        .resideInAPackage(name(lower))
        .should()
        .dependOnClassesThat(
            resideInAnyPackage(Product.COMMAND)
                .and(not(resideInAnyPackage(name(lower), name("tool"))))
                .or(resideInAnyPackage(ENTRIES.stream().map(this::name).toArray(String[]::new))))
        .check(Product.WITH_COMMAND);
  }

  @TestFactory
  Stream<DynamicTest> aRoomOfHttpImportsOnlyRoomsAboveIt() {
    return HTTP_ROOMS.stream()
        .limit(HTTP_ROOMS.size() - 1)
        .map(
            room ->
                DynamicTest.dynamicTest(
                    room,
                    () ->
                        noClasses()
                            .that()
                            .resideInAPackage("io.novakms." + room)
                            .should()
                            .dependOnClassesThat()
                            .resideInAnyPackage(
                                HTTP_ROOMS.stream()
                                    .skip(HTTP_ROOMS.indexOf(room) + 1)
                                    .map("io.novakms."::concat)
                                    .toArray(String[]::new))
                            .check(PRODUCT)));
  }

  @Test
  void everyClassOfHttpLivesInAKnownRoom() {
    classes()
        .that()
        .resideInAPackage(name("http"))
        .should()
        .resideInAnyPackage(HTTP_ROOMS.stream().map("io.novakms."::concat).toArray(String[]::new))
        .check(PRODUCT);
  }

  @Test
  void onlyTheJdkIsKnownToTheModel() {
    classes()
        .that()
        .resideInAPackage(name("model"))
        .should()
        .onlyDependOnClassesThat()
        .resideInAnyPackage("java..", "io.novakms.model..")
        .check(PRODUCT);
  }

  @Test
  void noRoomBelowTheEntriesKnowsTheContainer() {
    noClasses()
        .that()
        .resideInAnyPackage(
            ROOMS.stream()
                .filter(room -> !room.startsWith("wiring") && !room.equals("admin"))
                .map(this::name)
                .toArray(String[]::new))
        .should()
        .dependOnClassesThat()
        .resideInAPackage("jakarta..")
        .check(PRODUCT);
  }

  @Test
  void onlyRegistryKnowsWeb3jAndOnlyConfigKnowsMicroProfileConfig() {
    noClasses()
        .that()
        .resideOutsideOfPackage("io.novakms.registry..")
        .should()
        .dependOnClassesThat(
            resideInAnyPackage("org.web3j..")
                .and(
                    not(
                        resideInAnyPackage(
                            "org.web3j.crypto..", "org.web3j.rlp..", "org.web3j.utils.."))))
        .check(PRODUCT);
    noClasses()
        .that()
        .resideOutsideOfPackages(name("config"), name("wiring.server"))
        .should()
        .dependOnClassesThat()
        .resideInAPackage("org.eclipse.microprofile.config..")
        .check(PRODUCT);
  }

  @Test
  void onlyTheServersWorldKnowsTheRealTransports() {
    noClasses()
        .that()
        .resideOutsideOfPackages(name("transport"), name("wiring.server"))
        .should()
        .dependOnClassesThat()
        .resideInAPackage(name("transport"))
        .check(PRODUCT);
  }

  @Test
  void onlyMetricsKnowsMicrometer() {
    noClasses()
        .that()
        .resideOutsideOfPackage(name("metrics"))
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("io.micrometer..", "io.prometheus..")
        .check(PRODUCT);
  }

  @Test
  void everyLoggerTellsWhatItsThreadWorksOn() {
    // Audit events are lines of JSON, which name the request themselves.
    noClasses()
        .that()
        .resideOutsideOfPackages(name("diagnostics"), name("audit"))
        .should()
        .callMethod(System.class, "getLogger", String.class)
        .orShould()
        .callMethod(java.util.logging.Logger.class, "getLogger", String.class)
        .check(PRODUCT);
  }

  @Test
  void theStoreSeesNoKeysAndDoesNoInputOrOutput() {
    noClasses()
        .that()
        .resideInAPackage(name("store"))
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("java.io..", "java.net..", "java.nio.file..", "javax.crypto..")
        .check(PRODUCT);
  }

  /** The package of a room, without the rooms below it; an entry with all below it. */
  private String name(String room) {
    return "io.novakms." + room + (ENTRIES.contains(room) ? ".." : "");
  }
}
