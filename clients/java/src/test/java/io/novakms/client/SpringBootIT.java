package io.novakms.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Spring Boot gets its secrets from the command in docs/guide/run.md, and closes beans. */
class SpringBootIT {
  private static final String APP =
      """
      import org.springframework.beans.factory.annotation.Value;
      import org.springframework.boot.SpringApplication;
      import org.springframework.boot.context.properties.*;

      @EnableConfigurationProperties(Shop.Settings.class)
      public class Shop {
        @ConfigurationProperties("shop")
        record Settings(String apiKey) {}

        Shop(Settings settings, @Value("${shop.api-key}") String key,
            @Value("${spring.datasource.password}") String password) {
          System.out.println(String.join(" | ", settings.apiKey(), key, password));
        }

        public static void main(String[] args) {
          SpringApplication.run(Shop.class).close();
        }
      }
      """;

  @Test
  void secretsOverrideTheAppsProperties(@TempDir Path app) throws Exception {
    Files.writeString(app.resolve("Shop.java"), APP);
    Files.writeString(
        app.resolve("application.properties"), "shop.api-key=old\nspring.datasource.password=old");
    String guide = Files.readString(DevNode.ROOT.resolve("docs/guide/run.md"));
    String recipe = guide.split("## Spring Boot")[1].split("```bash\n")[1].split("```")[0];
    String script =
        """
        printf 'a$b\\\\c' | nova-kms secret set db.password --app 2
        printf sk-example | nova-kms secret set openai.key --app 2
        ln -s "$NOVA_KMS_SETTINGS" cluster.env
        ln -s "$NOVA_KMS_APP_KEYS" shop-a
        javac -proc:none -parameters Shop.java
        """
            + recipe.replace("-jar shop.jar", "-XX:TieredStopAtLevel=1 Shop");
    try (DevNode node = new DevNode()) {
      Map<String, String> environment = new HashMap<>(node.environment());
      environment.put("CLASSPATH", ".:" + System.getProperty("java.class.path"));
      environment.put(
          "PATH",
          DevNode.ROOT.resolve("target/bin") + ":" + Programs.JDK + ":" + System.getenv("PATH"));

      assertThat(Programs.run(app, environment, List.of("sh", "-ec", script)))
          .contains("sk-example | sk-example | a$b\\c");
    }
  }

  @Test
  void destroyedViewLeavesTheSharedClientWorking(@TempDir Path app) throws Exception {
    // Spring destroys a bean in the same way at the end of a request and of a context.
    Files.writeString(
        app.resolve("Scopes.java"),
        """
        import io.novakms.client.NovaKms;

        public class Scopes {
          public static void main(String[] args) {
            NovaKms shared = NovaKms.configured();
            for (int request = 0; request < 3; request++) {
              try (var scope = new org.springframework.context.support.GenericApplicationContext()) {
                scope.registerBean(NovaKms.class, () -> shared.within(java.time.Duration.ofMinutes(2)));
                scope.refresh();
                System.out.print(scope.getBean(NovaKms.class).derive("a", "", 1)[0]);
              }
            }
          }
        }
        """);
    try (LocalServer runtime = LocalServer.answering(exchange -> "{\"key\":\"AQ==\"}")) {
      Map<String, String> environment =
          Map.of(
              "CLASSPATH", System.getProperty("java.class.path"),
              "NOVA_KMS_CLIENT_VIA", "capsule",
              "NOVA_KMS_CLIENT_CAPSULE_URL", runtime.url().toString());
      List<String> java = List.of(Programs.JDK.resolve("java").toString(), "Scopes.java");

      assertThat(Programs.run(app, environment, java)).contains("111");
    }
  }
}
