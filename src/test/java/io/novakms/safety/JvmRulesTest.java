package io.novakms.safety;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.testing.Jvm;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Runs the rules in real JVMs. */
class JvmRulesTest {
  /** Prints what the rules find in its JVM. */
  public static final class Report {
    private Report() {}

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
}
