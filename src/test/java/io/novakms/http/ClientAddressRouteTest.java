package io.novakms.http;

import static io.novakms.http.ErrorShape.assertOk;
import static io.novakms.http.ErrorShape.assertRefused;
import static io.novakms.testing.TestApp.DATA;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.http.exchange.MemoryBudget;
import io.novakms.model.AddressBlock;
import io.novakms.testing.TestApp;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Which addresses count as one client for nonces and memory, behind a trusted proxy. */
class ClientAddressRouteTest extends ServedApp {
  private static final int MAX_NONCES = 3;
  private static final String OTHER_SITE = "X-Forwarded-For: 2001:db8:2::1";

  ClientAddressRouteTest() {
    super(Map.of("KMS_TRUSTED_PROXIES", "127.0.0.1", "MAX_NONCES", Integer.toString(MAX_NONCES)));
  }

  @Test
  void networksOfOneIpv6SiteEvictOnlyEachOthersNonces() {
    String ofOtherSite = nonceFor(OTHER_SITE);
    String oldest = nonceFor(network(0));

    IntStream.rangeClosed(1, MAX_NONCES).forEach(i -> nonceFor(network(i)));

    assertThat(List.of(ofOtherSite, oldest)).map(this::statusWith).containsExactly(200, 403);
  }

  @Test
  void sharedAddressHasItsOwnLargerPoolOfNonces() {
    List<String> earlier = List.of(nonceFor(OTHER_SITE), nonce());

    IntStream.range(0, MAX_NONCES).forEach(i -> nonce());

    assertThat(earlier).map(this::statusWith).containsExactly(200, 200);
  }

  @Test
  void networksOfOneIpv6SiteHaveOneShareOfTheMemory() {
    http = server.serve(node, new MemoryBudget(1_000_000));
    MemoryBudget.Reservation inProgress = server.budget().begin(false);
    inProgress.ofClient(AddressBlock.parse("2001:db8:1::/48"));
    inProgress.add(330_000);

    assertOk(http.send("GET", "/nonce", OTHER_SITE));
    assertRefused(http.send("GET", "/nonce", network(1)), 429, "rate_limited", "memory");
  }

  private static String network(int number) {
    return "X-Forwarded-For: 2001:db8:1:" + number + "::1";
  }

  private String nonceFor(String header) {
    return new TestApp(app.caller(), http.with(header)).freshNonce();
  }

  private int statusWith(String nonce) {
    return app.send("GET", DATA, app.caller().proof(nonce), "").answer().status();
  }
}
