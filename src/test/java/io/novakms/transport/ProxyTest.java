package io.novakms.transport;

import static io.novakms.peer.PeerFaults.fails;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.config.Egress;
import io.novakms.config.HttpProxy;
import io.novakms.config.KmsConfig;
import io.novakms.config.ProxyExceptions;
import io.novakms.crypto.MasterSecret;
import io.novakms.devnet.CertificateAuthority;
import io.novakms.devnet.EgressPolicy;
import io.novakms.devnet.EgressProxy;
import io.novakms.peer.PeerException;
import io.novakms.peer.PeerException.Fault;
import io.novakms.peer.PeerHttp;
import io.novakms.peer.PeerServer;
import io.novakms.peer.UrlPolicy;
import io.novakms.registry.ChainSettings;
import io.novakms.registry.rpc.ChainException;
import io.novakms.registry.rpc.ChainListener;
import io.novakms.registry.rpc.JsonRpc;
import io.novakms.registry.rpc.Provider;
import io.novakms.registry.rpc.RetryDeadline;
import io.novakms.registry.rpc.RpcCall;
import io.novakms.registry.rpc.RpcTransport.RefusedException;
import io.novakms.registry.rpc.RpcTransport.UnreachableException;
import io.novakms.testing.RawServer;
import io.novakms.testing.TestParts;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLContext;
import okhttp3.Dns;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Peers and providers of the chain through the proxy of an enclave. */
class ProxyTest {
  private static final Duration PLENTY = Duration.ofSeconds(30);
  private static final Duration WHOLE = Duration.ofSeconds(60);
  private static final URI NODE = URI.create("https://node.example/status");
  private static final MasterSecret SECRET =
      MasterSecret.of("a secret of thirty-two bytes ...".getBytes(StandardCharsets.UTF_8));
  private static final String OK =
      "HTTP/1.1 200 OK\r\nconnection: close\r\ncontent-length: 2\r\n\r\n{}";

  @TempDir static Path directory;
  private static CertificateAuthority authority;

  private final EgressProxy proxy =
      EgressProxy.start(new EgressPolicy(List.of("*.example"), List.of()));
  private final PeerServer server =
      PeerServer.honest(
          SECRET, authority.servingContext("node.example", Instant.now().plus(Duration.ofDays(1))));
  private final AtomicInteger lookups = new AtomicInteger();
  private Duration connecting = PLENTY;
  private final ExecutorService threads = Executors.newCachedThreadPool();

  @BeforeAll
  static void makeAuthority() {
    authority = CertificateAuthority.create(directory.resolve("authority.pem"));
  }

  @AfterEach
  void stop() {
    server.close();
    proxy.close();
    threads.shutdownNow();
  }

  @Test
  void peerIsReachedThroughTheProxyWithoutALookupHere() throws Exception {
    proxy.lead("node.example:443", server.url().getPort());

    assertThat(ask(NODE, proxied()).get(60, TimeUnit.SECONDS).status()).isEqualTo(200);
    assertThat(proxy.asked()).containsExactly("node.example:443");
    assertThat(lookups).hasValue(0);
  }

  @Test
  void plainHttpGoesThroughTheProxyToo() throws Exception {
    try (RawServer plain = RawServer.answering(client -> RawServer.write(client, OK))) {
      proxy.lead("node.example:8080", plain.port());

      URI url = URI.create("http://node.example:8080/status");
      assertThat(ask(url, proxied()).get(60, TimeUnit.SECONDS).body()).asString().isEqualTo("{}");
      assertThat(lookups).hasValue(0);
    }
  }

  @Test
  void hostThatThePolicyLacksIsToldFromOneThatIsDown() {
    for (String scheme : List.of("http", "https")) {
      assertUnreachable(
          ask(URI.create(scheme + "://node.example.org/status"), proxied()),
          "the proxy " + address() + " does not let this node reach it (HTTP status 401)",
          "egress.allow of the enclave lacks its host");
    }
  }

  @Test
  void whyTheProxyCannotConnectIsReported() {
    proxy.lead("node.example:1", 1);
    for (String scheme : List.of("http", "https")) {
      assertUnreachable(
          ask(URI.create(scheme + "://node.example:9/status"), proxied()),
          "the proxy " + address() + " can't connect to it (HTTP status 503)",
          "finds no address for its host name");
      assertUnreachable(
          ask(URI.create(scheme + "://node.example:1/status"), proxied()), "refuses connections");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"SSH-2.0-OpenSSH\r\n\r\n", "HTTP/1.1 200 OK\r\n"})
  void whatIsNoProxyIsSaidToBeNone(String answer) {
    try (RawServer other = RawServer.answering(client -> RawServer.write(client, answer))) {
      assertUnreachable(
          ask(NODE, egress("HTTPS_PROXY", "127.0.0.1:" + other.port())), "does not answer in HTTP");
    }
  }

