package io.novakms.auth;

import static io.novakms.registry.Structs.wallet;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.model.SecretHash;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Wallet;
import io.novakms.proof.ClusterKeyStatement;
import io.novakms.testing.FakeTee;
import io.novakms.testing.Members;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The signatures that anyone can request from a node. */
class ResponseSignerTest {
  private final List<String> signed = new ArrayList<>();
  private Wallet wallet = Members.wallet(1);
  private final ResponseSigner signer =
      new ResponseSigner(
          new FakeTee(wallet, Members.KEY) {
            @Override
            public Wallet wallet() {
              return wallet;
            }

            @Override
            public String sign(String message) {
              signed.add(message);
              return "0x" + signed.size();
            }

            @Override
            public Optional<byte[]> attest(byte[] nonce, TeePublicKey key) {
              return Optional.of(nonce);
            }
          });

  @Test
  void endorsementIsSignedAgainOnlyForAnotherStatementOrWallet() {
    assertThat(List.of(0, 0, 1, 1)).map(this::endorse).containsExactly("0x1", "0x1", "0x2", "0x2");

    wallet = Members.wallet(2);

    assertThat(endorse(1)).isEqualTo("0x3");
  }

  @Test
  void attestationsShareOneSignatureOfTheKey() {
    signer.attestation(new byte[] {1});

    assertThat(signer.attestation(new byte[] {2}).orElseThrow().signature()).isEqualTo("0x1");
  }

  @Test
  void identityAndRemovalCoverTheNonceAndTheirClaim() {
    signer.identity("ab");
    signer.removal("cd", 7);

    assertThat(signed)
        .containsExactly("NovaKMS:Identity:ab:" + Members.KEY.hex(), "NovaKMS:Removed:cd:7");
  }

  private String endorse(int generation) {
    SecretHash hash = new SecretHash("ab".repeat(32));
    return signer
        .endorse(
            new ClusterKeyStatement(
                BigInteger.ONE, Members.wallet(8), hash, Members.wallet(9), generation))
        .signature();
  }
}
