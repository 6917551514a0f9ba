package io.novakms.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.novakms.model.Reason;
import io.novakms.node.Finding;
import io.novakms.testing.Browser;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.openqa.selenium.Keys;

/** The console in a real browser, on states that a test makes up. */
@Tag("ci")
class ConsolePageIT {
  private static final Duration SOON = Duration.ofSeconds(60);
  private static final Map<String, String> CALM = Map.of("prefers-reduced-motion", "reduce");

  private static final String ICON_IS_FETCHED =
      "return performance.getEntriesByType('resource')"
          + ".some(e => e.initiatorType === 'fetch' && e.name.endsWith('.svg'))";
  private static final String LOAD_ICON =
      "const image = new Image(); image.src = document.getElementById('icon').href;"
          + "return image.decode().then(() => true, () => false)";

  private static Browser browser;

  private ScriptedConsole console;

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

  @BeforeEach
  void serve() throws IOException {
    console = new ScriptedConsole();
    browser.resize(1280, 900);
    browser.prefer(CALM);
  }

  @AfterEach
  void stop() {
    browser.leave();
    console.close();
  }

  @Test
  void closedGateShowsItsReasonWhatItMeansAndWhatToDo() {
    close("awaiting_chain", "the transaction is sent");
    visit("Closed");

    assertThat(browser.text("#reason"))
        .contains("awaiting_chain")
        .contains("This node or another one has sent a hash, which isn't on the chain yet")
        .contains("Wait some blocks; if it stays, see whether the chain makes blocks")
        .contains("The transaction is sent");
    assertThat(browser.text("#steps li:nth-child(3)")).contains("awaiting_chain");
    assertThat(browser.text("#steps li:nth-child(4)")).contains("not reached");
    assertThat(browser.run("return document.title")).asString().startsWith("Closed");
    browser.screenshot("closed");
  }

  @Test
  void longCauseIsNotCutOff() {
    close("chain_unreachable", "a provider can't be reached; ".repeat(20) + "the end");
    visit("Closed");

    assertThat(browser.text(".gate") + browser.text("#steps")).doesNotContain("…");
  }

  @Test
  void everyReasonNamesOneCommand() {
    close("hash_refused", "no funds");
    visit("Closed");
    assertThat(browser.text("#reason"))
        .containsPattern("Command: nova-kms registry fund 0x\\w{40} ");

    close("disk_stalled", "a write hangs");
    visit("Closed");
    assertThat(browser.text("#reason")).contains("Then check: nova-kms cluster status --wait");
  }

  @Test
  void commandHasNoUrlThatAShellWouldInterpret() {
    console.host = "node$(reboot)";
    close("drained", "by an operator");
    visit("Closed");

    assertThat(browser.text("#reason-command")).startsWith("nova-kms node resume --node URL ");
  }

  @Test
  void openGateWhoseLeaseWasNotRenewedSaysSo() {
    console.reason = "chain_unreachable";
    console.detail = "no answer in 5 s";
    visit("Serving");

    assertThat(browser.text(".gate"))
        .contains("the latest tick did not renew it")
        .contains("check NODE_URL, and the proxy if there is one");
    browser.screenshot("doubt");
  }

  @Test
  void tableShowsWhenChangesWereLastPushedToEachPeer() {
    visit("Serving");

    assertThat(browser.text("#members")).containsPattern("in step\\s+last (just now|\\d+ s ago)");
  }

  @Test
  void masterSecretShowsItsGenerationAndWhatRemainsOfARotation() {
    console.rotation = "prepared";
    console.rewrite = "rewriting";

    visit("Serving");

    assertThat(browser.text("#secret-generation"))
        .isEqualTo("generation 1; rotation to 2 is prepared; rewriting the journal");
  }

  @Test
  void firstCardsShowRequestsBackupCertificateAndEther() {
    visit("Serving");

    assertThat(browser.text(".facts"))
        .containsSubsequence("18,204 requests", "0 failed, 7 refused in the last 5 min")
        .containsSubsequence("Last backup", "3 h ago", "61 days left", "0.04987 ETH", "Chain");
    assertThat(browser.count("[data-urgent], [data-less]")).isZero();
    assertThat(browser.text("#development")).isEmpty();
    browser.screenshot("open");
  }

