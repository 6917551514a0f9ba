package io.novakms.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.domain.JavaModifier;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Every method and constructor of the product is called by the product. What only tests call is
 * dead, unless it is in {@link #FOR_TESTS}.
 */
@Tag("ci")
class DeadCodeTest {
  /** What only tests call, since they prove something by it that can't be seen otherwise. */
  private static final Set<String> FOR_TESTS =
      Set.of(
          // That memory is bounded and given back.
          "auth.RateLimiter.clients()",
          "http.exchange.MemoryBudget.owners()",
          "http.exchange.MemoryBudget.taken()",
          "model.Permits.waiting()",
          "store.WalletPool.size()",
          // Imitated nodes have no round trip to measure.
          "peer.PeerHttp$Answer.<init>(Head, byte[])",
          // The devnet and the tests share these stand-ins with the command.
          "dev.DevCluster.apps()",
          "dev.DevCluster.node()",
          "dev.capsule.CapsuleEmulator.auxiliaryUrl()",
          "dev.capsule.CapsuleEmulator.identity()");

  /** The product calls it on a copy of the class, in another class loader. */
  private static final String BY_REFLECTION =
      "wiring.server.DetachedLoading.<init>(String, URL, String)";

  /**
   * What the server, JAX-RS, Jackson, picocli or a JMX console calls, by annotation of member or
   * class.
   */
  private static final List<String> CALLED_FROM_OUTSIDE =
      List.of("jakarta.", "com.fasterxml.jackson.", "org.eclipse.microprofile.", "picocli.");

  private final JavaClasses product = Product.WITH_COMMAND;

  @Test
  void everyMemberIsCalledByTheProduct() {
    Set<JavaCodeUnit> dead = new HashSet<>();
    // What only dead members call is dead, too: until none is found any more.
    while (dead.addAll(deadBeside(dead))) {
      assertThat(dead).isNotEmpty();
    }

    assertThat(dead.stream().map(DeadCodeTest::name))
        .containsExactlyInAnyOrderElementsOf(FOR_TESTS);
  }

  private Set<JavaCodeUnit> deadBeside(Set<JavaCodeUnit> dead) {
    return product.stream()
        .flatMap(type -> type.getCodeUnits().stream())
        .filter(member -> !isEntry(member))
        .filter(member -> !isCalled(member, dead))
        .collect(Collectors.toSet());
  }

  private static boolean isCalled(JavaCodeUnit member, Set<JavaCodeUnit> dead) {
    return member.getAccessesToSelf().stream()
        .map(access -> access.getOrigin())
        .anyMatch(caller -> !caller.equals(member) && !dead.contains(caller));
  }

  private static boolean isEntry(JavaCodeUnit member) {
    JavaClass type = member.getOwner();
    return member.getModifiers().contains(JavaModifier.SYNTHETIC)
        || member.getName().equals("<clinit>")
        || member.getName().equals("main")
            && Set.of("JarLauncher", "Main", "TrainingRun").contains(type.getSimpleName())
        || member.getName().equals("premain")
        || name(member).equals(BY_REFLECTION)
        || type.isAnnotation()
        || type.isEnum()
            && (Set.of("values", "valueOf").contains(member.getName()) || member.isConstructor())
        || isAnnotated(member)
        || member.isConstructor() && isUtilityOrBean(member)
        || member instanceof JavaMethod
            && (isInherited((JavaMethod) member) || isAccessor((JavaMethod) member));
  }

  private static boolean isUtilityOrBean(JavaCodeUnit constructor) {
    return constructor.getModifiers().contains(JavaModifier.PRIVATE)
            && constructor.getRawParameterTypes().isEmpty()
        || constructor.getRawParameterTypes().isEmpty()
            && constructor.getOwner().getPackageName().startsWith("io.novakms.cli")
        || isOfTheServer(constructor.getOwner());
  }

  private static boolean isOfTheServer(JavaClass type) {
    return Stream.concat(
                type.getAnnotations().stream().map(a -> a.getRawType()),
                type.getRawInterfaces().stream().filter(i -> i.getSimpleName().equals("Extension")))
            .anyMatch(a -> CALLED_FROM_OUTSIDE.stream().anyMatch(a.getName()::startsWith))
        || type.getPackageName().startsWith("io.novakms.http");
  }

  /** Whether the server calls it: it is annotated, or a parameter is, such as an observed event. */
  private static boolean isAnnotated(JavaCodeUnit member) {
    return Stream.concat(
            member.getAnnotations().stream(),
            member.getParameterAnnotations().stream().flatMap(Set::stream))
        .anyMatch(a -> CALLED_FROM_OUTSIDE.stream().anyMatch(a.getRawType().getName()::startsWith));
  }

  /** Whether a supertype has the same method: then it may be called by that. */
  private static boolean isInherited(JavaMethod method) {
    return Stream.concat(
            method.getOwner().getAllRawSuperclasses().stream(),
            method.getOwner().getAllRawInterfaces().stream())
        .flatMap(type -> type.getMethods().stream())
        .anyMatch(
            other ->
                other.getName().equals(method.getName())
                    && other.getRawParameterTypes().size() == method.getRawParameterTypes().size());
  }

  /** Whether it is the accessor of a record's field. */
  private static boolean isAccessor(JavaMethod method) {
    JavaClass type = method.getOwner();
    return type.isRecord()
        && method.getRawParameterTypes().isEmpty()
        && type.tryGetField(method.getName()).isPresent();
  }

  private static String name(JavaCodeUnit member) {
    return member.getOwner().getName().substring("io.novakms.".length())
        + "."
        + member.getName()
        + member.getRawParameterTypes().stream()
            .map(JavaClass::getSimpleName)
            .collect(Collectors.joining(", ", "(", ")"));
  }
}
