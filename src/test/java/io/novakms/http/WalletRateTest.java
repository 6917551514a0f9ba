package io.novakms.http;

import static io.novakms.http.ErrorShape.assertOk;
import static io.novakms.http.ErrorShape.assertRefused;
import static io.novakms.testing.TestApp.DATA;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.auth.ClientAddress;
import io.novakms.crypto.StrictJson;
import io.novakms.model.AddressBlock;
import io.novakms.testing.TestApp;
import io.novakms.testing.TestApp.Exchange;
import io.novakms.testing.WalletCount;
import java.time.Duration;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.node.ObjectNode;

/** The default rate limits of registered wallets. Time stands still unless a test moves it. */
class WalletRateTest extends ServedApp {
  private static final int BURST = 6_000;
  private static final String CONTRACT = "0x" + "35".repeat(20);
  private static final ClientAddress ELSEWHERE =
      new ClientAddress(AddressBlock.parseAddress("192.0.2.1"), false);

  @Tag("ci")
  @Test
  void registeredWalletExceedsTheAddressLimitsEvenWithAFreshNonceForEachRequest() {
    for (int i = 0; i < 150; i++) {
      app.forgetNonce();
      assertOk(app.get(DATA));
    }

    // Callers that prove nothing have the same limits as if the app were not there.
    assertThat(IntStream.range(0, 125).filter(i -> http.send("GET", "/nonce").status() == 200))
        .hasSize(120);
    assertThat(IntStream.range(0, 125).filter(i -> http.send("GET", DATA).status() == 403))
        .hasSize(120);
  }

  @Test
  void walletOverItsLimitGetsASealedRefusalAndAHundredMoreRequestsEachSecond() {
    use(BURST - 1);
    assertOk(app.get(DATA));

    Exchange refused = app.get(DATA);

    assertRefused(refused, 429, "rate_limited", "wallet");
    assertThat(refused.answer().header("Retry-After")).isEqualTo("1");
    assertThat(StrictJson.object(refused.answer().body()).has("sealed")).isTrue();
    assertOk(new TestApp(node, http, APP).get(DATA));
    later(Duration.ofSeconds(1));
    use(99);
    assertOk(app.get(DATA));
    assertRefused(app.get(DATA), 429, "rate_limited");
  }

  @Test
  void walletThatIgnoresItsRefusalsStopsCostingCallsToTheTee() {
    assertOk(app.get(DATA));
    for (int i = 0; i < 2 * BURST; i++) {
      node.limits.checkProven(ELSEWHERE, app.wallet());
    }

    Exchange refused = app.get(DATA);

    assertRefused(refused, 429, "rate_limited");
    assertThat(refused.answer().header("X-KMS-Response-Signature")).isNull();
  }

  @Test
  void unregisteredWalletCannotSaveUpNonces() {
    TestApp unregistered = stranger();
    for (int i = 0; i < 30; i++) {
      assertRefused(unregistered.get(DATA), 403, "forbidden");
    }

    assertThat(IntStream.range(0, 125).filter(i -> http.send("GET", "/nonce").status() == 200))
        .hasSize(120);
  }

  @Test
  void limitThatTheOperatorSetAppliesToRegisteredWalletsEvenIfItIsTheDefault() {
    restart(Map.of("RATE_LIMIT_PER_MINUTE", "120"));

    assertThat(IntStream.range(0, 125).filter(i -> app.get(DATA).answer().status() == 200))
        .hasSize(120);
  }

  @Test
  void largeRequestCountsByItsBytes() {
    use(BURST - 3);

    // In an envelope, the value takes 267 kB.
    assertOk(put(TestApp.value("k", new byte[100_000])));

    assertRefused(app.get(DATA), 429, "rate_limited");
    later(Duration.ofMillis(10));
    assertOk(app.get(DATA));
  }

  @Test
  void largeResponseIsSentAndLeavesADebt() {
    assertOk(put(TestApp.value("k", new byte[300_000])));
    later(Duration.ofSeconds(1));
    use(BURST - 1);

    assertOk(app.get(DATA + "/k"));

    later(Duration.ofMillis(30));
    assertRefused(app.get(DATA), 429, "rate_limited");
    later(Duration.ofMillis(10));
    assertOk(app.get(DATA));
  }

  @Test
  void requestCountsByItsJsonValuesEvenIfItIsRefused() {
    ObjectNode many = TestApp.object();
    IntStream.range(0, 2_000).forEach(many.putArray("path")::add);
    use(BURST - 3);

    assertRefused(app.send("POST", TestApp.DERIVE, many), 400, "bad_request");

    assertRefused(app.get(DATA), 429, "rate_limited");
  }

