package io.novakms.crypto;

import static io.novakms.testing.Refusals.assertRefusedAs;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.novakms.Vectors;
import io.novakms.model.AppId;
import io.novakms.model.Hex;
import io.novakms.model.KmsException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import tools.jackson.databind.JsonNode;

/** Keys that sign and are never given out, from both sets of libraries. */
@WithBothProviders
class SigningKeyTest {
  private static final AppId APP = AppId.of(49);

  private final CryptoProviders providers;
  private final MasterSecret secret;

  SigningKeyTest(CryptoProviders providers) {
    this.providers = providers;
    this.secret = Providers.secret(0x5a, providers);
  }

  @Test
  void keysAndSignaturesAreTheKnownOnes() {
    List<JsonNode> vectors = Vectors.cases("signing_key").toList();

    assertThat(vectors).isNotEmpty().allSatisfy(this::isTheKnownKey);
  }

  private void isTheKnownKey(JsonNode vector) {
    SigningAlgorithm algorithm = SigningAlgorithm.of(text(vector, "algorithm")).orElseThrow();
    MasterSecret master = MasterSecret.of(Hex.decode(text(vector, "master_secret")), providers);
    AppId app = AppId.parse(text(vector, "app_id"));

    try (SigningKey key = master.keys().signingKey(app, algorithm, text(vector, "key"))) {
      assertThat(Hex.encode(key.publicKey())).isEqualTo(text(vector, "public_key"));
      // The private key is told by nothing, but by what its scheme makes of it.
      assertThat(algorithm.scheme(providers).publicKey(Hex.decode(text(vector, "private_key"))))
          .isEqualTo(key.publicKey());
      assertThat(key.address().map(Object::toString).orElse(null))
          .isEqualTo(vector.path("address").stringValue(null));
      if (vector.has("message_signature")) {
        byte[] message = text(vector, "message").getBytes(StandardCharsets.UTF_8);
        byte[] input =
            switch (algorithm) {
              case SECP256K1 -> Eip191.hash(message);
              case P256 -> Sha256.of(message);
              default -> message;
            };
        assertThat(Hex.encodePrefixed(key.sign(input)))
            .isEqualTo(text(vector, "message_signature"));
      }
      if (vector.has("digest_signature")) {
        assertThat(Hex.encodePrefixed(key.sign(Hex.decode(text(vector, "digest")))))
            .isEqualTo(text(vector, "digest_signature"));
      }
    }
  }

  /** RFC 6979, appendix A.2.5, with SHA-256. */
  @ParameterizedTest
  @CsvSource({
    "sample, efd48b2aacb6a8fd1140dd9cd45e81d69d2c877b56aaf991c34d0ea84eaf3716,"
        + " f7cb1c942d657c41d436c7a1b6e29f65f3e900dbb9aff4064dc4ab2f843acda8",
    "test, f1abb023518351cd71d881567b1ea663ed3efcf6c5132b354f28d3b0b7d38367,"
        + " 019f4113742a2b14bd25926b49c649155f267e60d3814b4c0cc84250e46f0083"
  })
  void signaturesOnP256AreThoseOfTheRfc(String message, String r, String s) {
    byte[] key = Hex.decode("c9afa9d845ba75166b5c215767b1d6934e50c3db36e89b127b8a622b120f6721");
    byte[] hash = Sha256.of(message.getBytes(StandardCharsets.UTF_8));

    String der = Hex.encode(SigningAlgorithm.P256.scheme(providers).sign(hash, key));

    // DER writes a zero before a first bit that is set.
    assertThat(der).contains("022100" + r).endsWith(s);
  }

  /** RFC 6979, appendix A.2.6, with SHA-384. */
  @Test
  void signatureOnP384IsThatOfTheRfc() {
    byte[] key =
        Hex.decode(
            "6b9d3dad2e1b8c1c05b19875b6659f4de23c3b667bf297ba"
                + "9aa47740787137d896d5724e4c70a825f872c9ea60d2edf5");
    byte[] hash = MessageDigests.sha384("sample".getBytes(StandardCharsets.UTF_8));

    assertThat(Hex.encode(SigningAlgorithm.P384.scheme(providers).sign(hash, key)))
        .isEqualTo(
            "3066023100"
                + "94edbb92a5ecb8aad4736e56c691916b3f88140666ce9fa7"
                + "3d64c4ea95ad133c81a648152e44acf96e36dd1e80fabe46"
                + "023100"
                + "99ef4aeb15f178cea1fe40db2603138f130e740a19624526"
                + "203b6351d0a3a94fa329c145786e679e7b82c71a38628ac8");
  }