  @Test
  void failuresAnExpiredCertificateAndADevelopmentNodeStandOut() {
    console.lastNodeIsUnreachable = true;
    console.certificateLeft = Duration.ofDays(-1);
    console.isDevelopment = true;
    console.ownFindings =
        List.of(
            new Finding(
                "certificate_expired",
                Finding.Severity.CRITICAL,
                "Expired.",
                "Apps fail.",
                "Renew it."));

    visit("Serving");

    assertThat(browser.text("[data-urgent] #requests-note")).startsWith("12 failed");
    assertThat(browser.text("[data-urgent] #certificate-value")).isEqualTo("Expired");
    assertThat(browser.text("#findings"))
        .containsSubsequence("Critical", "Expired.", "Apps fail.", "Renew it.", "Warning");
    assertThat(browser.text("#development")).startsWith("Development node.");
    assertThat(browser.faults()).isEmpty();
    browser.screenshot("urgent");
  }

  @ParameterizedTest
  @CsvSource({"1280, 720", "360, 740"})
  void failedMemberIsOnTheFirstScreenUntilItIsBack(int width, int height) {
    browser.resize(width, height);
    console.lastNodeIsUnreachable = true;

    visit("Serving");

    assertThat(browser.text("#attention"))
        .containsSubsequence(
            "localhost:20002 can't be reached", "One more failure stops writes", "Start the node");
    Object bottom =
        browser.run("return document.getElementById('attention').getBoundingClientRect().bottom");
    assertThat(((Number) bottom).intValue()).isLessThan(height);
    browser.screenshot("attention-" + width);

    console.lastNodeIsUnreachable = false;
    await().atMost(SOON).until(() -> browser.text("#attention").isEmpty());
  }

  @Test
  void phoneShowsTheStepsOfSeveralFindingsOnRequest() {
    browser.resize(320, 640);
    console.lastNodeIsUnreachable = true;
    console.ownFindings = List.of(Finding.warning("own", "Wrong.", "Apps fail.", "Repair it."));
    visit("Serving");
    assertThat(browser.text("#findings")).contains("Wrong.").doesNotContain("Repair it.");

    browser.run("document.getElementById('unfold').focus()");
    browser.press(Keys.ENTER);

    assertThat(browser.text("#findings")).contains("Repair it.", "Start the node");
  }

  @Test
  void whatAnEnclaveHidesIsNotShownAsZeroOrNone() {
    console.showsTraffic = false;

    visit("Serving");

    assertThat(browser.text("#requests-value")).isEqualTo("Not shown");
    assertThat(browser.text("#backup-value")).isEqualTo("Not shown");
  }

  @Test
  void changesOfAppSecretsAreCounted() {
    visit("Serving");

    assertThat(browser.text("#about")).contains("3 set, 1 deleted");
  }

  @Test
  void whatWasSignedIsCountedByKind() {
    visit("Serving");

    assertThat(browser.text("#about"))
        .contains("1,204 messages, 2 transactions, 1 piece of typed data since the start");
  }

  @Test
  void onlyChangesOfTheVerdictAreSpoken() {
    visit("Serving");
    assertThat(spoken())
        .isEqualTo(
            "Serving. Keys work. Reads work. Writes work. Conditional writes work. Payments work. Locks work.");
    browser.run(
        "window.changes = [];new MutationObserver(all => window.changes.push(...all.map(m =>"
            + " m.target.textContent))).observe(document.getElementById('spoken'),  {childList:"
            + " true, characterData: true, subtree: true});");
    awaitUpdates(3);
    assertThat(browser.run("return window.changes.length")).isEqualTo(0L);

    close("drained", "by an operator");
    await().atMost(SOON).until(() -> spoken().startsWith("Closed. Keys fail."));
    console.open = true;
    console.reason = null;
    await().atMost(SOON).until(() -> spoken().startsWith("Serving."));
  }

