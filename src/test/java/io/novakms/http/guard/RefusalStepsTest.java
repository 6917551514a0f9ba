package io.novakms.http.guard;

import static io.novakms.testing.TestApp.object;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.auth.CallerKind;
import io.novakms.http.guard.RequestGuard.Handler;
import io.novakms.metrics.ScrapeFormat;
import io.novakms.model.KmsException;
import io.novakms.testing.Exposition;
import io.novakms.testing.GuardedNode;
import io.novakms.testing.RawHttp.Answer;
import io.novakms.testing.TestCaller;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.node.ObjectNode;

/** Which refusals each guard seals, and under which reason it counts them. */
class RefusalStepsTest {
  private final GuardedNode guarded = new GuardedNode(Map.of());

  enum Fault {
    CLOSED_GATE,
    BAD_SIGNATURE,
    NO_MEMORY,
    WALLET_OVER_LIMIT,
    APP_OVER_SHARE,
    HANDLER_REFUSES,
    HANDLER_FAILS
  }

  @ParameterizedTest
  @CsvSource({
    "APP,    CLOSED_GATE,       503, false, gate_closed",
    "PERSON, CLOSED_GATE,       503, false, gate_closed",
    "APP,    BAD_SIGNATURE,     403, false, proof_malformed",
    "PERSON, BAD_SIGNATURE,     403, false, proof_malformed",
    "APP,    NO_MEMORY,         503, true,  no_room_for_body",
    "PERSON, NO_MEMORY,         503, false, no_room_for_body",
    "APP,    WALLET_OVER_LIMIT, 429, true,  rate_limited",
    "PERSON, WALLET_OVER_LIMIT, 429, true,  rate_limited",
    "APP,    APP_OVER_SHARE,    429, true,  rate_limited",
    "PERSON, APP_OVER_SHARE,    429, false, rate_limited",
    "APP,    HANDLER_REFUSES,   404, true,",
    "PERSON, HANDLER_REFUSES,   404, true,",
    "APP,    HANDLER_FAILS,     500, true,",
    "PERSON, HANDLER_FAILS,     500, true,"
  })
  void refusalIsSealedAndCountedAsItsStepRequires(
      CallerKind kind, Fault fault, int status, boolean isSealed, String reason) {
    TestCaller caller = kind == CallerKind.APP ? guarded.newInstance() : guarded.newCaller(kind);
    assertThat(send(kind, caller, request -> object()).status()).isEqualTo(200);

    Answer response = send(kind, caller, cause(fault, kind, caller));

    assertThat(response.status()).as(response.body()).isEqualTo(status);
    assertThat(response.body().contains("\"sealed\"")).as(response.body()).isEqualTo(isSealed);
    assertThat(counted())
        .containsExactlyElementsOf(
            Stream.ofNullable(reason)
                .map(word -> kind.name().toLowerCase(Locale.ROOT) + " " + word + " 1.0")
                .toList());
  }

  /** Prepares {@code fault}, and returns the handler of the request that meets it. */
  private Handler cause(Fault fault, CallerKind kind, TestCaller caller) {
    switch (fault) {
      case CLOSED_GATE -> guarded.node.heart.close();
      case BAD_SIGNATURE -> guarded.headers.put(kind.signatureHeader(), "not hex");
      case NO_MEMORY -> guarded.leaveMemory(100_000);
      case WALLET_OVER_LIMIT ->
          guarded.node.limits.checkCost(guarded.client(), caller.wallet(), 6_000);
      case APP_OVER_SHARE -> guarded.fillShareOfApp();
      case HANDLER_REFUSES -> {
        return request -> {
          throw new KmsException(KmsException.Kind.NOT_FOUND, "there is no such key");
        };
      }
      case HANDLER_FAILS -> {
        return request -> {
          throw new IllegalStateException("a fault of the handler");
        };
      }
    }
    return request -> object();
  }

  private Answer send(CallerKind kind, TestCaller caller, Handler handler) {
    ObjectNode body = object().put("text", "x".repeat(50_000));
    return kind == CallerKind.APP
        ? guarded.asApp(caller, body, handler)
        : guarded.asAdmin(caller, body, handler);
  }

  /** Returns the caller, reason and value of each counter of refusals that is not zero. */
  private List<String> counted() {
    String scraped = new String(guarded.node.metrics.scrape(ScrapeFormat.TEXT), UTF_8);
    return Exposition.text(scraped).find("nova_kms_refusals_total").stream()
        .filter(sample -> sample.value() > 0)
        .map(it -> it.labels().get("caller") + " " + it.labels().get("reason") + " " + it.value())
        .toList();
  }
}
