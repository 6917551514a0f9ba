package io.novakms.simulation;

import static io.novakms.simulation.SimulatedSettings.NO_JOURNAL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.novakms.http.console.ConsoleResource;
import io.novakms.node.CertificateStatus;
import io.novakms.testing.Browser;
import io.novakms.testing.ConsoleServer;
import io.novakms.testing.TestCustodians;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.Rectangle;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/**
 * The page of a simulated node in a real browser of a phone's size. Each verdict is also compared
 * with what an app then gets.
 */
@Tag("ci")
class VerdictPageIT {
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final int PHONE_WIDTH = 390;
  private static final int PHONE_HEIGHT = 844;
  private static final int SMALL_WIDTH = 320;
  private static final int SMALL_HEIGHT = 640;

  /** Returns the words that span two lines, apart from hashes and wallets. */
  private static final String BROKEN_WORDS =
      """
      const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
      const broken = [];
      while (texts.nextNode()) {
        for (const word of texts.currentNode.data.matchAll(/\\b\\w{2,30}\\b/g)) {
          const range = new Range();
          range.setStart(texts.currentNode, word.index);
          range.setEnd(texts.currentNode, word.index + word[0].length);
          if (range.getClientRects().length > 1) broken.push(word[0]);
        }
      }
      return broken;
      """;

  private static Browser browser;

  private volatile JsonNode state;
  @AutoClose private final ConsoleServer server = new ConsoleServer(() -> state, () -> 200);
  @AutoClose private ChangingCluster cluster;
  private Machine node;
  private Machine second;
  private Machine third;

  /** A verdict, with its colour and the tab's icon. */
  private enum Shown {
    SERVING("Serving", "full", "open"),
    AT_RISK("Serving", "limited", "limited"),
    LIMITED("Limited", "limited", "limited"),
    NO_WRITES("No writes", "limited", "limited"),
    NO_READS("No reads", "limited", "limited"),
    KEYS_ONLY("Keys only", "limited", "limited"),
    REFUSING("Refusing", "none", "closed"),
    CLOSED("Closed", "none", "closed");

    private final String headline;
    private final String service;
    private final String icon;

    Shown(String headline, String service, String icon) {
      this.headline = headline;
      this.service = service;
      this.icon = icon;
    }
  }

  @BeforeAll
  static void startBrowser() {
    browser = Browser.start();
  }

  @AfterAll
  static void stopBrowser() {
    if (browser != null) {
      browser.close();
    }
  }

  @Test
  void healthyClusterHasItsMembersOnTheFirstScreen() {
    start(Map.of());

    expect(node, Shown.SERVING, "healthy");

    assertThat(browser.text("#attention")).isEmpty();
    assertThat(topOf("#members tr:nth-child(2)")).isLessThan(PHONE_HEIGHT);
  }

  @Test
  void oneMemberDownAndAnothersDiskFullStopWritesUntilItHasRoom() {
    start(Map.of());
    cluster.pass(MINUTE);
    third.disk().copiesOnWrite();
    third.disk().setFull(true);
    DataCalls.ok(cluster.put(node, "late", "a", false));
    cluster.pass(Duration.ofSeconds(1));
    second.kill();
    cluster.pass(MINUTE);

    expect(node, Shown.NO_WRITES, "full-and-down");
    DataCalls.ok(cluster.get(node, "late", false));

    assertThat(browser.text("#causes")).startsWith("Only 1 of 3 members can store a write");
    assertThat(browser.text("#attention"))
        .contains("Critical", "Writes fail, because", third.url() + " can't write to its disk")
        .doesNotContain(third.url() + " can't be reached");
    assertThat(browser.text("#members [data-state=limited]:not(:first-child)"))
        .contains("No writes", "The journal can't be written");
    assertThat(browser.faults()).isEmpty();

    cluster.pass(MINUTE.multipliedBy(6));
    third.disk().setFull(false);
    cluster.pass(MINUTE);
    expect(node, Shown.SERVING, "room-again");
  }