  @Test
  void passwordOfTheProxyIsSentAndNeverTold() throws Exception {
    proxy.lead("node.example:443", server.url().getPort()).demand("user:p@ss/word");
    String url = "http://user:%s@" + address();

    assertThat(
            ask(NODE, egress("HTTPS_PROXY", url.formatted("p%40ss%2Fword")))
                .get(60, TimeUnit.SECONDS)
                .status())
        .isEqualTo(200);
    assertUnreachable(ask(NODE, proxied()), "wants a user and password (HTTP status 407)");
    PeerException wrong = fails(ask(NODE, egress("HTTPS_PROXY", url.formatted("other"))));
    assertThat(wrong)
        .hasMessageContaining("wants another user and password")
        .hasMessageNotContaining("other@");
  }

  @Test
  void silentHostCostsTheTimeForConnectingOnly() {
    proxy.silence("node.example:443");
    connecting = Duration.ofSeconds(2);
    long start = System.nanoTime();

    PeerException silent = fails(ask(NODE, proxied()));

    assertThat(Duration.ofNanos(System.nanoTime() - start)).isBetween(connecting, PLENTY);
    assertThat(silent.fault()).isEqualTo(Fault.TIMED_OUT);
    assertThat(silent).hasMessageContaining("could not connect to it within 2000 ms");
  }

  @Test
  void proxyThatIsNotThereIsNamed() {
    String there = address();
    Egress egress = proxied();
    proxy.close();

    for (String scheme : List.of("http", "https")) {
      assertUnreachable(
          ask(URI.create(scheme + "://node.example/status"), egress),
          "the proxy " + there + " can't be reached");
    }
  }

  @Test
  void thisMachineAndExceptionsAreReachedDirectly() throws Exception {
    try (RawServer plain = RawServer.answering(client -> RawServer.write(client, OK))) {
      assertThat(ask(plain.url(), proxied()).get(60, TimeUnit.SECONDS).status()).isEqualTo(200);
    }
    Egress except = egress("HTTPS_PROXY", address(), "NO_PROXY", "node.example");
    assertUnreachable(ask(NODE, except), "has no address");
    assertThat(lookups).hasValue(1);
    assertThat(proxy.asked()).isEmpty();
  }

  @Test
  void enclaveWithoutAProxyIsToldThatItHasNoWayOut() {
    Egress enclave = new Egress(true, Optional.empty(), Optional.empty(), ProxyExceptions.NONE);

    assertUnreachable(ask(NODE, enclave), "has no address", "no proxy is set (HTTPS_PROXY)");
    assertThat(fails(ask(NODE, Egress.DIRECT))).hasMessageNotContaining("HTTPS_PROXY");
  }

  @Test
  void addressesAreJudgedHereEvenIfTheProxyWouldConnect() {
    fails(
        Fault.UNTRUSTED,
        ask(URI.create("https://169.254.169.254/"), proxied(), new UrlPolicy(true, false)));

    assertThat(proxy.asked()).isEmpty();
  }

  @Test
  void providerIsReachedThroughTheProxyAndTrustedAsPeersAre() throws Exception {
    proxy.lead("node.example:443", server.url().getPort());
    try (RpcHttp rpc = rpc(NODE)) {
      assertThat(rpc.post("[]")).isNotEmpty();
    }
  }

  @Test
  void providerOfASilentHostIsGivenUpWithItsReason() {
    proxy.silence("rpc.example:443");
    // Of which a quarter is left when the proxy has had its time.
    connecting = Duration.ofSeconds(4);
    try (RpcHttp rpc = rpc(URI.create("https://rpc.example/secret-key"))) {
      assertThatThrownBy(() -> rpc.post("[]"))
          .isInstanceOf(UnreachableException.class)
          .hasMessage("the proxy " + address() + " could not connect to it within 3000 ms");
    }
  }

  /** What a closed gate gives as the detail of {@code chain_unreachable}. */
  @Test
  void chainThatIsNotReachedNamesTheCauseAndTheProxyButNotTheProvider() {
    try (JsonRpc rpc = chainAt("https://rpc.example.org/secret-key")) {
      assertThatThrownBy(() -> rpc.call(RpcCall.of("eth_chainId")))
          .isInstanceOf(ChainException.class)
          .hasMessage(
              "the chain (NODE_URL) can't be reached: the proxy "
                  + address()
                  + " does not let this node reach it (HTTP status 401): egress.allow of the enclave"
                  + " lacks its host");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"https://rpc.example.org", "http://rpc.example.org"})
  void providerThatTheProxyRefusesIsTriedOnce(String url) {
    assertThat(attemptsToRead(url)).isOne();
  }

  @Test
  void providerWithARejectedCertificateIsTriedOnce() {
    proxy.lead("other.example:443", server.url().getPort());

    assertThat(attemptsToRead("https://other.example")).isOne();
  }

