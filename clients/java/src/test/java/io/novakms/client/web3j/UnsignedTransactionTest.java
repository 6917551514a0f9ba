package io.novakms.client.web3j;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.novakms.client.FakeKms;
import io.novakms.client.ToSign;
import java.util.ArrayList;
import org.junit.jupiter.api.Test;
import org.web3j.crypto.Hash;
import org.web3j.rlp.RlpEncoder;
import org.web3j.rlp.RlpList;
import org.web3j.rlp.RlpString;
import org.web3j.utils.Numeric;

/** The transaction types that web3j 4 cannot build or that nodes do not sign. */
class UnsignedTransactionTest {
  /** The digest of "a type 4 transaction" in signing.jsonl, computed with eth-account. */
  private static final String DIGEST =
      "c7c170030d01d4a30fd1556d7b06dc3cfcb915eccb06889ce642741c8f4b873a";

  @Test
  void typeFourKeepsItsDigest() {
    RlpList authorization =
        strings(
            "2105",
            "2b".repeat(20),
            "08",
            "",
            "b2384f7cb765dd8f839de85d512ac1acdd336ee5dafc5a0f33a7514dddab0fb2",
            "7aecc673bbb1959ba0e06211d2bd136d12507db1a4bf08e6b4ffb6a28f74b84e");
    RlpList fields =
        strings(
            "2105", "07", "0f4240", "3b9aca00", "015f90", "1a".repeat(20), "0de0b6b3a7640000", "");
    fields.getValues().add(new RlpList());
    fields.getValues().add(new RlpList(authorization));
    byte[] unsigned =
        Numeric.hexStringToByteArray("04" + Numeric.toHexStringNoPrefix(RlpEncoder.encode(fields)));
    assertThat(Numeric.toHexStringNoPrefix(Hash.sha3(unsigned))).isEqualTo(DIGEST);

    ToSign transaction = ToSign.transaction(UnsignedTransaction.fields(unsigned, 8453));

    assertThat(new FakeKms("seed").sign("k", transaction).digest()).contains(DIGEST);
  }

  @Test
  void blobTransactionIsRefused() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> UnsignedTransaction.fields(new byte[] {3, (byte) 0xc0}, 1))
        .withMessageContaining("type 3");
  }

  private static RlpList strings(String... hex) {
    RlpList list = new RlpList(new ArrayList<>());
    for (String item : hex) {
      list.getValues().add(RlpString.create(Numeric.hexStringToByteArray(item)));
    }
    return list;
  }
}