  @Test
  void pageWarnsOfReadsThatNeedTheVoteOfAMemberWhoseJournalHasFailed() {
    startEmpty(Map.of());
    third.disk().copiesOnWrite();
    third.disk().setFull(true);
    DataCalls.ok(cluster.put(node, "late", "a", false));
    cluster.pass(Duration.ofSeconds(1));
    second.kill();
    cluster.pass(MINUTE);

    show(node, Shown.NO_WRITES, "failed-and-down");

    assertThat(browser.text("#caution")).startsWith("Reads of recently changed keys may fail");
    assertThat(cluster.get(node, "late", false).status()).isEqualTo(503);
  }

  @Test
  void memberWhoseDiskHangsIsNotCalledUnreachable() {
    start(Map.of());
    third.delays().hang(".*");
    write(node, false);
    cluster.pass(MINUTE);

    expect(node, Shown.SERVING, "member-hangs");

    assertThat(browser.text("#attention"))
        .contains("can't write to its disk", "One more failure stops writes.")
        .doesNotContain("can't be reached");
    expect(third, Shown.NO_WRITES, "disk-hangs");
    assertThat(browser.text("#causes")).startsWith("The disk does not respond");
  }

  @Test
  void memberThatHasReturnedIsShownSoWithoutAnotherWrite() {
    start(Map.of());
    third.kill();
    write(node, false);
    cluster.pass(MINUTE);
    third.start();
    cluster.pass(MINUTE.multipliedBy(2));

    expect(node, Shown.SERVING, "returned");

    assertThat(browser.text("#members")).doesNotContainIgnoringCase("unreachable", "Pushes fail");
    assertThat(browser.text("#attention")).isEmpty();
  }

  @Test
  void withoutAMajorityOnlyTheRunbookSpeaksOfRemovingMembers() {
    start(Map.of());
    second.kill();
    third.kill();
    cluster.pass(MINUTE);

    expect(node, Shown.KEYS_ONLY, "no-majority");

    assertThat(browser.text(".gate") + browser.text("#attention"))
        .contains("Most nodes are lost")
        .doesNotContainIgnoringCase("remove");
  }

  @Test
  void restartedMemberThatCannotCatchUpStopsOnlyReads() {
    start(NO_JOURNAL);
    third.kill();
    second.kill();
    second.start();
    cluster.pass(MINUTE.multipliedBy(2));

    expect(node, Shown.NO_READS, "not-caught-up");
  }

  @Test
  void nodeThatReadsItsOwnCopyNeedsNoMajority() {
    start(Map.of("KMS_WRITE_CONCERN", "local"));
    second.kill();
    third.kill();
    cluster.pass(MINUTE);

    expect(node, Shown.LIMITED, "local");
  }

  @Test
  void membersThatAreDeclaredLostAreNotAwaitedForReads() {
    start(Map.of());
    second.kill();
    third.kill();
    cluster.pass(MINUTE);
    new Remedies(cluster).lost(node, second.wallet() + "," + third.wallet());

    expect(node, Shown.NO_WRITES, "declared-lost");
  }

  @Test
  void closedMembersCountInNoMajorityEvenBeforeAWriteFails() {
    start(Map.of());
    silenceChain(List.of(second, third));

    expect(node, Shown.KEYS_ONLY, "others-closed");
  }

  @Test
  void requiredAuditLogThatFailsRefusesEverything() {
    start(Map.of("KMS_AUDIT_REQUIRED", "true"));
    node.auditLog().fail();

    expect(node, Shown.REFUSING, "audit");

    assertThat(browser.text("#causes")).isEqualTo("The audit log can't be written.");
  }

  @Test
  void optionalAuditLogThatFailsRefusesNothing() {
    start(Map.of());
    node.auditLog().fail();

    expect(node, Shown.SERVING, "optional-audit");
  }

  /** The simulation has no TLS, so an app's requests would still succeed. */
  @Test
  void expiredCertificateRefusesEverything() {
    start(Map.of());
    expireCertificate(node);

    show(node, Shown.REFUSING, "certificate");

    assertThat(browser.text("#causes")).startsWith("The TLS certificate expired at");
  }

