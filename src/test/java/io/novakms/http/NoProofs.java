package io.novakms.http;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.provider.Arguments;

/** Headers that prove nothing, each with what is wrong with them. */
final class NoProofs {
  private static final String NONCE = "AAAAAAAAAAAAAAAAAAAAAA==";
  private static final String SIGNATURE = "0x" + "11".repeat(64) + "1b";
  private static final String WALLET = "0x" + "22".repeat(20);

  private NoProofs() {}

  static Stream<Arguments> all() {
    String now = Long.toString(System.currentTimeMillis() / 1000);
    List<String> whole = headers(SIGNATURE, NONCE, now);
    String wallet = "x-kms-wallet: " + WALLET;

    return Stream.of(
        Arguments.of("no headers at all", List.of()),
        Arguments.of("no signature", headers(null, NONCE, now)),
        Arguments.of("no nonce", headers(SIGNATURE, null, now)),
        Arguments.of("no timestamp", headers(SIGNATURE, NONCE, null)),
        Arguments.of("an unknown nonce", whole),
        Arguments.of("empty values", headers("", "", "")),
        Arguments.of("a nonce of another length", headers(SIGNATURE, "AAAA", now)),
        Arguments.of("a nonce that is not Base64", headers(SIGNATURE, "!".repeat(24), now)),
        Arguments.of("a signature that is not hex", headers("0x" + "zz".repeat(65), NONCE, now)),
        Arguments.of("a short signature", headers("0x11", NONCE, now)),
        Arguments.of("a time that is no number", headers(SIGNATURE, NONCE, "soon")),
        Arguments.of("a negative time", headers(SIGNATURE, NONCE, "-1")),
        Arguments.of("a fraction of a second", headers(SIGNATURE, NONCE, "1.5")),
        Arguments.of("a time beyond any clock", headers(SIGNATURE, NONCE, "9".repeat(40))),
        Arguments.of("the time 0", headers(SIGNATURE, NONCE, "0")),
        Arguments.of("a wallet that is none", with(whole, "x-kms-wallet: me")),
        Arguments.of("a nonce twice", with(whole, "x-kms-nonce: " + NONCE)),
        Arguments.of("a wallet twice", with(whole, wallet, wallet)),
        Arguments.of("a very long signature", headers("0x" + "11".repeat(2000), NONCE, now)),
        Arguments.of(
            "an app's headers",
            List.of(
                "x-app-signature: " + SIGNATURE,
                "x-app-nonce: " + NONCE,
                "x-app-timestamp: " + now)),
        Arguments.of("a development identity", List.of("x-tee-wallet: " + WALLET)));
  }

  /** Without those that are null. */
  private static List<String> headers(String signature, String nonce, String timestamp) {
    return Stream.of(
            "x-kms-signature: " + signature,
            "x-kms-nonce: " + nonce,
            "x-kms-timestamp: " + timestamp)
        .filter(header -> !header.endsWith(": null"))
        .toList();
  }

  static List<String> with(List<String> headers, String... others) {
    return Stream.concat(headers.stream(), Stream.of(others)).toList();
  }
}
