package io.novakms.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.testing.ClientJars;
import io.novakms.testing.Jvm;
import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The packaged Java client passes every scene, with only its own libraries on the class path. */
@Tag("ci")
class JavaClientIT {
  @Test
  void clientForJavaConforms() {
    String jars =
        ClientJars.all().stream()
            .map(Path::toString)
            .collect(Collectors.joining(File.pathSeparator));
    String command =
        Jvm.line(List.of("-cp", jars, "clients/java/Conformance.java", "--registry")).stream()
            .collect(Collectors.joining("' '", "exec '", "'"));

    assertThat(OwnClientsTest.notRight(command, Kit.scenes()).join()).isEmpty();
  }
}
