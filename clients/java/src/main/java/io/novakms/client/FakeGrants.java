package io.novakms.client;

import io.novakms.client.NovaKmsException.GrantRefused;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The grants that the fake has issued and not revoked. Thread-safe. */
final class FakeGrants {
  private static final long MAX_SECONDS = Duration.ofDays(366).toSeconds();
  private static final int MAX_RIGHTS = 64;

  private final Map<String, String> namesByToken = new ConcurrentHashMap<>();

  JsonNode issue(Fields request, FakeKeys keys, Instant now) {
    Fields name = request.get("name");
    name.require(Secrets.isName(name.text()), "must have the form of a secret's name");
    long seconds = request.get("valid_seconds").integer().longValue();
    request
        .get("valid_seconds")
        .require(seconds >= 1 && seconds <= MAX_SECONDS, "must be from a second to 366 days");
    Fields allow = request.get("allow");
    allow.require(
        !allow.json().isEmpty() && allow.json().size() <= MAX_RIGHTS, "must have 1 to 64 rights");
    allow.elements().forEach(one -> one.require(FakeRights.isValid(one.text()), "is not a right"));
    String token = UUID.randomUUID().toString();
    namesByToken.put(token, name.text());
    String signer = keys.clusterKey().publicKey().address().orElseThrow();
    ObjectNode terms = request.json().asObject().deepCopy().without("valid_seconds");
    return terms
        .put("format", Grant.FORMAT)
        .put("app_id", keys.appId())
        .put("issuer", signer)
        .put("issued_at", now.getEpochSecond())
        .put("expires_at", now.getEpochSecond() + seconds)
        .put("cluster_key", signer)
        .put("unsigned_token", keys.appId() + "." + token);
  }

  void revoke(String name) {
    namesByToken.values().removeIf(name::equals);
  }

  void requireLive(Grant grant, Instant now) {
    if (!namesByToken.containsKey(grant.token().split("\\.")[1])) {
      throw new GrantRefused(grant + " was revoked, or is not from this fake", null);
    }
    if (!now.isBefore(grant.expiresAt())) {
      throw new GrantRefused(grant + " expired at " + grant.expiresAt(), null);
    }
  }
}