  @Test
  void membersWithExpiredCertificatesNeedAttentionBeforeTheirConnectionsEnd() {
    start(Map.of());
    expireCertificate(second);
    expireCertificate(third);
    cluster.pass(MINUTE);

    expect(node, Shown.AT_RISK, "others-expired");

    assertThat(browser.text("#caution")).contains("loses its majority");
    assertThat(browser.text("#attention"))
        .contains("Critical", third.url() + " refuses apps (certificate_expired)");
  }

  @Test
  void fullStoreStopsLargeWritesAtEveryMember() {
    start(
        Map.of(
            "KMS_MAX_STORE_BYTES", "200000",
            "MAX_APP_STORAGE_BYTES", "200000",
            "MAX_KV_VALUE_SIZE_BYTES", "10000"));
    for (int i = 0; i < 50 && write(node, false); i++) {
      cluster.pass(Duration.ofSeconds(1));
    }
    cluster.pass(MINUTE);

    show(second, Shown.LIMITED, "store");

    assertThat(spoken()).contains("Large writes fail. Large conditional writes fail.");
    assertThat(write(second, false)).isFalse();
    DataCalls.ok(cluster.put(second, "kept", "b", false));
    assertThat(browser.text("#causes")).startsWith("The store is full");
    assertThat(browser.count("#members [data-state=limited]")).isEqualTo(3);
  }

  @Test
  void outageOfTheChainForbidsRestartsWhetherOrNotTheNodeIsDrained() {
    start(Map.of("KMS_CHAIN_GRACE_SECONDS", "3600"));
    silenceChain(cluster.machines());
    expect(node, Shown.NO_WRITES, "grace");
    assertThat(spoken()).contains("Reads of absent keys fail.");
    assertThat(browser.text(".gate")).contains("Do not restart nodes", "Grace period: 5");

    new Remedies(cluster).drain(node);

    expect(node, Shown.CLOSED, "drained-in-grace");
    assertThat(browser.text(".gate")).contains("Do not restart nodes", "Grace period: 5");
    assertThat(spoken()).contains("Do not restart nodes");
    assertThat(browser.text("#attention"))
        .contains("Restart no node until the chain can be read.")
        .doesNotContain("no other node", "still store writes");
    assertThat(browser.text("#reason"))
        .containsSubsequence(
            "Restore the providers",
            "Once the chain can be read: nova-kms node resume --node " + node.url());
  }

  @Test
  void unregisteredNodeIsNoMemberAndNamesTheCommandThatRegistersIt() {
    start(Map.of());
    cluster.remove(third);
    cluster.pass(MINUTE);

    expect(third, Shown.CLOSED, "unregistered");

    assertThat(browser.text("#cluster-line")).startsWith("2 members, without this node");
    assertThat(browser.text("#members tr")).contains("not a member");
    assertThat(browser.text("#reason-command")).startsWith("nova-kms registry register --node ");
  }

  @Test
  void nodeThatHasAskedNoMemberSaysNothingAboutThem() {
    start(Map.of());
    cluster.remove(third);
    third.kill();
    third.start();
    cluster.pass(MINUTE);

    expect(third, Shown.CLOSED, "never-asked");

    assertThat(browser.text("#picture-words")).doesNotContain("No node sees", "does not see");
    assertThat(browser.text("#members")).doesNotContain("0 of");
    assertThat(browser.text("#caught-up")).isEqualTo("Not known");
    assertThat(browser.text("#copies")).isEqualTo("Not compared");
  }

  private static void expireCertificate(Machine at) {
    Optional<Instant> expiry = Optional.of(at.clock().instant().minus(MINUTE));
    Optional<String> problem = Optional.of("certificate_expired");
    at.node()
        .observer()
        .setCertificates(new CertificateStatus(expiry, expiry, problem, false, false));
  }

  private void start(Map<String, String> more) {
    startEmpty(more);
    cluster.machines().forEach(one -> DataCalls.ok(cluster.put(one, "kept", "a", false)));
    cluster.pass(MINUTE);
  }