  @Test
  void stripHasAMarkOfItsOwnForEachBadEndAndMovesWithEachTick() {
    visit("Serving");
    assertThat(browser.count("#strip .slot")).isEqualTo(60);
    assertThat(marks("hung")).isEqualTo(1);
    assertThat(marks("failed")).isEqualTo(1);
    assertThat(marks("stopped")).isEqualTo(6);
    assertThat(browser.text("#strip-line")).startsWith("52 of the last 60 ticks complete.");
    assertThat(browser.text("#strip-cause")).contains("Tick 99", "awaiting_chain: what was seen");
    String newest = newestTick();

    console.tick = 101;

    await().atMost(SOON).until(() -> !newestTick().equals(newest));
    assertThat(newestTick()).startsWith("Tick 101:");
  }

  @Test
  void nothingMovesWhileItUpdates() {
    visit("Serving");
    awaitUpdates(1);
    browser.run(
        "window.shift = 0;new PerformanceObserver(list => list.getEntries().forEach(e =>"
            + " window.shift += e.value)).observe({type: 'layout-shift'});");
    for (int i = 0; i < 4; i++) {
      console.tick += 7;
      awaitUpdates(1);
    }
    assertThat(((Number) browser.run("return window.shift")).doubleValue()).isLessThan(0.001);
  }

  @Test
  void memberThatCantBeReachedIsShownSoInTableAndPictureAndWords() {
    visit("Serving");
    assertThat(browser.text("#picture-line")).isEqualTo("All 3 nodes see each other.");
    assertThat(browser.count("#edges .both")).isEqualTo(3);

    console.lastNodeIsUnreachable = true;

    await().atMost(SOON).until(() -> browser.text("#members").contains("Unreachable"));
    assertThat(browser.text("#members tr:nth-child(3)")).contains("no answer in time", "17");
    assertThat(browser.count("#nodes [data-state=unreachable]")).isEqualTo(1);
    assertThat(browser.count("#edges .both")).isEqualTo(1);
    assertThat(browser.text("#picture-list"))
        .contains("No node sees localhost:20002.", "which nodes localhost:20002 can see");
    assertThat(browser.text("#cluster-open")).isEqualTo("2 open, 1 not known");
    assertThat(browser.text("[aria-labelledby=replication-title]"))
        .contains("3 waiting", "12 refused: too few nodes", "4 undecided")
        .contains("1 caught up, 1 not known", "this node waits for localhost:20002")
        .contains("2 nodes behind", "28 records repaired here");
    assertThat(browser.text("#about"))
        .contains("5 conflicts, 2 undecided; claims for 1 key", "not protected: localhost:20002");
    browser.screenshot("unreachable");
  }

  @Test
  void nodeThatStopsAnsweringIsSaidToAndIsAskedLessOften() {
    visit("Serving");

    console.status = 503;

    await().atMost(SOON).until(() -> browser.text("#gate-word").equals("No answer"));
    assertThat(browser.text(".gate")).contains("Last seen at", ": Serving.", "HTTP status 503");
    assertThat(browser.text("#fresh")).startsWith("Last answer");
    assertThat(spoken()).isEqualTo("This node does not answer.");
    browser.screenshot("no-answer");
    assertThat(browser.faults()).isEmpty();
    int before = console.asked();
    await().during(Duration.ofSeconds(4)).atMost(SOON).until(() -> console.asked() - before <= 3);

    // First: the page may ask by itself at any moment, and then takes the button away.
    browser.run("document.getElementById('retry').focus()");
    console.status = 200;
    browser.press(Keys.ENTER);
    await().atMost(SOON).until(() -> browser.text("#gate-word").equals("Serving"));
    assertThat(browser.run("return document.activeElement.id")).isEqualTo("main");
  }

  @Test
  void hiddenTabShowsThatItsNodeHasDied() {
    visit("Serving");
    hide(true);
    await().atMost(SOON).until(() -> browser.run(ICON_IS_FETCHED).equals(true));

    console.close();

    await().atMost(SOON).until(() -> title().startsWith("No answer"));
    assertThat(browser.run("return document.body.dataset.service")).isEqualTo("unknown");
    assertThat(browser.run(LOAD_ICON)).as("the icon needs no node").isEqualTo(true);
  }

