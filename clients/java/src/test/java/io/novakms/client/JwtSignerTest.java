package io.novakms.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.crypto.ECDSAVerifier;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.source.ImmutableJWKSet;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.jwt.proc.DefaultJWTProcessor;
import java.math.BigInteger;
import java.security.interfaces.ECPublicKey;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Nimbus and the JDK accept the tokens and keys. The main project tests MicroProfile JWT. */
class JwtSignerTest {
  private final FakeKms kms = new FakeKms("seed");
  private final JwtSigner issuer = new JwtSigner(kms, "tokens-1");

  @Test
  void standardProcessorAcceptsATokenWithTheKeySet() throws Exception {
    var verifier = new DefaultJWTProcessor<SecurityContext>();
    JWKSet keys = JWKSet.parse(Map.of("keys", List.of(issuer.jwk())));
    verifier.setJWSKeySelector(
        new JWSVerificationKeySelector<>(JWSAlgorithm.ES256, new ImmutableJWKSet<>(keys)));
    JWTClaimsSet built = new JWTClaimsSet.Builder().subject("Zoë").build();

    String token = issuer.sign(Map.of("sub", "Zoë", "exp", Instant.now().plusSeconds(600)));

    assertThat(verifier.process(token, null).getSubject()).isEqualTo("Zoë");
    assertThat(verifier.process(issuer.sign(built.toString()), null)).isEqualTo(built);
  }

  @Test
  void signatureWithALeadingZeroKeepsItsLength() throws Exception {
    ECDSAVerifier verifier = new ECDSAVerifier((ECPublicKey) issuer.publicKey().toJavaKey());
    List<Integer> paddedHalves = new ArrayList<>();
    for (int i = 0; !paddedHalves.containsAll(List.of(0, 32)); i++) {
      assertThat(i).isLessThan(5000);
      SignedJWT token = SignedJWT.parse(issuer.sign(Map.of("n", i)));
      byte[] signature = token.getSignature().decode();
      for (int half : List.of(0, 32)) {
        if (signature[half] == 0) {
          paddedHalves.add(half);
          assertThat(token.verify(verifier)).isTrue();
        }
      }
    }
  }

  @Test
  void jwkHasTheThumbprintOfRfc8037() {
    String hex = "d75a980182b10ab7d54bfed3c964073a0ee172f3daa62325af021a68f707511a";

    assertThat(new PublicKey(Algorithm.ED25519, hex, Optional.empty()).jwk())
        .containsEntry("x", "11qYAYKxCrfVS_7TyWQHOg7hcvPapiMlrwIaaPcHURo")
        .containsEntry("kid", "kPrK_qmxVWaYVA9wwBF6Iuo3vVzz7TxHCTwXBygrS4k");
  }

  @ParameterizedTest
  @CsvSource({
    "P256, ES256, SHA256withECDSAinP1363Format",
    "P384, ES384, SHA384withECDSAinP1363Format",
    "ED25519, EdDSA, Ed25519"
  })
  void tokenNamesTheKeyThatVerifiesIt(Algorithm algorithm, String alg, String name)
      throws Exception {
    Policy policy = Policy.parse("{\"policy\": 1, \"callers\": {\"min_version\": 1}}");
    JwtSigner signer = new JwtSigner(kms, "k", algorithm, policy);
    SignedJWT token = SignedJWT.parse(signer.sign(Map.of()));
    java.security.Signature verifier = java.security.Signature.getInstance(name);
    verifier.initVerify(kms.publicKey("k", algorithm, policy).toJavaKey());
    verifier.update(token.getSigningInput());

    assertThat(verifier.verify(token.getSignature().decode())).isTrue();
    String thumbprint = JWK.parse(signer.jwk()).computeThumbprint().toString();
    assertThat(token.getHeader().toJSONObject())
        .isEqualTo(Map.of("alg", alg, "typ", "JWT", "kid", thumbprint));
  }

  @ParameterizedTest
  @EnumSource
  void pemAndJavaKeyHoldThePoint(Algorithm algorithm) {
    PublicKey key = kms.publicKey("k", algorithm);
    byte[] der = Base64.getMimeDecoder().decode(key.pem().replaceAll("-----.*-----", ""));

    assertThat(key.toJavaKey().getEncoded()).isEqualTo(der);
    assertThat(SubjectPublicKeyInfo.getInstance(der).getPublicKeyData().getBytes())
        .isEqualTo(Hex.decode(key.hex()));
  }