  private void startEmpty(Map<String, String> more) {
    Map<String, String> settings = new HashMap<>(new TestCustodians(3).asSettings());
    settings.put("KMS_DATA_DIR", "/data");
    settings.putAll(more);
    cluster = new ChangingCluster(7, 3, settings);
    node = cluster.machines().get(0);
    second = cluster.machines().get(1);
    third = cluster.machines().get(2);
  }

  private void silenceChain(List<Machine> machines) {
    long end = cluster.nodes().now() + Duration.ofDays(1).toNanos();
    for (Machine machine : machines) {
      cluster.nodes().provider(cluster.machines().indexOf(machine) + 1).silence(end);
    }
    cluster.pass(MINUTE.multipliedBy(2));
  }

  private boolean write(Machine at, boolean ifAbsent) {
    return cluster.put(at, "key-" + cluster.nodes().now(), "x".repeat(8_000), ifAbsent).isOk();
  }

  /** Checks the page, and then that an app gets what the page has said. */
  private void expect(Machine at, Shown shown, String picture) {
    show(at, shown, picture);
    AppClient app = cluster.app();
    AppClient.Reply key =
        cluster
            .nodes()
            .within(
                app.process(),
                () ->
                    app.call(
                        at,
                        "POST",
                        "/kms/derive",
                        JsonNodeFactory.instance.objectNode().put("path", "a")));
    String outcomes =
        String.join(
            " ",
            outcome("Keys", key.status() == 200),
            reads(at),
            outcome("Writes", write(at, false)),
            outcome("Conditional writes", write(at, true)));
    assertThat(spoken()).startsWith(shown.headline + ". " + outcomes);
    assertThat(browser.text("#outcomes").replaceAll("\\s", ""))
        .startsWith(outcomes.replaceAll("[. ]", ""))
        .contains("Payments", "Locks");
  }

  private void show(Machine at, Shown shown, String picture) {
    state = at.node().bean(ConsoleResource.class).stateOf(true);
    assertThat(cluster.status(at).at("/node/verdict")).isEqualTo(state.get("verdict"));
    browser.resize(PHONE_WIDTH, PHONE_HEIGHT);
    browser.open(server.page());
    await().atMost(MINUTE).until(() -> !spoken().isEmpty());
    browser.screenshot("verdict-" + picture, new Rectangle(0, 0, PHONE_HEIGHT, PHONE_WIDTH));

    assertThat(browser.text("#gate-word")).isEqualTo(shown.headline);
    assertThat(browser.driver().getTitle()).startsWith(shown.headline + " · ");
    assertThat(browser.text("#members td.apps")).startsWith(shown.headline);
    assertThat(browser.run("return document.body.dataset.service")).isEqualTo(shown.service);
    assertThat(browser.count("#icon[href='icon-" + shown.icon + ".svg']")).isOne();
    assertThat(browser.run("return document.documentElement.scrollWidth"))
        .isEqualTo((long) PHONE_WIDTH);
    browser.assertQuiet(server.page());

    browser.resize(SMALL_WIDTH, SMALL_HEIGHT);
    assertThat(topOf("#members")).as("the members' place").isLessThan(2 * SMALL_HEIGHT);
    assertThat((List<?>) browser.run(BROKEN_WORDS)).as("broken words").isEmpty();
    browser.resize(PHONE_WIDTH, PHONE_HEIGHT);
    browser.run("document.getElementById('unfold').click()");
  }

  private String reads(Machine at) {
    boolean findsValue = cluster.get(at, "kept", false).status() == 200;
    boolean findsAbsence = cluster.get(at, "absent", false).status() == 404;
    return findsValue == findsAbsence ? outcome("Reads", findsValue) : "Reads of absent keys fail.";
  }

  private static String outcome(String kind, boolean works) {
    return kind + (works ? " work." : " fail.");
  }

  private static String spoken() {
    return (String) browser.run("return document.getElementById('spoken').textContent");
  }

  private static int topOf(String css) {
    String script = "return document.querySelector(arguments[0]).getBoundingClientRect().top";
    return ((Number) browser.run(script, css)).intValue();
  }
}