  @Test
  void hiddenPageAsksRarelyAndAsksAtOnceWhenItIsSeenAgain() {
    visit("Serving");
    hide(true);
    int before = console.asked();
    await().during(Duration.ofSeconds(4)).atMost(SOON).until(() -> console.asked() - before <= 1);

    int hidden = console.asked();
    assertThat(requestsWhileShown()).isEqualTo(1L);
    await().atMost(SOON).until(() -> console.asked() > hidden);
  }

  @Test
  void frozenTabGivesNoVerdictUntilItHasAskedAgain() {
    visit("Serving");

    Object frozen =
        browser.run("document.dispatchEvent(new Event('freeze')); return document.title");

    assertThat(frozen).asString().startsWith("Paused");
    await().atMost(SOON).until(() -> title().startsWith("Serving"));
  }

  @Test
  void pauseStopsUpdatesUntilItIsPressedAgain() {
    visit("Serving");
    browser.run("document.getElementById('pause').focus()");
    browser.press(Keys.SPACE);
    assertThat(browser.text("#fresh")).startsWith("Paused");
    assertThat(List.of(browser.text("#gate-word"), title()))
        .allMatch(one -> one.startsWith("Paused"));
    assertThat(browser.run("return document.getElementById('icon').href"))
        .asString()
        .doesNotContain("open");
    int before = console.asked();
    await().during(Duration.ofSeconds(3)).atMost(SOON).until(() -> console.asked() - before <= 1);

    browser.press(Keys.SPACE);
    await().atMost(SOON).until(() -> title().startsWith("Serving"));
  }

