package io.novakms.grant;

import io.novakms.model.AppId;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Wallet;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * The terms on which a key pair may act for an app.
 *
 * @param name shared by all grants that are revoked together
 * @param issuer the instance of {@code app} that issued it
 * @param after the mark of the app's latest revocation before it was issued; 0 if none
 */
public record Grant(
    String name,
    AppId app,
    Wallet issuer,
    Holder holder,
    Rights rights,
    Instant issuedAt,
    Instant expiresAt,
    long after) {
  /** How long a grant lasts at most. */
  public static final Duration MAX_VALIDITY = Duration.ofDays(366);

  /** The member of {@link #toJson} that only nodes need. */
  public static final String AFTER = "after";

  /**
   * The two keys without which a grant is worthless.
   *
   * @param app the app of which the holder must stay an accepted instance, if any
   */
  public record Holder(Wallet wallet, TeePublicKey key, Optional<AppId> app) {}

  /** Reads the result of {@link #toJson}, which the caller has authenticated. */
  public static Grant of(JsonNode json) {
    JsonNode holder = json.required("holder");
    return new Grant(
        json.required("name").asString(""),
        new AppId(json.required("app_id").bigIntegerValue(BigInteger.ZERO)),
        Wallet.parse(json.required("issuer").asString("")),
        new Holder(
            Wallet.parse(holder.required("wallet").asString("")),
            TeePublicKey.parse(holder.required("tee_pubkey").asString("")),
            holder.optional("app_id").map(id -> new AppId(id.bigIntegerValue(BigInteger.ZERO)))),
        Rights.parse(
            json.required("allow").valueStream().map(right -> right.asString("")).toList()),
        Instant.ofEpochSecond(json.required("issued_at").longValue(0)),
        Instant.ofEpochSecond(json.required("expires_at").longValue(0)),
        json.required(AFTER).longValue(0));
  }

  /** Returns the terms as a token holds them. */
  public ObjectNode toJson() {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    json.put("name", name).put("app_id", app.value()).put("issuer", issuer.address());
    ObjectNode keys = json.putObject("holder");
    keys.put("wallet", holder.wallet().address()).put("tee_pubkey", holder.key().hex());
    holder.app().ifPresent(id -> keys.put("app_id", id.value()));
    ArrayNode allow = json.putArray("allow");
    rights.all().forEach(right -> allow.add(right.text()));
    return json.put("issued_at", issuedAt.getEpochSecond())
        .put("expires_at", expiresAt.getEpochSecond())
        .put(AFTER, after);
  }
}