  @Test
  void providerThatTheProxyCannotReachIsTriedAgain() {
    assertThat(attemptsToRead("https://rpc.example")).isGreaterThan(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"{\"error\":{}}", " [{\"error\":{}}]"})
  void providersOwnRefusalInJsonIsNotBlamedOnTheProxy(String body) {
    try (RawServer provider = answering(403, body);
        RpcHttp rpc = rpc(URI.create("http://rpc.example:8545"))) {
      proxy.lead("rpc.example:8545", provider.port());

      assertThatThrownBy(() -> rpc.post("[]")).isInstanceOf(RefusedException.class);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"http", "https"})
  void forbiddenHostIsReportedWithTheProxyAndTheRemedy(String scheme) {
    try (RawServer refusing = answering(403, "<html>Access denied</html>")) {
      String address = "127.0.0.1:" + refusing.port();

      assertUnreachable(
          ask(
              URI.create(scheme + "://node.example/status"),
              egress("HTTPS_PROXY", address, "http_proxy", address)),
          "the proxy " + address,
          "HTTP status 403",
          "add it to no_proxy");
    }
  }

  @ParameterizedTest
  @CsvSource({"403, true", "407, true", "408, false", "429, false", "500, false"})
  void refusalLastsUnlessTheProxyIsBusyOrFailing(int status, boolean lasts) {
    HttpProxy refusing = proxied().https().orElseThrow();

    assertThat(ProxyException.refused(refusing, status, "").isLasting()).isEqualTo(lasts);
  }

  @Test
  void providerOfAnUnknownAuthorityIsTriedOnce() {
    CertificateAuthority unknown = CertificateAuthority.create(directory.resolve("unknown.pem"));
    SSLContext tls = unknown.servingContext("rpc.example", Instant.now().plus(Duration.ofDays(1)));
    try (PeerServer provider = PeerServer.honest(SECRET, tls)) {
      proxy.lead("rpc.example:443", provider.url().getPort());

      assertThat(attemptsToRead("https://rpc.example")).isOne();
    }
  }

  private static RawServer answering(int status, String body) {
    return RawServer.answering(
        "HTTP/1.1 %s No\r\nconnection: close\r\ncontent-length: %s\r\n\r\n%s"
            .formatted(status, body.length(), body));
  }

  private int attemptsToRead(String url) {
    try (JsonRpc rpc = chainAt(url)) {
      RetryDeadline deadline = RetryDeadline.of(System::nanoTime, PLENTY);
      assertThatThrownBy(() -> new Provider(rpc).newest(Set.of(), deadline))
          .isInstanceOf(ChainException.class);
    }
    return proxy.asked().size();
  }

  private JsonRpc chainAt(String url) {
    KmsConfig.Chain chain = ChainSettings.at(URI.create(url)).with(PLENTY).build();
    return JsonRpc.toAll(
            chain,
            (to, timeout, most) -> rpc(to),
            TestParts.scheduler(threads),
            System::nanoTime,
            ChainListener.NONE)
        .get(0);
  }

  private RpcHttp rpc(URI url) {
    Outbound outbound = TestParts.outbound(proxied(), Optional.of(authority.file()));
    return new RpcHttp(outbound, url, connecting, 100_000);
  }

  private String address() {
    return "127.0.0.1:" + proxy.url().getPort();
  }

  private Egress proxied() {
    return egress("HTTPS_PROXY", address(), "http_proxy", proxy.url() + "/");
  }

  private static Egress egress(String... variables) {
    Map<String, String> environment = new HashMap<>();
    for (int i = 0; i < variables.length; i += 2) {
      environment.put(variables[i], variables[i + 1]);
    }
    return Egress.ofProgram(environment);
  }

  private CompletableFuture<PeerHttp.Answer> ask(URI url, Egress egress) {
    return ask(url, egress, new UrlPolicy(false, true));
  }

  private CompletableFuture<PeerHttp.Answer> ask(URI url, Egress egress, UrlPolicy policy) {
    ExecutorService lookupThreads = HostLookup.threads();
    Dns resolver =
        host -> {
          lookups.incrementAndGet();
          throw new UnknownHostException(host);
        };
    PeerHttp http =
        new PeerHttpClient(
            TestParts.outbound(egress, Optional.of(authority.file())),
            new KmsConfig.Peers(PLENTY, true, Optional.empty(), connecting, WHOLE),
            new HostLookup(policy, resolver, lookupThreads, PLENTY),
            lookupThreads,
            TestParts.scheduler(threads),
            8);
    return http.send(PeerHttp.Request.get(url), WHOLE, head -> 100_000)
        .whenComplete((answer, failure) -> http.close());
  }

  private static void assertUnreachable(CompletableFuture<?> answer, String... words) {
    assertThat(fails(Fault.UNREACHABLE, answer).getMessage()).contains(words);
  }
}
