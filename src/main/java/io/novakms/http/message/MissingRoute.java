package io.novakms.http.message;

import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a request gets for which there is no route. Deployed apps take 404 for the word that their
 * key does not exist, make a new one, and lose what the old one held. So only the store says that
 * of a key; of a path that may be meant for one, nothing else does.
 */
public final class MissingRoute {
  private static final int NOT_FOUND = Errors.status(Kind.NOT_FOUND);
  private static final Pattern OF_JAX_RS = Pattern.compile("/+(kms|sync)([/;].*)?", Pattern.DOTALL);
  private static final Pattern ENCODED = Pattern.compile("%([0-9A-Fa-f]{2})");

  private MissingRoute() {}

  /**
   * The refusal of a request for which JAX-RS has found no route, where it may be meant for a key.
   *
   * @param uri the path as it was sent
   */
  static Optional<KmsException> ofKey(String uri) {
    String path = plain(uri);
    int root = path.indexOf("kms");
    return root >= 0 && path.indexOf("data", root) > 0
        ? Optional.of(
            KmsException.badRequest(
                "there is no such route: read a value at exactly /kms/data/<key> or "
                    + "/kms/data?key=<key>, without a path prefix"))
        : Optional.empty();
  }

  /**
   * The status for a request that the server itself answers with {@code status}. Where it says 404
   * for a path that JAX-RS decides about, that is not ready, and the answer is 503.
   *
   * @param uri the path as it was sent
   */
  public static int status(int status, String uri) {
    boolean isUndecided = status == NOT_FOUND && OF_JAX_RS.matcher(plain(uri)).matches();
    return isUndecided ? Errors.status(Kind.UNAVAILABLE) : status;
  }

  /** Decoded as no server decodes more, in lower case. */
  private static String plain(String uri) {
    return ENCODED
        .matcher(uri)
        .replaceAll(
            octet ->
                Matcher.quoteReplacement(Character.toString(Integer.parseInt(octet.group(1), 16))))
        .toLowerCase(Locale.ROOT);
  }
}