  @Test
  void workRefusesRequestsOnlyOnceItHasUsedUpItsOwnBucket() {
    use(BURST - 2);
    node.limits.charge(app.wallet(), 0, BURST - 1);
    assertOk(app.get(DATA));

    node.limits.charge(app.wallet(), 0, 1);

    assertRefused(app.get(DATA), 429, "rate_limited", "too much work");
    later(Duration.ofMillis(10));
    assertOk(app.get(DATA));
  }

  @ParameterizedTest
  @CsvSource({"[], 200", "1, 400"})
  void typedDataCountsByTheBytesOfItsTypesEvenIfItIsRefused(String lastValue, int status) {
    // Each of the 51 hashes covers all types, which have 6,000 characters.
    String name = "m".repeat(100);
    String types =
        join(50, i -> "'T%d':[{'name':'%s','type':'M[]'}]".formatted(i, name))
            + ",'M':[%s]".formatted(join(50, i -> "{'name':'f%d','type':'T%d'}".formatted(i, i)));
    String message = join(50, i -> "'f%d':{'%s':%s}".formatted(i, name, i < 49 ? "[]" : lastValue));

    assertThat(sign(typedData(types, message)).answer().status()).isEqualTo(status);

    assertThat(counted()).isEqualTo(2);
  }

  @ParameterizedTest
  @CsvSource({"'{}', 3", "'{''max'':9}', 5", "'{''one_of'':[1,2,3]}', 9"})
  void ruleCountsByItsComparisons(String constraint, int requests) {
    // Every rule checks all elements before it fails at the last member.
    String rule =
        "{'typed_data':{'chain_id':1,'verifying_contract':'%s','type':'M(uint8[] a,uint8 z)',"
            + "'fields':{'a':{'each':%s},'z':{'max':%d}}}}";
    String policy =
        "'policy':{'policy':1,'allow':[%s]}"
            .formatted(join(30, i -> rule.formatted(CONTRACT, constraint, i)));
    String types = "'M':[{'name':'a','type':'uint8[]'},{'name':'z','type':'uint8'}]";
    String request = policy + "," + typedData(types, "'z':99,'a':[" + join(700, _ -> "1") + "]");

    assertRefused(sign(request), 403, "policy_denied");

    assertThat(counted()).isEqualTo(requests);
  }

  @Test
  void callDataCountsForEachRuleThatDecodesIt() {
    String rule =
        "{'transaction':{'chain_id':1,'to':['%s'],'max_value':%d,'max_fee':9,"
            + "'function':'approve(address,uint256)','arguments':[{},{'min':1}]}}";
    String policy = join(30, i -> rule.formatted(CONTRACT, i));
    String request =
        "'policy':{'policy':1,'allow':[%s]},'transaction':{'chain_id':1,'nonce':0,'gas':1,"
            + "'gas_price':1,'to':'%s','data':'0x095ea7b3%s'}";

    assertRefused(
        sign(request.formatted(policy, CONTRACT, "00".repeat(64_000))), 403, "policy_denied");

    assertThat(counted()).isEqualTo(7);
  }

  @Test
  void longKeyOfALongPathCountsByTheBytesThatAreHashed() {
    ObjectNode longest = TestApp.object().put("length", 1024);
    longest.put("path", "p".repeat(4096)).put("context", "c".repeat(4096));

    assertOk(app.send("POST", TestApp.DERIVE, longest));

    assertThat(counted()).isEqualTo(2);
  }

  @Test
  void conflictCountsByTheValueThatItFinds() {
    assertOk(put(TestApp.value("k", new byte[300_000])));
    later(Duration.ofSeconds(1));

    assertRefused(put(TestApp.value("k", new byte[1]).put("if_absent", true)), 409, "conflict");

    assertThat(counted()).isEqualTo(2);
  }

  @Test
  void limitThatTheOperatorSetDoesNotCountSizes() {
    restart(Map.of("RATE_LIMIT_PER_MINUTE", "2"));

    assertOk(put(TestApp.value("k", new byte[100_000])));

    assertOk(app.get(DATA));
  }

  private Exchange sign(String fields) {
    String body = ("{'key':'k'," + fields + "}").replace('\'', '"');
    return app.send("POST", "/kms/sign", StrictJson.object(body));
  }

  private static String typedData(String types, String message) {
    return "'typed_data':{'types':{%s},'primaryType':'M','message':{%s},".formatted(types, message)
        + "'domain':{'chainId':1,'verifyingContract':'%s'}}".formatted(CONTRACT);
  }

  private static String join(int count, IntFunction<String> element) {
    return IntStream.range(0, count).mapToObj(element).collect(Collectors.joining(","));
  }

  private int counted() {
    return WalletCount.of(node.limits, app.wallet());
  }

  private void use(int requests) {
    for (int i = 0; i < requests; i++) {
      node.limits.checkRegistered(ELSEWHERE, app.wallet());
    }
  }
}