  @Test
  void textFromOutsideStaysText() {
    console.host = "evil.example/" + ScriptedConsole.HOSTILE + "#";
    close("<b>bold</b>", ScriptedConsole.HOSTILE + "x".repeat(2000));
    visit("Refusing");

    assertThat(browser.text("#causes")).startsWith(ScriptedConsole.HOSTILE).hasSize(1600);
    assertThat(browser.text("#findings")).contains(ScriptedConsole.HOSTILE);
    assertThat(browser.count("#main img, #main b, #main script")).isZero();
    assertThat(browser.run("return document.title")).asString().doesNotStartWith("hacked");
    browser.assertQuiet(console.page());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 8, 50})
  void pictureAndTableHoldAClusterOfAnySize(int nodes) {
    console.nodes = nodes;
    visit("Serving");
    browser.screenshot("nodes-" + nodes);

    assertThat(browser.count("#nodes .node")).isEqualTo(nodes);
    assertThat(browser.count("#members tr")).isEqualTo(nodes);
    assertThat(outsideThePicture()).isEmpty();
    assertThat(browser.faults()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"light, 1280", "dark, 768", "light, 320"})
  void isAccessibleInBothPalettesAndEveryLayout(String palette, int width) {
    assertAccessible(palette, width);
  }

  @Tag("long")
  @ParameterizedTest
  @CsvSource({"dark, 1280", "light, 768", "light, 360", "dark, 360"})
  void isAccessibleInTheOtherCombinations(String palette, int width) {
    assertAccessible(palette, width);
  }

  private void assertAccessible(String palette, int width) {
    browser.prefer(Map.of("prefers-color-scheme", palette, "prefers-reduced-motion", "reduce"));
    browser.resize(width, 800);
    console.nodes = 4;
    console.lastNodeIsUnreachable = true;
    close("secret_unavailable", "0x0000000000000000000000000000000000001001: no answer in time");
    visit("Closed");
    browser.screenshot(palette + "-" + width);

    assertThat(browser.faults()).isEmpty();
    assertThat(browser.run("return document.documentElement.scrollWidth"))
        .as("no scrolling sideways")
        .isEqualTo((long) width);
  }

  @Test
  void keyboardReachesEverythingInReadingOrderAndShowsWhere() {
    visit("Serving");
    List<String> order = browser.tabOrder();

    assertThat(order)
        .containsExactly(
            "Skip to the node’s state|true",
            "Pause|true",
            "localhost:20001|true",
            "localhost:20002|true",
            "/status|true",
            "/nodes|true",
            "/health|true");
  }

  @Test
  void faultWouldBeFound() {
    visit("Serving");
    browser.run("document.documentElement.removeAttribute('lang')");

    assertThat(browser.faults()).singleElement().asString().startsWith("html-has-lang");
  }

  @Test
  void firstTabSkipsToTheState() {
    visit("Serving");
    browser.press(Keys.TAB);
    browser.press(Keys.ENTER);

    assertThat(browser.run("return document.activeElement.id")).isEqualTo("main");
  }

  @Test
  void landmarksAndHeadingsAreInOrder() {
    visit("Serving");

    assertThat(
            browser.run(
                "return [...document.querySelectorAll('h1,h2,h3')]"
                    + ".filter(h => h.checkVisibility()).map(h => h.tagName).join(' ')"))
        .isEqualTo("H1 H2 H2 H3 H3 H2 H2 H2 H2");
    assertThat(browser.count("header, main, footer")).isEqualTo(3);
    assertThat(browser.count("table caption, table[aria-labelledby]")).isEqualTo(1);
    assertThat(browser.count("svg[role=img]:not([aria-labelledby])")).isZero();
  }

  @Test
  void onlyOrdinaryStepsBeforeTheFirstOpeningAreShownAsWaiting() {
    console.firstReasons = Stream.of(Reason.values()).map(Reason::code).toList();
    console.tick = 60;
    long ordinary = Stream.of(Reason.values()).filter(Reason::isStartStep).count();

    visit("Serving");

    assertThat(marks("waiting")).isEqualTo(ordinary);
    assertThat(browser.text("#strip-line")).contains(ordinary + " waited while the node started");
  }

  private void visit(String gate) {
    browser.open(console.page());
    await().atMost(SOON).until(() -> browser.text("#gate-word").equals(gate));
  }

  private void close(String reason, String detail) {
    console.reason = reason;
    console.detail = detail;
    console.open = false;
  }

  private void awaitUpdates(int count) {
    int target = console.asked() + count;
    // One more is on its way when the one before it is shown for sure.
    await().atMost(SOON).until(() -> console.asked() > target);
  }

  private static String title() {
    return browser.driver().getTitle();
  }

  private static String spoken() {
    return (String) browser.run("return document.getElementById('spoken').textContent");
  }

  private static int marks(String outcome) {
    return browser.count("#strip .slot[data-outcome=" + outcome + "]");
  }

  private static String newestTick() {
    return (String)
        browser.run("return document.querySelector('#strip .slot:last-child title').textContent");
  }

  private static void hide(boolean hidden) {
    browser.run(hiding(hidden));
  }

  private static String hiding(boolean hidden) {
    return "Object.defineProperty(document, 'hidden', {configurable: true, get: () => arguments_0});"
            .replace("arguments_0", Boolean.toString(hidden))
        + "document.dispatchEvent(new Event('visibilitychange'));";
  }

  /** How many requests the page makes before it has heard to its end that it is seen again. */
  private static Object requestsWhileShown() {
    return browser.run(
        "const real = window.fetch; let requests = 0;"
            + "window.fetch = (...all) => { requests += 1; return real(...all); };"
            + hiding(false)
            + "window.fetch = real; return requests;");
  }

  private static List<?> outsideThePicture() {
    return (List<?>)
        browser.run(
            "const p = document.getElementById('picture').getBoundingClientRect();"
                + "return [...document.querySelectorAll('#nodes text, #nodes circle')]"
                + ".map(e => [e, e.getBoundingClientRect()])"
                + ".filter(([, r]) => r.left < p.left || r.right > p.right"
                + "  || r.top < p.top || r.bottom > p.bottom)"
                + ".map(([e]) => e.textContent || e.className.baseVal);");
  }
}
