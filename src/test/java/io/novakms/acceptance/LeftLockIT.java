package io.novakms.acceptance;

import static io.novakms.testing.TestApp.DATA;
import static io.novakms.testing.TestApp.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A server in which an error of the Java machine left a lock held. */
@Tag("soak")
class LeftLockIT {
  /** For a request to wait in vain, and for the node's turn to come. */
  private static final Duration ENDED = Duration.ofMinutes(12);

  private static final String CLASS = LockLeaver.class.getName().replace('.', '/') + ".class";
  private static final String FILTER =
      """
        <filter>
          <filter-name>lock-leaver</filter-name>
          <filter-class>%s</filter-class>
          <async-supported>true</async-supported>
        </filter>
        <filter-mapping>
          <filter-name>lock-leaver</filter-name>
          <url-pattern>/*</url-pattern>
        </filter-mapping>
      </web-app>
      """
          .formatted(LockLeaver.class.getName());

  @Test
  void nodeEndsToBeStartedAgainWhileAnotherServesAllThatItHad() throws IOException {
    try (SingleNode node =
            SingleNode.prepare(
                "LeftLockIT",
                Jdks.ofThisTest(),
                plan -> new PayaraMicro(withFault(plan)),
                Map.of("JAVA_TOOL_OPTIONS", "-XX:+ExitOnOutOfMemoryError"));
        SingleNode other = node.second(PayaraMicro::prepared)) {
      node.server().start();
      node.register();
      other.server().start();
      other.register();
      node.awaitServing();
      other.awaitServing();
      node.newApp("app").call("PUT", DATA, value("a", "kept"));
      ProcessHandle process = node.server().process().orElseThrow();

      assertThat(node.get(LockLeaver.LEAVE).statusCode()).isEqualTo(500);
      URI take = node.server().url().resolve(LockLeaver.TAKE);
      // The thread that has the lock gets it again.
      for (int i = 0; i < 8; i++) {
        CompletableFuture.runAsync(() -> node.get(take), task -> new Thread(task).start());
      }

      await().atMost(ENDED).until(() -> !process.isAlive());
      assertThat(Files.readString(node.server().log()))
          .contains("a lock is never released")
          .contains("hands over what it has");
      other.awaitServing();
      assertThat(other.json("/status").at("/data_store/total_keys").asInt()).isEqualTo(1);
      node.server().start();
      node.awaitServing();
    }
  }

  /** The same plan, for a copy of the application that has the fault. */
  private static ServerPlan withFault(ServerPlan plan) {
    Path war = plan.file("nova-kms.war");
    try {
      Files.copy(plan.war(), war);
      try (FileSystem files = FileSystems.newFileSystem(war)) {
        Path type = files.getPath("WEB-INF/classes", CLASS);
        Files.createDirectories(type.getParent());
        Files.copy(LockLeaver.class.getClassLoader().getResourceAsStream(CLASS), type);
        Path descriptor = files.getPath("WEB-INF/web.xml");
        Files.writeString(
            descriptor, Files.readString(descriptor).replace("</web-app>", FILTER.strip()));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return new ServerPlan(plan.javaHome(), plan.directory(), war, plan.tls(), plan.settings());
  }
}