  @ParameterizedTest
  @EnumSource(names = {"P384", "ML_DSA_65", "ML_DSA_87"})
  void digestOfAnotherLengthIsNotSigned(SigningAlgorithm algorithm) {
    try (SigningKey key = key(algorithm, "k")) {
      for (int length : new int[] {32, algorithm.digestBytes() + 1}) {
        assertThatIllegalArgumentException().isThrownBy(() -> key.signDigest(new byte[length]));
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void keyIsUnchangedByItsUse(SigningAlgorithm algorithm) {
    byte[] input = new byte[algorithm.digestBytes()];
    try (SigningKey key = key(algorithm, "k")) {
      byte[] publicKey = key.publicKey();

      assertThat(key.sign(input)).isEqualTo(key.sign(input));
      assertThat(key.publicKey()).isEqualTo(publicKey);
    }
  }

  /** RFC 8032, section 7.1, tests 1 and 2. */
  @ParameterizedTest
  @CsvSource({
    "9d61b19deffd5a60ba844af492ec2cc44449c5697b326919703bac031cae7f60, '',"
        + " d75a980182b10ab7d54bfed3c964073a0ee172f3daa62325af021a68f707511a,"
        + " e5564300c360ac729086e2cc806e828a84877f1eb8e5d974d873e065224901555fb8821590a33bacc61e39701cf9b46bd25bf5f0595bbe24655141438e7a100b",
    "4ccd089b28ff96da9db6c346ec114e0f5b8a319f35aba624da8cf6ed4fb8a6fb, 72,"
        + " 3d4017c3e843895a92b70aa74d1b7ebc9c982ccf2ec4968cc0cd55f12af4660c,"
        + " 92a009a9f0d4cab8720e820b5f642540a2b27b5416503f8fb3762223ebdb69da085ac1e43e15996e458f3613d0f11d8c387b2eaeb4302aeeb00d291612bb0c00"
  })
  void signaturesOfEd25519AreThoseOfTheRfc(
      String seed, String message, String publicKey, String signature) {
    SigningScheme scheme = SigningAlgorithm.ED25519.scheme(providers);

    assertThat(Hex.encode(scheme.publicKey(Hex.decode(seed)))).isEqualTo(publicKey);
    assertThat(Hex.encode(scheme.sign(Hex.decode(message), Hex.decode(seed)))).isEqualTo(signature);
  }

  @Test
  void signaturesHave65BytesALowSAndTheirSigner() {
    signaturesAreSound(300);
  }

  @Test
  @Tag("long")
  void signaturesOf10000DigestsHave65BytesALowSAndTheirSigner() {
    signaturesAreSound(10_000);
  }

  @Test
  @Tag("soak")
  void signaturesOf100000DigestsHave65BytesALowSAndTheirSigner() {
    signaturesAreSound(100_000);
  }

  private void signaturesAreSound(int digests) {
    Random random = new Random(6979);
    Eip191 eip191 = new Eip191(providers);
    int shortOnes = 0;
    try (SigningKey key = key(SigningAlgorithm.SECP256K1, "k")) {
      for (int i = 0; i < digests; i++) {
        byte[] digest = new byte[32];
        random.nextBytes(digest);
        byte[] signature = key.sign(digest);
        WalletSignature read = WalletSignature.parse(Hex.encode(signature));
        assertThat(signature).hasSize(65);
        assertThat(signature[64]).isBetween((byte) 27, (byte) 28);
        assertThat(read.hasLowS()).isTrue();
        assertThat(eip191.recover(digest, read)).isEqualTo(key.address().orElseThrow());
        shortOnes += signature[0] == 0 || signature[32] == 0 ? 1 : 0;
      }
    }
    assertThat(shortOnes).as("signatures whose r or s begins with a zero").isPositive();
  }

  @ParameterizedTest
  @EnumSource
  void keyDependsOnAppAlgorithmAndNameAndOnNothingElse(SigningAlgorithm algorithm) {
    byte[] publicKey = publicKey(APP, algorithm, "k");

    assertThat(publicKey(APP, algorithm, "k")).isEqualTo(publicKey);
    assertThat(
            Stream.of(
                publicKey(AppId.of(4), algorithm, "9:k"),
                publicKey(AppId.of(50), algorithm, "k"),
                publicKey(APP, algorithm, "K"),
                publicKey(APP, algorithm, "k "),
                publicKey(APP, algorithm, algorithm.word() + ":k")))
        .doesNotContain(publicKey);
  }

  /** What {@code derive} gives is under another salt, so no path reaches what a key is made of. */
  @Test
  void nothingThatIsDerivedHoldsASigningKey() {
    List<String> names =
        List.of("k", "", "49", "signing", "nova-kms:signing:49", "secp256k1", "secp256k1:k");
    List<AppId> apps = List.of(AppId.CLUSTER, APP, AppId.of(4), AppId.of(9), AppId.of(490));
    for (SigningAlgorithm algorithm : SigningAlgorithm.values()) {
      SigningScheme scheme = algorithm.scheme(providers);
      byte[] signing = publicKey(APP, algorithm, "k");
      for (AppId app : apps) {
        for (String path : names) {
          for (String context : names) {
            byte[] material = secret.keys().derive(app, path, context, scheme.materialBytes());
            assertThat(scheme.publicKey(scheme.privateKey(material))).isNotEqualTo(signing);
          }
        }
      }
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"SECP256K1", "P256"})
  void onlyHashesOf32BytesAreSigned(SigningAlgorithm algorithm) {
    try (SigningKey key = key(algorithm, "k")) {
      for (int length : new int[] {0, 31, 33, 64}) {
        assertThatIllegalArgumentException().isThrownBy(() -> key.sign(new byte[length]));
      }
    }
  }

  @Test
  void keyIsWipedAndNeverPrinted() {
    SigningKey key = key(SigningAlgorithm.ED25519, "k");
    byte[] publicKey = key.publicKey();
    assertThat(key).hasToString("(hidden)");

    key.close();

    assertThat(key.publicKey())
        .isNotEqualTo(publicKey)
        .isEqualTo(SigningAlgorithm.ED25519.scheme(providers).publicKey(new byte[32]));
  }

  @Test
  void destroyedSecretSignsNothing() {
    secret.destroy();

    assertRefusedAs(KmsException.Kind.UNAVAILABLE, () -> key(SigningAlgorithm.SECP256K1, "k"));
  }

  private byte[] publicKey(AppId app, SigningAlgorithm algorithm, String name) {
    try (SigningKey key = secret.keys().signingKey(app, algorithm, name)) {
      return key.publicKey();
    }
  }

  private SigningKey key(SigningAlgorithm algorithm, String name) {
    return secret.keys().signingKey(APP, algorithm, name);
  }

  private static String text(JsonNode vector, String field) {
    return vector.get(field).stringValue();
  }
}
