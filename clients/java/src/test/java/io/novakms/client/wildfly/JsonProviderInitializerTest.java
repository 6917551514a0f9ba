package io.novakms.client.wildfly;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import jakarta.servlet.ServletContext;
import jakarta.servlet.ServletException;
import java.io.ByteArrayInputStream;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A server that prefers Jackson, and whose index of annotations can't be read. */
class JsonProviderInitializerTest {
  private final List<Object> log = new ArrayList<>();

  @Test
  void appWithoutAPreferenceIsNotStarted() {
    assertThatThrownBy(() -> start("<web-app/>"))
        .isInstanceOf(ServletException.class)
        .hasMessageContaining("set the context parameter resteasy.preferJacksonOverJsonB");
  }

  @Test
  void appStartsOnceItHasFollowedTheAdvice() throws ServletException {
    start("<param-name>resteasy.preferJacksonOverJsonB</param-name>");

    assertThat(log).singleElement().asString().contains("keeps Jackson");
  }

  private void start(String webXml) throws ServletException {
    ClassLoader loader = getClass().getClassLoader();
    InvocationHandler app =
        (proxy, method, arguments) ->
            switch (method.getName()) {
              case "getClassLoader" -> loader;
              case "getInitParameter" -> "true";
              case "getResourceAsStream" -> new ByteArrayInputStream(webXml.getBytes(UTF_8));
              case "log" -> log.add(arguments[0]);
              default -> null;
            };
    Class<?>[] types = {ServletContext.class};
    System.setProperty("jboss.home.dir", "wildfly");
    try {
      new JsonProviderInitializer()
          .onStartup(Set.of(), (ServletContext) Proxy.newProxyInstance(loader, types, app));
    } finally {
      System.clearProperty("jboss.home.dir");
    }
  }
}
