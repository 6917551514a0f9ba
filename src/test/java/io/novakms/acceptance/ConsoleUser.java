package io.novakms.acceptance;

import static org.awaitility.Awaitility.await;

import io.novakms.testing.Browser;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Consumer;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.NoSuchElementException;
import org.openqa.selenium.WebDriverException;
import org.openqa.selenium.WebElement;

/**
 * Clicks and types in a server's console. Both consoles redraw parts of a page at any time, so each
 * action is repeated until its element is visible and takes it. Elements are named by XPath.
 *
 * @param browser shows the console
 */
record ConsoleUser(Browser browser) {
  private static final Duration POLL = Duration.ofMillis(250);
  private static final int MAX_TYPED = 100;

  void click(String xpath) {
    on(xpath, WebElement::click);
  }

  /** Replaces the text of a field. A long text is pasted, except for its last characters. */
  void type(String xpath, String text) {
    int pasted = Math.max(0, text.length() - MAX_TYPED);
    on(
        xpath,
        field -> {
          field.sendKeys(Keys.chord(Keys.CONTROL, "a"));
          if (pasted > 0) {
            browser.run(
                "document.execCommand('insertText', false, arguments[0])",
                text.substring(0, pasted));
          }
          field.sendKeys(text.substring(pasted), Keys.TAB);
        });
  }

  /** Chooses a file in the page's file field, which a console may hide behind a label. */
  void choose(Path file) {
    By field = By.cssSelector("input[type=file]");
    retry("the file field", () -> browser.driver().findElement(field).sendKeys(file.toString()));
  }

  /** Waits until an element is visible. */
  void see(String xpath) {
    on(xpath, element -> {});
  }

  /** Returns whether the page has an element now. */
  boolean finds(String xpath) {
    return !browser.driver().findElements(By.xpath(xpath)).isEmpty();
  }

  /** Runs {@code action} until the browser no longer refuses it. */
  void retry(String subject, Runnable action) {
    await(subject)
        .atMost(SingleNode.SOON)
        .pollInSameThread()
        .pollInterval(POLL)
        .ignoreExceptionsInstanceOf(WebDriverException.class)
        .untilAsserted(action::run);
  }

  private void on(String xpath, Consumer<WebElement> action) {
    retry(
        xpath,
        () ->
            action.accept(
                browser.driver().findElements(By.xpath(xpath)).stream()
                    .filter(WebElement::isDisplayed)
                    .findFirst()
                    .orElseThrow(() -> new NoSuchElementException(xpath))));
  }
}
