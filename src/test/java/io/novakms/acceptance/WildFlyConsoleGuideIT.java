package io.novakms.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.openqa.selenium.Rectangle;

/** {@code docs/guide/wildfly-console.md}. */
class WildFlyConsoleGuideIT extends AdminConsoleGuide {
  private static final int WIDTH = 1280;
  private static final String DIALOG = "//div[@id='hal-modal' or @id='hal-wizard']";
  private static final String DEPLOYMENT = "//li[@id='dply-nova-kmswar']";
  private static final String SERVER = "//*[@id='standalone-server-column']//li[@data-breadcrumb]";

  /** Longer than the 51 s without a tick after which this node's liveness check would fail. */
  private static final Duration SUSPENSION = Duration.ofSeconds(60);

  private WildFly server;

  @Override
  ServerUnderTest install(ServerPlan plan) {
    Map<String, String> environment = new HashMap<>(plan.settings());
    environment.put(PASSWORD_SETTING, PASSWORD);
    server =
        new WildFly(
            new ServerPlan(plan.javaHome(), plan.directory(), plan.war(), plan.tls(), environment));
    return server;
  }

  @Override
  void signIn() {
    server.boot();
    browser.resize(WIDTH, 1000);
    browser.open(server.management().resolve("management"));
    browser.open(URI.create("http://127.0.0.1:" + server.management().getPort() + "/console/"));
  }

  @Override
  void setProperties(Map<String, String> properties) {
    open("configuration", "//li[@id='system-properties']", "//li[@id='system-properties']/a");
    user.see("//table[@id='system-property-table']//td");
    properties.forEach(
        (name, value) -> {
          if (user.finds(cell(name))) {
            edit(name);
            user.type("//input[@id='system-property-form-value-editing']", value);
            user.click("//button[.='Save']");
          } else {
            user.click("//button[.='Add']");
            user.type("//input[@id='system-property-add-name-editing']", name);
            user.type("//input[@id='system-property-add-value-editing']", value);
            user.click(DIALOG + "//button[.='Add']");
          }
          user.see(cell(name) + "/following-sibling::td[.='" + value + "']");
          dismissMessages();
        });
  }

  @Override
  void setPassword() {
    // The guide keeps it out of the console: install() has put it into the server's environment.
  }

  @Override
  void deploy(Path war) {
    open("deployments", "//button[@id='deployment-add-actions']", "//*[@id='deployment-upload']");
    user.choose(war);
    user.click(DIALOG + "//button[.='Next']");
    user.click(DIALOG + "//button[.='Finish']");
    user.see(DIALOG + "//*[contains(text(), 'Deployment successful')]");
    user.click(DIALOG + "//button[.='Close']");
  }

  @Override
  String gateCheck() {
    String health = "//li[@id='microprofile-health-smallrye']";
    open("runtime", SERVER, health, health + "/a");
    user.type("//input[@type='search']", "gate");
    select("gate");
    return browser.text("tr.selected") + browser.text("#microprofile-health-form");
  }

  @Override
  void replace(Path war) {
    act("deployments", DEPLOYMENT, "Replace");
    user.choose(war);
    user.click(DIALOG + "//button[.='Replace']");
    user.see("//*[contains(@class, 'toast')][contains(., 'replaced')]");
  }

  @Override
  void setEnabled(boolean isEnabled) {
    act("deployments", DEPLOYMENT, isEnabled ? "Enable" : "Disable");
    user.see("//a[contains(@class, 'alert-link')][.='" + (isEnabled ? "Disable" : "Enable") + "']");
  }

  @Override
  void ownSteps() {
    act("runtime", SERVER, "Suspend");
    user.click(DIALOG + "//button[.='Yes']");
    soon(() -> assertThat(statusOf("/status")).isEqualTo(503));

    await()
        .during(SUSPENSION)
        .atMost(SingleNode.SOON)
        .pollInterval(Duration.ofSeconds(1))
        .until(() -> node.health("live") == 200 && node.health("ready") == 503);

    act("runtime", SERVER, "Resume");
    node.awaitServing();
  }

  @Override
  void screenshot(String step) {
    Map<String, Integer> heights = Map.of("settings", 480, "health", 600, "deployment", 380);
    if (heights.containsKey(step)) {
      dismissMessages();
      browser.screenshot("wildfly-" + step, new Rectangle(0, 0, heights.get(step), WIDTH));
    }
  }

  @Override
  Path configurationFile() {
    return server.home().resolve("standalone/configuration/standalone.xml");
  }

  /** Goes to the home page, opens a tab of its top bar, and clicks the elements in order. */
  private void open(String tab, String... path) {
    user.click("//a[contains(@class, 'logo')]");
    user.click("//a[@id='tlc-" + tab + "']");
    for (String element : path) {
      user.click(element);
    }
  }

  /** They cover the buttons for several seconds. */
  private void dismissMessages() {
    browser.run("document.querySelectorAll('.toast-pf .close').forEach(close => close.click())");
  }

  private void act(String tab, String item, String action) {
    open(tab, item, item + "//button", item + "//a[.='" + action + "']");
  }

  private void edit(String row) {
    select(row);
    user.click("//a[@data-operation='edit']");
  }

  /** A click on a selected row would deselect it. */
  private void select(String row) {
    String selected = "//tr[contains(@class, 'selected')]" + cell(row);
    soon(
        () -> {
          if (!user.finds(selected)) {
            user.click(cell(row));
          }
          assertThat(user.finds(selected)).as(selected).isTrue();
        });
  }

  private static String cell(String text) {
    return "//td[.='" + text + "']";
  }
}
