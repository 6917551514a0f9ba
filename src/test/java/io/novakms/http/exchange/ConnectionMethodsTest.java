package io.novakms.http.exchange;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.testing.LogLines;
import io.novakms.wiring.server.ServerSupport;
import io.novakms.wiring.server.ServerSupport.Server;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The acceptance tests show that the supported servers have every method: they become ready. */
class ConnectionMethodsTest {
  @AutoClose private final LogLines log = new LogLines("io.novakms.http");

  @ParameterizedTest
  @CsvSource({"PAYARA, getUnwrappedCoyoteRequest", "WILDFLY, getExchange"})
  void reportsARenamedMethodOnce(Server server, String method) {
    ServerSupport support = checkTwice(server, new ServersRequest.OfAnother());

    assertThat(support.missingMethod()).hasValueSatisfying(it -> assertThat(it).endsWith(method));
    assertThat(log.lines()).singleElement().asString().contains(method, "not ready");
  }

  @Test
  void reportsAMissingMethodBehindTheFirst() {
    ServerSupport support = checkTwice(Server.PAYARA, new ServersRequest.OfPayara(0));

    assertThat(support.missingMethod()).contains("java.lang.Object.getCoyoteRequest");
  }

  @Test
  void warnsAboutAnUnknownServerButStaysReady() {
    ServerSupport support = checkTwice(Server.OTHER, new ServersRequest.OfAnother());

    assertThat(support.missingMethod()).isEmpty();
    assertThat(log.lines()).singleElement().asString().contains("neither Payara nor WildFly");
  }

  private static ServerSupport checkTwice(Server server, ServersRequest request) {
    ServerSupport support =
        new ServerSupport() {
          @Override
          public Server server() {
            return server;
          }
        };
    ConnectionMethods methods = new ConnectionMethods(support);
    methods.checkOnce(request);
    methods.checkOnce(request);
    return support;
  }
}
