package io.novakms.architecture;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaAnnotation;
import com.tngtech.archunit.core.domain.JavaClass;
import jakarta.enterprise.inject.Stereotype;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * The WAR and the command are compiled together, so the compiler accepts a dependency that the
 * deployed WAR lacks, and the command's code beside the master secret. This test has no tag, so
 * that every build notices both.
 */
class WarDependenciesTest {
  @Test
  void warDoesNotDependOnTheCommandOrItsLibraries() {
    noClasses()
        .should()
        .dependOnClassesThat(
            resideInAnyPackage(Product.COMMAND)
                .or(
                    resideInAnyPackage(
                        "picocli..",
                        "org.jline..",
                        "org.apache..",
                        "org.bouncycastle.cert..",
                        "org.bouncycastle.openssl..",
                        "org.bouncycastle.operator..",
                        "org.bouncycastle.pkcs..")))
        .check(Product.CLASSES);
  }

  @Test
  void warHasNoClassThatOnlyTheCommandUses() {
    Set<String> ofNode = reachedFrom(Product.CLASSES.stream().filter(this::isCalledByServer));
    Set<String> ofCommand =
        reachedFrom(Product.WITH_COMMAND.stream().filter(resideInAnyPackage(Product.COMMAND)));

    assertThat(Product.CLASSES.stream().map(this::sourceOf).distinct())
        .filteredOn(source -> ofCommand.contains(source) && !ofNode.contains(source))
        .as("classes that belong in src/command")
        .isEmpty();
  }

  private boolean isCalledByServer(JavaClass type) {
    return type.isMetaAnnotatedWith(Stereotype.class)
        || Stream.concat(
                type.getAnnotations().stream().map(JavaAnnotation::getRawType),
                type.getAllRawInterfaces().stream())
            .anyMatch(resideInAnyPackage("jakarta.."));
  }

  /** Returns the top-level classes that {@code roots} use, directly or not, and their own. */
  private Set<String> reachedFrom(Stream<JavaClass> roots) {
    Map<String, List<JavaClass>> bySource =
        Product.WITH_COMMAND.stream().collect(Collectors.groupingBy(this::sourceOf));
    Set<String> reached = new HashSet<>();
    Deque<JavaClass> pending = new ArrayDeque<>(roots.toList());
    while (!pending.isEmpty()) {
      String source = sourceOf(pending.pop());
      if (reached.add(source)) {
        bySource.getOrDefault(source, List.of()).stream()
            .flatMap(type -> type.getDirectDependenciesFromSelf().stream())
            .forEach(dependency -> pending.push(dependency.getTargetClass()));
      }
    }
    return reached;
  }

  private String sourceOf(JavaClass type) {
    return type.getBaseComponentType().getName().split("\\$")[0];
  }
}
