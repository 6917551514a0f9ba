package io.novakms.client;

import java.math.BigInteger;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.node.ObjectNode;

/**
 * Lets one key pair act for an app, with listed rights, until a stated time. It is not secret,
 * because it is worthless without the holder's two private keys. Immutable.
 */
public final class Grant {
  static final String FORMAT = "nova-kms-grant-1";

  private final String json;
  private final String token;
  private final String id;
  private final String name;
  private final BigInteger appId;
  private final List<String> holderKeys;
  private final List<String> rights;
  private final Instant issuedAt;
  private final Instant expiresAt;
  private final String clusterKey;

  /** The public keys that a grant is for. Immutable. */
  public static final class Holder {
    private final String wallet;
    private final String teePubkey;
    private final Optional<BigInteger> appId;

    private Holder(String wallet, String teePubkey, Optional<BigInteger> appId) {
      this.wallet = wallet;
      this.teePubkey = teePubkey;
      this.appId = appId;
    }

    /**
     * Returns the holder with this {@link InstanceKeys#wallet} and {@link InstanceKeys#teePubkey}.
     *
     * @throws IllegalArgumentException if one is malformed
     */
    public static Holder of(String wallet, String teePubkey) {
      return new Holder(Wallets.checked(wallet), TeeKeys.normal(teePubkey), Optional.empty());
    }

    /** Returns this holder as a registered instance of an app, whose removal ends the grant. */
    public Holder instanceOf(BigInteger app) {
      return new Holder(wallet, teePubkey, Optional.of(app));
    }

    ObjectNode json() {
      ObjectNode fields = Json.object().put("wallet", wallet).put("tee_pubkey", teePubkey);
      appId.ifPresent(app -> fields.put("app_id", app));
      return fields;
    }
  }

  Grant(ObjectNode file) {
    Fields fields = new Fields("", file);
    fields.get("format").require(fields.get("format").text().equals(FORMAT), "must be " + FORMAT);
    json = Json.write(file);
    token = fields.get("token").text();
    fields.get("token").require(token.matches("[0-9]{1,78}\\.[\\w.-]{1,8192}"), "is damaged");
    id = AnswerCheck.sha256(token);
    name = fields.get("name").text();
    // Nodes check the token's app, and never see the file's.
    appId = new BigInteger(token.substring(0, token.indexOf('.')));
    Fields holder = fields.get("holder");
    holderKeys = List.of(holder.get("wallet").address(), holder.get("tee_pubkey").text());
    rights = fields.get("allow").elements().stream().map(Fields::text).toList();
    issuedAt = time(fields.get("issued_at"));
    expiresAt = time(fields.get("expires_at"));
    clusterKey = fields.get("cluster_key").address();
  }

  private static Instant time(Fields seconds) {
    return Instant.ofEpochSecond(seconds.unsigned(40).longValue());
  }

  /**
   * Reads the result of {@link #json} or of {@code nova-kms grant issue}. Only a node can tell
   * whether it is genuine.
   *
   * @throws IllegalArgumentException if it is malformed
   */
  public static Grant parse(String json) {
    return new Grant(Json.usersObject("a grant", json));
  }

  /** Returns the content of {@code grant.json}. */
  public String json() {
    return json;
  }

  /** Returns the name by which the grant is audited and revoked. */
  public String name() {
    return name;
  }

  /** Returns the id of the app for which the holder acts. */
  public BigInteger appId() {
    return appId;
  }

  /** Returns the rights, such as {@code read:orders/*}. */
  public List<String> rights() {
    return rights;
  }

  /** Returns when the grant ends at the latest. */
  public Instant expiresAt() {
    return expiresAt;
  }

  Instant issuedAt() {
    return issuedAt;
  }

  String token() {
    return token;
  }

  /** Returns the hash by which proofs and responses name the grant. */
  String id() {
    return id;
  }

  String clusterKey() {
    return clusterKey;
  }

  boolean hasAppAndHolderOf(Grant other) {
    return appId.equals(other.appId) && holderKeys.equals(other.holderKeys);
  }

  @Override
  public String toString() {
    return "the grant '" + name + "' of app " + appId;
  }
}
