package io.novakms.keys;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.DecryptionException;
import io.novakms.crypto.Eip191;
import io.novakms.crypto.JsonMappers;
import io.novakms.crypto.StoredValues;
import io.novakms.grant.Grant;
import io.novakms.grant.GrantToken;
import io.novakms.model.AppId;
import io.novakms.model.Base64Url;
import io.novakms.model.KmsException;
import io.novakms.model.SecretHash;
import io.novakms.secret.VerifiedSecret;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Turns the terms of grants into tokens and back. A token needs both a key of the cluster and the
 * issuer's signature, so the thief of either can forge none. Thread-safe.
 */
final class GrantTokens {
  private static final Pattern FORM =
      Pattern.compile("(([1-9][0-9]{0,76})\\.([A-Za-z0-9_-]+))\\.(0x[0-9a-fA-F]{130})");
  private static final int SIGNATURE_CHARS = ".0x".length() + 130;
  private static final int MAX_CACHED_CHARS = 4 << 20;

  private final StoredValues values;
  private final Eip191 signatures;
  private final Cache<Opened, Grant> opened =
      Caffeine.newBuilder()
          .maximumWeight(MAX_CACHED_CHARS)
          .<Opened, Grant>weigher((key, _) -> key.chars())
          .executor(Runnable::run)
          .build();

  private record Opened(SecretHash secret, String id, int chars) {}

  GrantTokens(CryptoProviders crypto) {
    this.values = new StoredValues(crypto);
    this.signatures = new Eip191(crypto);
  }

  /**
   * Returns the token of {@code grant} without the issuer's signature.
   *
   * @throws KmsException BAD_REQUEST if it would be too long
   */
  String seal(VerifiedSecret secret, Grant grant) {
    byte[] terms = JsonMappers.DEFAULT.writeValueAsBytes(grant.toJson());
    byte[] sealed = values.seal(secret.keys().grantKey(grant.app()), terms);
    String unsigned = grant.app() + "." + Base64Url.encode(sealed);
    if (unsigned.length() + SIGNATURE_CHARS > GrantToken.MAX_CHARS) {
      throw KmsException.badRequest(
          "the rights are too long for one grant, which holds about 2,300 bytes of them: use"
              + " prefixes, as in read:orders/*");
    }
    return unsigned;
  }

  /**
   * Returns the terms of {@code token}, whether or not they have ended.
   *
   * @throws KmsException FORBIDDEN unless this cluster has sealed them and their issuer has signed
   */
  Grant open(VerifiedSecret secret, GrantToken token) {
    return opened.get(
        new Opened(secret.hash(), token.id(), token.text().length()),
        _ -> verify(secret, token.text()));
  }

  private Grant verify(VerifiedSecret secret, String text) {
    Matcher parts = FORM.matcher(text);
    if (!parts.matches()) {
      throw Grants.invalid("is incomplete or damaged", null);
    }
    Grant grant;
    try {
      byte[] sealed = Base64Url.decode(parts.group(3));
      byte[] terms = values.open(secret.keys().grantKey(AppId.parse(parts.group(2))), sealed);
      grant = Grant.of(JsonMappers.DEFAULT.readTree(terms));
    } catch (DecryptionException | IllegalArgumentException e) {
      throw Grants.invalid("is damaged, or was issued in another cluster", e);
    }
    String signed = GrantToken.issuerText(parts.group(1));
    if (!signatures.isSignedBy(grant.issuer(), signed, parts.group(4))) {
      throw Grants.invalid("lacks its issuer's signature", null);
    }
    return grant;
  }
}
