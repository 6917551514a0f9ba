package io.novakms.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaField;
import io.novakms.timer.HeartbeatTimer;
import io.novakms.wiring.NodeScoped;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks what the container injects into which class. */
@Tag("ci")
class BeansTest {
  private static final String WIRING = "io.novakms.wiring";

  @Test
  void timerReachesTheRegistrySecretAndSyncBeansThroughTwoInjections() {
    assertThat(
            injectedInto(Product.CLASSES.get(HeartbeatTimer.class))
                .flatMap(BeansTest::injectedInto)
                .map(JavaClass::getSimpleName))
        .contains("RegistryBean", "SecretBean", "SyncBean");
  }

  @Test
  void everyProducedPartIsInjectedSomewhere() {
    assertThat(producers().map(JavaField::getRawType).toList())
        .isNotEmpty()
        .isSubsetOf(Product.CLASSES.stream().flatMap(BeansTest::injectedInto).toList());
  }

  @Test
  void healthChecksResourcesAndAdminClassesGetPartsInsteadOfGraphs() {
    assertThat(
            Product.CLASSES.stream()
                .filter(type -> !type.getPackageName().startsWith(WIRING))
                .flatMap(
                    type ->
                        injectedInto(type)
                            .filter(
                                bean ->
                                    bean.getPackageName().equals(WIRING)
                                        && bean.isAnnotatedWith(NodeScoped.class))
                            .map(bean -> type.getSimpleName() + " gets " + bean.getSimpleName())))
        .containsExactlyInAnyOrder(
            "HeartbeatTimer gets TickBean",
            "OwnRequests gets WarmUpGraph",
            "ScratchEntries gets WarmUpGraph");
  }

  @Test
  void neitherTheHolderOfTheSecretNorTheTeeCanBeInjected() {
    assertThat(producers().map(field -> field.getRawType().getSimpleName()))
        .doesNotContain("MasterSecretHolder", "Tee");
  }

  private static Stream<JavaField> producers() {
    return Product.CLASSES.stream()
        .flatMap(type -> type.getFields().stream())
        .filter(field -> field.isAnnotatedWith(Produces.class));
  }

  private static Stream<JavaClass> injectedInto(JavaClass type) {
    return type.getMembers().stream()
        .filter(member -> member.isAnnotatedWith(Inject.class))
        .flatMap(member -> member.getAllInvolvedRawTypes().stream())
        .filter(other -> !other.equals(type));
  }
}
