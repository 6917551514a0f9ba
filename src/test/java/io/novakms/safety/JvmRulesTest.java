package io.novakms.safety;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.testing.Jvm;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the rules in real JVMs. */
class JvmRulesTest {
  /** Prints what the rules find in its JVM. */
  public static final class Report {
    private Report() {}

    /** Lets this class serve as an agent that does nothing. */
    public static void premain(String unused) {}

    public static void main(String[] arguments) {
      Inspection found = new Inspection();
      JvmRules.check(found);
      System.out.println("found " + found.findings() + ", unchecked " + found.unchecked());
    }
  }

  @Test
  void unsafeOptionsAreNamedWithoutTheirValues() throws Exception {
    List<String> options =
        List.of(
            "-agentlib:jdwp=transport=dt_socket,server=y,suspend=n,quiet=y,address=127.0.0.1:0",
            "-XX:+HeapDumpOnOutOfMemoryError",
            "-XX:HeapDumpPath=hidden",
            "-Djdk.internal.httpclient.disableHostnameVerification",
            "-Dcom.sun.management.jmxremote.authenticate=false");

    assertThat(Jvm.output(options, Report.class))
        .contains("debugger_on", "heap_dumps_on", "host_names_not_verified", "jmx_without_password")
        .contains("HeapDumpOnOutOfMemoryError")
        .doesNotContain("127.0.0.1", "dt_socket", "hidden");
  }

  @Test
  void optionsThatAreTurnedOffHaveNoFinding() throws Exception {
    List<String> options =
        List.of(
            "-XX:+HeapDumpOnOutOfMemoryError",
            "-XX:-HeapDumpOnOutOfMemoryError",
            "-Djdk.internal.httpclient.disableHostnameVerification=false");

    assertThat(Jvm.output(options, Report.class)).contains("found [], unchecked []");
  }

  @ParameterizedTest
  @CsvSource({
    "nova-kms-payara.jar, '', false",
    "other.jar, '', true",
    "not-nova-kms-payara.jar, '', true",
    "other.jar, =/nova-kms-payara.jar, true"
  })
  void everyAgentExceptTheExtensionForPayaraIsReportedAsUnchecked(
      String name, String argument, boolean isReported, @TempDir Path directory) throws Exception {
    Manifest manifest = new Manifest();
    manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
    manifest.getMainAttributes().putValue("Premain-Class", Report.class.getName());
    try (OutputStream file = Files.newOutputStream(directory.resolve(name))) {
      new JarOutputStream(file, manifest).close();
    }
    String option = "-javaagent:" + directory + "/" + name + argument;

    assertThat(Jvm.output(List.of(option), Report.class))
        .contains(isReported ? "The code that -javaagent loads" : "unchecked []");
  }
}
