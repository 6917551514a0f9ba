package io.novakms.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.client.NovaKmsException.UnexpectedKey;
import io.novakms.client.web3j.NovaKmsSigner;
import java.lang.reflect.Proxy;
import java.math.BigInteger;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.web3j.crypto.RawTransaction;

/** Mistakes with keys and signers fail, and say what to do. */
class MisuseTest {
  private static final BigInteger ONE = BigInteger.ONE;
  private static final String PAYEE = SigningContract.PAYEE;
  private static final Policy RULES =
      Policy.parse("{\"policy\": 1, \"allow\": [{\"message\": {\"prefix\": \"a\"}}]}");
  private static final String TYPED_DATA =
      """
      {"types": {"EIP712Domain": [{"name": "name", "type": "string"}],
                 "Vote": [{"name": "yes", "type": "bool"}]},
       "primaryType": "Vote", "domain": {"name": "app"}, "message": {"yes": true}}
      """;

  private final FakeKms kms = new FakeKms("seed");

  @Test
  void secretIsNotConvertedToTextImplicitly() {
    Value value = kms.setSecret("db", "hunter2").secret("db");

    for (Object secret : List.of(value, Optional.of(value), new CachedSecret(() -> value))) {
      assertThatThrownBy(() -> ("password=" + secret).length())
          .isInstanceOf(UnsupportedOperationException.class)
          .hasMessageContaining("use text()")
          .hasMessageNotContaining("hunter2");
    }
  }

  @Test
  void signatureOfAnotherKeyIsRefusedWithBothAddresses() {
    AtomicReference<NovaKms> cluster = new AtomicReference<>(kms);
    NovaKmsSigner signer = new NovaKmsSigner(delegatingTo(cluster), "k");
    List<Runnable> signings =
        List.of(
            () -> signer.sign(RawTransaction.createEtherTransaction(ONE, ONE, ONE, PAYEE, ONE), 1),
            () -> signer.signPrefixedMessage(new byte[1]),
            () -> signer.signTypedData(TYPED_DATA),
            () -> signer.signAuthorization(ONE, PAYEE, ONE));
    signings.forEach(Runnable::run);

    cluster.set(new FakeKms("another seed"));

    for (Runnable signing : signings) {
      assertThatThrownBy(signing::run)
          .isInstanceOf(UnexpectedKey.class)
          .hasMessageContainingAll(kms.checksumAddress("k"), cluster.get().checksumAddress("k"));
    }
  }

  @Test
  void pinnedAddressIsCheckedAtOnce() {
    String address = kms.checksumAddress("k");
    NovaKmsSigner signer = new NovaKmsSigner(kms, "k");

    assertThat(signer.expecting(address).expecting(" " + kms.address("k") + "\r\n"))
        .isSameAs(signer);
    assertThatThrownBy(() -> new NovaKmsSigner(kms, "k", RULES).expecting(address))
        .isInstanceOf(UnexpectedKey.class)
        .hasMessageContainingAll(address, kms.checksumAddress("k", RULES));
    assertThatIllegalArgumentException().isThrownBy(() -> signer.expecting(address.substring(1)));
  }

  @Test
  void checksumAddressIsThatOfWeb3j() {
    for (int i = 0; i < 20; i++) {
      String address = kms.address("k" + i);

      assertThat(address).isEqualTo(address.toLowerCase(Locale.ROOT));
      assertThat(kms.checksumAddress("k" + i))
          .isEqualTo(org.web3j.crypto.Keys.toChecksumAddress(address));
    }
  }

  private static NovaKms delegatingTo(AtomicReference<NovaKms> cluster) {
    return (NovaKms)
        Proxy.newProxyInstance(
            NovaKms.class.getClassLoader(),
            new Class<?>[] {NovaKms.class},
            (proxy, method, arguments) -> method.invoke(cluster.get(), arguments));
  }
}
