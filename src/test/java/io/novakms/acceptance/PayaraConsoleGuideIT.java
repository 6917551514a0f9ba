package io.novakms.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.StrictJson;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.openqa.selenium.By;
import org.openqa.selenium.Rectangle;
import tools.jackson.databind.JsonNode;

/** Performs the steps of {@code docs/guide/payara-console.md}. */
class PayaraConsoleGuideIT extends AdminConsoleGuide {
  private static final int WIDTH = 1560;
  private static final int TOP = 180;
  private static final String SAVED = "//*[contains(text(), 'successfully saved')]";
  private static final String APPLICATION = "//div[@id='content']//a[.='nova-kms']";

  private PayaraServer server;

  @Override
  ServerUnderTest install(ServerPlan plan) {
    server = new PayaraServer(plan);
    return server;
  }

  @Override
  void signIn() {
    server.boot();
    browser.resize(WIDTH, 1100);
    browser.open(console());
    user.type("//input[@name='j_username']", "admin");
    user.type("//input[@name='j_password']", PayaraServer.ADMIN_PASSWORD);
    press("Login");
    user.see(tree("applications"));
  }

  @Override
  void setProperties(Map<String, String> properties) {
    open(tree("applicationServer"), tab("Properties"));
    user.see(button("Add Property"));
    properties.forEach(
        (name, value) -> {
          String field = "//input[contains(@id, 'overrideVal')]";
          if (user.finds(row(name))) {
            user.type(row(name) + field, value);
          } else {
            user.type(addRow(name) + field, value);
          }
        });
    save();
  }

  @Override
  void setPassword() {
    open(tree("nodes"), tab("Password Aliases"), button("New..."));
    user.type("//input[contains(@id, 'aliasNameNew')]", PASSWORD_SETTING);
    user.type("//input[contains(@id, ':NewPassword')]", PASSWORD);
    user.type("//input[contains(@id, ':ConfirmPassword')]", PASSWORD);
    press("OK");
    user.see(button("New..."));
  }

  /** The console cuts a long value, so the guide gives each custodian a property. */
  @Override
  void setCustodians(String custodians) {
    List<String> references = new ArrayList<>();
    for (String custodian : custodians.split(",")) {
      String property = "CUSTODIAN_" + (references.size() + 1);
      setProperties(Map.of(property, custodian));
      references.add("${" + property + "}");
    }
    super.setCustodians(String.join(",", references));
  }

  @Override
  void deploy(Path war) {
    open(tree("applications"), button("Deploy..."));
    upload(war);
  }

  /** The console does not show health checks, so the guide has the operator open their URL. */
  @Override
  String gateCheck() {
    browser.open(server.healthUrl("ready"));
    for (JsonNode check : StrictJson.object(browser.text("pre")).path("checks")) {
      if (check.path("name").asString().equals("gate")) {
        return check.toString();
      }
    }
    return "";
  }

  @Override
  void replace(Path war) {
    open(tree("applications"), "//a[.='Redeploy']");
    upload(war);
  }

  @Override
  void setEnabled(boolean isEnabled) {
    open(tree("applications"), "//input[contains(@id, 'col0:select')]");
    press(isEnabled ? "Enable" : "Disable");
    user.see("//*[contains(text(), 'has been " + (isEnabled ? "enabled" : "disabled") + "')]");
  }

  /** Reloads the node, which applies a changed setting. */
  @Override
  void ownSteps() {
    Supplier<String> logged = server.logFromNow();
    setProperties(Map.of("KMS_CONSOLE", "false"));

    open(tree("applications"), "//a[.='Reload']");

    soon(() -> assertThat(logged.get()).contains("KMS_CONSOLE=false", "gate open"));
    node.awaitServing();
    assertThat(statusOf("/console/")).isEqualTo(404);
  }

  @Override
  void screenshot(String step) {
    Map<String, Integer> heights = Map.of("settings", 800, "deployment", 490);
    if (heights.containsKey(step)) {
      browser.screenshot("payara-" + step, new Rectangle(0, TOP, heights.get(step), WIDTH));
    }
  }

  @Override
  Path configurationFile() {
    return server.config().resolve("domain.xml");
  }

  private URI console() {
    return server.administration().resolve("/common/index.jsf");
  }

  /** Loads the console, and clicks the elements in order. */
  private void open(String... path) {
    browser.open(console());
    for (String element : path) {
      user.click(element);
    }
  }

  /** Adds a row with {@code name} at the top of the page's table, and returns its XPath. */
  private String addRow(String name) {
    String rows = "(//input[contains(@id, ':col2:')])";
    int before = browser.driver().findElements(By.xpath(rows)).size();
    press("Add Property");
    user.see(rows + "[" + (before + 1) + "]");
    user.type(rows + "[1]", name);
    return rows + "[1]/ancestor::tr[1]";
  }

  private void upload(Path war) {
    user.retry("the form", () -> browser.driver().switchTo().frame(0));
    user.choose(war);
    press("OK");
    browser.driver().switchTo().defaultContent();
    user.see(APPLICATION);
  }

  private void save() {
    press("Save");
    user.see(SAVED);
  }

  private void press(String label) {
    user.click(button(label));
  }

  private static String button(String label) {
    return "//input[normalize-space(@value)='" + label + "']";
  }

  private static String tab(String label) {
    return "//div[@id='content']//a[normalize-space()='" + label + "']";
  }

  private static String tree(String id) {
    return "//a[contains(@id, ':" + id + "_link')]";
  }

  private static String row(String name) {
    return "//input[@value='" + name + "']/ancestor::tr[1]";
  }
}
