package io.novakms.acceptance;

import static io.novakms.acceptance.SampleApp.DEADLINE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.Writer;
import java.lang.ProcessBuilder.Redirect;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** The sample does what docs/guide/jakarta-ee.md says, with a real server, node and database. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class SampleContract {
  private static final String CUSTOMERS = "/shop/customers";
  private static final String SESSIONS =
      "SELECT count(*) FROM pg_stat_activity WHERE usename = 'shop'";

  SampleApp app;

  abstract SampleApp launch();

  @BeforeAll
  void start() throws IOException {
    app = launch();
    app.awaitReady();
  }

  @BeforeEach
  void emptyTheTable() {
    app.sql("DELETE FROM customer");
  }

  @AfterAll
  void stop() throws InterruptedException {
    assertThat(app.stop()).as("processes that run.sh has left").isEmpty();
  }

  @Test
  void appDeploysBeforeTheClusterAndWorksOnceItIsUp() throws IOException {
    assertThat(app.printed()).containsSubsequence(": 503", "Starting the node", ": 200");
  }

  @Test
  void responseHasOnlyThePlaintextAndTheDatabaseOnlyTheCiphertext() throws IOException {
    assertThat(runGuide("curl")).contains("\"iban\":\"DE89370400440532013000\"");

    assertThat(page().get(0).propertyNames()).containsExactly("iban", "id", "name");
    assertThat(app.sql("SELECT encode(iban, 'escape') FROM customer"))
        .startsWith("NKE")
        .doesNotContain("DE8937");
  }

  @Test
  void pageOfAHundredRowsCostsTwoRequests() throws IOException {
    List<String> ibans = IntStream.rangeClosed(100, 200).mapToObj(i -> "Zürich " + i).toList();
    ibans.forEach(iban -> add(iban, iban));

    // A node counts a request after its response, so the last POST may be counted late.
    await()
        .atMost(DEADLINE)
        .untilAsserted(
            () -> {
              long before = app.requestsToNode();
              assertThat(page().findValuesAsString("iban")).isEqualTo(ibans.subList(0, 100));
              assertThat(app.requestsToNode()).isEqualTo(before + 2);
            });
    assertThat(app.get(CUSTOMERS + "?offset=100").join().body()).contains("Zürich 200");
  }

  @Test
  void ciphertextOfAnotherRowIsNotDecrypted() throws IOException {
    add("a", "first");
    add("b", "second");

    app.sql("UPDATE customer SET iban = (SELECT iban FROM customer WHERE name = 'a')");

    assertThat(page())
        .extracting(row -> row.path("iban").asString("none"))
        .containsExactly("first", "none");
  }

  @Test
  void erasedCustomerStaysUnreadableWhenABackupBringsItsRowBack() throws IOException {
    add("a", "first");
    add("b", "second");
    app.sql("CREATE TABLE backup AS SELECT * FROM customer WHERE name = 'a'");
    String id = page().get(0).path("id").asString();
    String erase = "curl -s -w '%{http_code}' -o /dev/null -X DELETE $SHOP/customers/" + id;

    assertThat(app.shell(erase).run(DEADLINE)).contains("204");
    assertThat(app.shell(erase).run(DEADLINE)).contains("404");
    app.sql("INSERT INTO customer SELECT * FROM backup; DROP TABLE backup");

    assertThat(page())
        .extracting(row -> row.path("iban").asString("none"))
        .containsExactly("none", "second");
  }

  @Test
  void invalidRequestIsRefusedAndStoresNothing() throws IOException {
    for (String body : List.of("{}", "{\"name\":\"a\",\"iban\":\" \"}", "{", "null")) {
      assertThat(app.add(body).statusCode()).as(body).isEqualTo(400);
    }
    assertThat(app.get(CUSTOMERS + "?offset=-1").join().statusCode()).isEqualTo(400);
    assertThat(page()).isEmpty();
  }

  @Test
  void noLoginFailsWhileThePasswordChanges() throws IOException {
    String hash = "SELECT rolpassword FROM pg_authid WHERE rolname = 'shop'";
    String before = app.sql(hash);

    app.shell("printf not-yet-valid | nova-kms secret set db.password --app 2").run(DEADLINE);
    assertThat(statusesWithANewConnection()).containsOnly(200);

    runGuide("ALTER");
    assertThat(app.sql(hash)).isNotEqualTo(before);
    assertThat(statusesWithANewConnection()).containsOnly(200);
  }

  /** Blocks all of the pool's connections on a lock, so that it must open another one. */
  private List<Integer> statusesWithANewConnection() throws IOException {
    int needed = Integer.parseInt(app.sql(SESSIONS)) + 1;
    List<CompletableFuture<HttpResponse<String>>> responses = new ArrayList<>();
    Process psql = app.shell("exec psql -XAtq").start(Redirect.DISCARD);
    try (Writer input = psql.outputWriter()) {
      input.append("BEGIN; LOCK customer;\n").flush();
      String locks = "SELECT count(*) FROM pg_locks WHERE relation = 'customer'::regclass AND ";
      var soon = await().atMost(DEADLINE).pollInterval(Duration.ofMillis(500));
      soon.until(() -> app.sql(locks + "mode = 'AccessExclusiveLock' AND granted").equals("1"));
      IntStream.range(0, needed).forEach(i -> responses.add(app.get(CUSTOMERS)));
      soon.until(
          () ->
              responses.stream().anyMatch(CompletableFuture::isDone)
                  || Integer.parseInt(app.sql(locks + "NOT granted")) >= needed);
    }
    return responses.stream().map(response -> response.join().statusCode()).toList();
  }

  private String runGuide(String word) throws IOException {
    String block =
        SampleGuideTest.blocks("sh").filter(text -> text.contains(word)).findFirst().orElseThrow();
    return app.shell(block).run(DEADLINE);
  }

  private void add(String name, String iban) {
    assertThat(app.add("{\"name\":\"" + name + "\",\"iban\":\"" + iban + "\"}").statusCode())
        .isEqualTo(200);
  }

  private JsonNode page() throws IOException {
    HttpResponse<String> response = app.get(CUSTOMERS).join();
    assertThat(response.statusCode()).isEqualTo(200);
    return new ObjectMapper().readTree(response.body());
  }
}
