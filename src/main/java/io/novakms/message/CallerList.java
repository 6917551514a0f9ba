package io.novakms.message;

import io.novakms.model.KmsException;
import io.novakms.model.Wallet;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The request {@code callers} and its response: one page of the app instances that called recently.
 *
 * @param idleTimes for each instance's wallet, the time since its last call at any member
 * @param page the page's number, from 0. A response has the page with the request's number
 * @param hasMore whether the sender has a further page; empty if its release knows no pages
 */
public record CallerList(Map<Wallet, Duration> idleTimes, int page, Optional<Boolean> hasMore) {
  /** The maximum number of wallets in a page. Other members refuse more. */
  public static final int PAGE_SIZE = 500;

  /** The number of pages that hold all callers that a node can remember. */
  public static final int MAX_PAGES = 20;

  /** The value of {@code type}. */
  public static final String TYPE = "callers";

  private static final String IDLE = "idle_ms";
  private static final String PAGE = "page";
  private static final String MORE = "more";

  /** Returns the page with this number of {@code all}, in the map's order. */
  public static CallerList page(Map<Wallet, Duration> all, int page) {
    Map<Wallet, Duration> some = new LinkedHashMap<>();
    all.entrySet().stream()
        .skip((long) page * PAGE_SIZE)
        .limit(PAGE_SIZE)
        .forEach(entry -> some.put(entry.getKey(), entry.getValue()));
    return new CallerList(some, page, Optional.of(all.size() > (page + 1) * PAGE_SIZE));
  }

  /**
   * Reads a request or a response.
   *
   * @throws KmsException BAD_REQUEST if it is malformed or too long
   */
  public static CallerList of(JsonNode message) {
    JsonNode list = message.path(IDLE);
    if (!list.isObject() || list.size() > PAGE_SIZE) {
      throw malformed();
    }
    Map<Wallet, Duration> idleTimes = new LinkedHashMap<>();
    try {
      for (Map.Entry<String, JsonNode> entry : list.properties()) {
        long idleMs = SyncJson.whole(entry.getValue(), 0, Long.MAX_VALUE);
        idleTimes.put(Wallet.parse(entry.getKey()), Duration.ofMillis(idleMs));
      }
    } catch (IllegalArgumentException e) {
      throw malformed();
    }
    JsonNode page = message.path(PAGE);
    if (!page.isMissingNode() && !SyncJson.isWhole(page, 0, MAX_PAGES - 1)) {
      throw KmsException.badRequest("'page' must be a whole number from 0 to " + (MAX_PAGES - 1));
    }
    JsonNode more = message.path(MORE);
    Optional<Boolean> hasMore = more.isBoolean() ? more.booleanValueOpt() : Optional.empty();
    return new CallerList(idleTimes, page.intValue(0), hasMore);
  }

  /** Returns the list as a request. */
  public ObjectNode request() {
    return addTo(SyncJson.request(TYPE));
  }

  /** Returns the list as a response. */
  public ObjectNode response() {
    return addTo(SyncJson.ok());
  }

  private ObjectNode addTo(ObjectNode message) {
    ObjectNode list = message.putObject(IDLE);
    idleTimes.forEach((wallet, idle) -> list.put(wallet.address(), idle.toMillis()));
    hasMore.ifPresent(more -> message.put(PAGE, page).put(MORE, more));
    return message;
  }

  private static KmsException malformed() {
    return KmsException.badRequest(
        "'idle_ms' must map at most " + PAGE_SIZE + " wallets to milliseconds");
  }
}
