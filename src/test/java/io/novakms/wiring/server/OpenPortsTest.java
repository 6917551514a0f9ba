package io.novakms.wiring.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.testing.LogLines;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class OpenPortsTest {
  private static final String PROPERTY_OF_PAYARA = "com.sun.aas.instanceRoot";

  private final OpenPorts ports = new OpenPorts();
  @AutoClose private final LogLines log = new LogLines("io.novakms.config");

  @Test
  void payaraWithoutTheExpectedClassesIsLoggedAndNotReady() {
    System.setProperty(PROPERTY_OF_PAYARA, "domain1");
    try {
      open();
    } finally {
      System.clearProperty(PROPERTY_OF_PAYARA);
    }
    ports.keep();

    assertThat(ports.problem()).contains("unsupported_server");
    assertThat(log.lines()).singleElement().asString().contains("cannot control the listeners");
  }

  @Test
  void otherServersOpenTheirPortsThemselves() {
    open();

    assertThat(ports.problem()).isEmpty();
    assertThat(log.lines()).isEmpty();
  }

  private void open() {
    ports.open(ClassLoader.getPlatformClassLoader(), () -> {}, () -> {});
  }
}
