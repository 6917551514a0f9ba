package io.novakms.http;

import static com.tngtech.archunit.core.importer.ImportOption.Predefined.DO_NOT_INCLUDE_TESTS;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.novakms.http.api.DataResource;
import io.novakms.http.api.DirectRoutes;
import io.novakms.http.api.SyncResource;
import io.novakms.http.api.TrailingSlashFilter;
import io.novakms.http.console.ConsoleEnabledFilter;
import io.novakms.http.guard.RouteTemplate;
import io.novakms.http.message.FaultMapper;
import io.novakms.http.message.JsonResponseFilter;
import io.novakms.http.message.WebExceptionMapper;
import jakarta.interceptor.InterceptorBinding;
import jakarta.ws.rs.NameBinding;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.ext.Provider;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * {@link DirectRoutes} calls some resources without the JAX-RS runtime. These tests fail if a
 * filter, mapper or interceptor is added that those requests would silently skip.
 */
class DirectRoutesProvidersTest {
  /**
   * The global providers that the direct path accounts for. Before you add one, apply it in {@code
   * ResponseWriter} or {@code RequestContextFilter}, and compare both paths in {@link
   * DirectRoutesContract}.
   */
  private static final Set<Class<?>> ACCOUNTED_FOR =
      Set.of(
          // ResponseWriter does the same as these.
          JsonResponseFilter.class,
          FaultMapper.class,
          // A direct route carries its own template.
          RouteTemplate.class,
          // These act only on methods, media types and paths that are never direct.
          WebExceptionMapper.class,
          TrailingSlashFilter.class,
          ConsoleEnabledFilter.class);

  private static final JavaClasses HTTP =
      new ClassFileImporter()
          .withImportOption(DO_NOT_INCLUDE_TESTS)
          .importPackages("io.novakms.http");

  @Test
  void directPathAppliesEveryGlobalProvider() {
    Set<Class<?>> providers = new HashSet<>(new NovaKmsApplication().getClasses());
    HTTP.stream()
        .filter(type -> type.isAnnotatedWith(Provider.class))
        .map(JavaClass::reflect)
        .forEach(providers::add);
    providers.removeIf(type -> type.isAnnotationPresent(Path.class) || isBound(type));

    assertThat(providers).containsExactlyInAnyOrderElementsOf(ACCOUNTED_FOR);
    assertThat(NovaKmsApplication.class.getDeclaredMethods())
        .noneMatch(method -> method.getName().equals("getSingletons"));
  }

  @Test
  void noBoundFilterOrInterceptorAppliesToADirectResource() {
    assertThat(isBound(NovaKmsApplication.class)).isFalse();
    assertThat(directResources())
        .contains(DataResource.class)
        .noneMatch(DirectRoutesProvidersTest::isBound)
        .allSatisfy(
            type -> assertThat(type.getMethods()).noneMatch(DirectRoutesProvidersTest::isBound));
  }

  @Test
  void requestsOfPeersAreNeverDirect() {
    assertThat(directResources()).doesNotContain(SyncResource.class);
  }

  private static List<Class<?>> directResources() {
    return HTTP.get(DirectRoutes.class).getConstructorCallsFromSelf().stream()
        .map(call -> call.getTargetOwner())
        .filter(type -> type.isAnnotatedWith(Path.class))
        .<Class<?>>map(JavaClass::reflect)
        .toList();
  }

  private static boolean isBound(AnnotatedElement element) {
    return Stream.of(element.getAnnotations())
        .map(Annotation::annotationType)
        .anyMatch(
            type ->
                type.isAnnotationPresent(NameBinding.class)
                    || type.isAnnotationPresent(InterceptorBinding.class));
  }
}