  @Test
  void claimsKeepTheirValuesAndTimesBecomeSeconds() {
    Map<String, Object> claims = new TreeMap<>();
    claims.putAll(Map.of("a", Instant.ofEpochMilli(5999), "b", new Date(7000), "c", 0.5));
    claims.putAll(Map.of("d", Long.MAX_VALUE, "e", new String[] {"x"}, "f", Map.of("g", 1000)));
    claims.put("h", null);
    claims.put("iat", Instant.ofEpochSecond(9).atZone(ZoneId.of("Asia/Tokyo")));

    String payload = issuer.sign(claims).split("\\.")[1];

    assertThat(new String(Base64.getUrlDecoder().decode(payload), UTF_8))
        .isEqualTo(
            "{'a':5,'b':7,'c':0.5,'d':9223372036854775807,'e':['x'],'f':{'g':1000},'h':null,'iat':9}"
                .replace('\'', '"'));
  }

  @Test
  void headerCanHaveAnotherTypeAndId() throws Exception {
    String token = issuer.sign(Map.of(), Map.of("typ", "at+jwt", "kid", "old"));

    assertThat(SignedJWT.parse(token).getHeader().toJSONObject())
        .isEqualTo(Map.of("alg", "ES256", "typ", "at+jwt", "kid", "old"));
  }

  @Test
  void refusesWhatATokenCannotHold() {
    Map<Runnable, String> mistakes =
        Map.of(
            () -> new JwtSigner(kms, "k", Algorithm.SECP256K1), "Algorithm.P256",
            () -> issuer.sign(Map.of("exp", LocalDate.EPOCH)), "'claims.exp' is a java.time",
            () -> issuer.sign(Map.of("n", Double.NaN)), "finite Number",
            () -> issuer.sign(Map.of("sub", "\ud800")), "surrogate",
            () -> issuer.sign(Map.of(), Map.of("alg", "none")), "must be ES256",
            () -> issuer.sign("[]"), "must be a JSON object");

    mistakes.forEach(
        (mistake, message) ->
            assertThatIllegalArgumentException()
                .isThrownBy(mistake::run)
                .withMessageContaining(message));
  }

  @Test
  void refusesTimesThatAVerifierWouldMisread() {
    String notATime = "must be a finite number of seconds since 1970 or a date, not ";
    Map<Runnable, String> mistakes =
        Map.of(
            () -> issuer.sign(Map.of("exp", "600")), "'claims.exp' " + notATime + "string",
            () -> issuer.sign(Collections.singletonMap("nbf", null)), notATime + "null",
            () -> issuer.sign("{\"iat\": [1]}"), "'claims.iat' " + notATime + "array",
            () -> issuer.sign("{\"exp\": 1e999}"), notATime + "Infinity",
            () -> issuer.sign(Map.of("exp", 1_800_000_000_000L)), "looks like milliseconds",
            () -> issuer.sign(Map.of("m", Map.of(1, "a", "1", "b"))), "'claims.m' has two keys");

    mistakes.forEach(
        (mistake, message) ->
            assertThatIllegalArgumentException()
                .isThrownBy(mistake::run)
                .withMessageContaining(message));
  }

  @Test
  void nimbusAcceptsEs384() throws Exception {
    JwtSigner signer = new JwtSigner(kms, "k", Algorithm.P384);
    SignedJWT token = SignedJWT.parse(signer.sign(Map.of("sub", "ada")));

    assertThat(token.verify(new ECDSAVerifier(JWK.parse(signer.jwk()).toECKey()))).isTrue();
  }

  @ParameterizedTest
  @EnumSource(names = "SECP256K1", mode = EnumSource.Mode.EXCLUDE)
  void signatureOfAnotherClusterIsNotReturned(Algorithm algorithm) {
    AtomicReference<FakeCluster> current = new AtomicReference<>(cluster(1));
    Requests changing = (request, deadline) -> current.get().ask(request, deadline);
    JwtSigner signer = new JwtSigner(new ClusterKms(changing, NovaKms.DEADLINE), "k", algorithm);
    signer.jwk();

    current.set(cluster(2));

    assertThatThrownBy(() -> signer.sign(Map.of()))
        .isInstanceOf(NovaKmsException.UnexpectedKey.class);
  }

  private static FakeCluster cluster(int app) {
    return new FakeCluster(new FakeKeys(new byte[32], BigInteger.valueOf(app)));
  }
}
