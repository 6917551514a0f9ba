package io.novakms.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.testing.RawHttp;
import io.novakms.testing.TestApp;
import org.apache.catalina.connector.Connector;
import org.apache.catalina.connector.Request;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which requests reach their resource without JAX-RS. */
class DirectRoutesTest extends ServedApp implements DirectRoutesContract {
  @Override
  public TestApp app() {
    return app;
  }

  @Override
  public RawHttp http() {
    return http;
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          true  | GET  | /nonce                   | Accept: */*
          true  | POST | /kms/derive              | Content-Type: application/json
          true  | POST | /kms/batch               | Accept: application/json
          true  | POST | /kms/public-key          | X-Other: 1
          true  | POST | /kms/sign                | X-Other: 1
          true  | PUT  | /kms/data                | X-Other: 1
          true  | POST | /kms/channel             | X-Other: 1
          false | POST | /kms/data                | X-Other: 1
          false | GET  | /kms/data?key=a;b        | X-Other: 1
          false | POST | /sync                    | Accept: application/json
          true  | GET  | /kms/data?key=a%20b      | X-Other: 1
          true  | GET  | /kms/data/wallet/a.b%2Fc | X-Other: 1
          false | GET  | /nonce                   | Accept: application/json, */*
          false | GET  | /nonce                   | Accept: text/html
          false | POST | /kms/derive              | Content-Type: text/plain
          false | GET  | /kms/derive              | X-Other: 1
          false | HEAD | /kms/data/a              | X-Other: 1
          false | GET  | /kms/data/a/../b         | X-Other: 1
          false | GET  | /kms/data/a;b            | X-Other: 1
          false | GET  | /kms/data/a/             | X-Other: 1
          false | GET  | /status                  | X-Other: 1
          """)
  void onlyUsualRequestsAreDirect(boolean isDirect, String method, String target, String header) {
    http.send(method, target, header);

    assertThat(server.wasDirect()).isEqualTo(isDirect);
  }

  @Test
  void deletionIsDirect() {
    http.send("DELETE", "/kms/data");

    assertThat(server.wasDirect()).isTrue();
  }

  @Test
  void requestWithTwoContentTypesIsNotDirect() {
    http.send("POST", "/kms/derive", "Content-Type: application/json", "Content-Type: text/plain");

    assertThat(server.wasDirect()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"'', true", "/kms, false"})
  void contextRootIsNotMistakenForAPartOfTheRoute(String root, boolean isDirect) {
    org.apache.coyote.Request head = new org.apache.coyote.Request();
    head.requestURI().setString("/kms/derive");
    Request request =
        new Request(new Connector(), head) {
          @Override
          public String getMethod() {
            return "POST";
          }

          @Override
          public String getContextPath() {
            return root;
          }
        };

    assertThat(server.routes().of(request).isPresent()).isEqualTo(isDirect);
  }

  @Test
  void thousandsOfSegmentsOverflowNoStack() {
    assertThat(app.get("/kms/data" + "/a".repeat(3_500)).answer().status()).isEqualTo(404);
    assertThat(app.get("/kms/data?key=" + "%61".repeat(2_400)).answer().status()).isEqualTo(404);
  }
}
