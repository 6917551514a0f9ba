package io.novakms.http.api;

import io.novakms.crypto.SigningKey;
import io.novakms.grant.Grant;
import io.novakms.grant.GrantToken;
import io.novakms.grant.Rights;
import io.novakms.http.guard.AppRequest;
import io.novakms.http.message.Fields;
import io.novakms.keys.Grants;
import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.model.SecretName;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Wallet;
import io.novakms.secret.VerifiedSecret;
import jakarta.enterprise.context.Dependent;
import jakarta.inject.Inject;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;

/** Reads an instance's request for a grant, and writes the response. */
@Dependent
public record GrantRequests(Grants grants) {
  private static final String VALID = "valid_seconds";

  /** Issues through {@code grants}. */
  @Inject
  public GrantRequests {}

  JsonNode issue(AppRequest request) {
    VerifiedSecret secret = request.secret();
    Fields fields = request.fields();
    request.reserveTexts(2L * GrantToken.MAX_CHARS);
    Grants.Issued issued =
        grants.issue(
            secret, request.caller(), name(fields), holder(fields), rights(fields), valid(fields));
    request.audit().grant(issued.grant());
    try (SigningKey cluster = secret.keys().clusterKey()) {
      return issued
          .grant()
          .toJson()
          .put("format", "nova-kms-grant-1")
          .put("cluster_key", cluster.address().orElseThrow().address())
          .put("unsigned_token", issued.unsignedToken())
          .without(Grant.AFTER);
    }
  }

  /** Returns the name of a grant, which has the form of a secret's. */
  static String name(Fields fields) {
    return Fields.parse(
            fields.text("name"), SecretName::new, "'name' must have the form of a secret's: ")
        .text();
  }

  private static Grant.Holder holder(Fields request) {
    Fields holder =
        request
            .object("holder")
            .orElseThrow(
                () -> KmsException.badRequest("'holder' must have 'wallet' and 'tee_pubkey'"));
    return new Grant.Holder(
        parsed(holder, "wallet", Wallet::parse),
        parsed(holder, "tee_pubkey", TeePublicKey::parse),
        Optional.of(holder.numberOrDigits("app_id", 0, 1, Long.MAX_VALUE))
            .filter(id -> id > 0)
            .map(AppId::of));
  }

  private static <T> T parsed(Fields holder, String field, Function<String, T> parser) {
    String malformed = "'holder." + field + "' is malformed: take it from identity.json";
    return KmsException.parse(() -> parser.apply(holder.text(field)), malformed);
  }

  private static Rights rights(Fields fields) {
    return Fields.parse(fields.texts("allow"), Rights::parse, "in 'allow', ");
  }

  private static Duration valid(Fields fields) {
    if (!fields.has(VALID)) {
      throw KmsException.badRequest(
          "'" + VALID + "' is missing: a grant must end, within 366 days");
    }
    return Duration.ofSeconds(fields.number(VALID, 0, 1, Grant.MAX_VALIDITY.toSeconds()));
  }
}
