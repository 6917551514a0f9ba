package io.novakms.signing;

import static io.novakms.testing.Refusals.assertRefusedAs;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.Keccak;
import io.novakms.crypto.StrictJson;
import io.novakms.crypto.WalletKey;
import io.novakms.model.Hex;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import java.math.BigInteger;
import java.security.SignatureException;
import java.util.Arrays;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.web3j.crypto.SignedRawTransaction;
import org.web3j.crypto.TransactionDecoder;
import org.web3j.crypto.transaction.type.Transaction1559;
import org.web3j.crypto.transaction.type.Transaction2930;
import org.web3j.rlp.RlpDecoder;
import org.web3j.rlp.RlpEncoder;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** What becomes of the fields of a transaction, and which are refused. */
class EthereumTransactionTest {
  private static final String TO = "0x3535353535353535353535353535353535353535";
  private static final byte[] SHORTEST_SIGNATURE = Hex.decode("%064x%064x1b".formatted(1, 1));

  /** The example of EIP-155. */
  @Test
  void legacyTransactionIsThatOfEip155() {
    EthereumTransaction transaction =
        parse(
            """
            {"chain_id": 1, "nonce": 9, "gas_price": "20000000000", "gas_limit": "0x5208",
             "to": "0x3535353535353535353535353535353535353535", "value": "1000000000000000000",
             "data": "0x"}
            """);

    assertThat(Hex.encode(transaction.input()))
        .isEqualTo("daf5a779ae972f972197303d7b574746c7ef83eadac0f2791ad23db92e4c8e53");
    assertThat(signed(transaction, "46".repeat(32)))
        .isEqualTo(
            "f86c098504a817c800825208943535353535353535353535353535353535353535880de0b6b3a7640000"
                + "8025a028ef61340bd939bc2195fe537567866003e1a15d3c71ff63e1590620aa636276a067cbe9d8"
                + "997f761aecb703304b3800ccf555c9f3dc64214b297fb1966a3b6d83");
  }

  /** The example of go-ethlibs, which ethereumjs tests, too. */
  @ParameterizedTest
  @ValueSource(strings = {"storage_keys", "storageKeys"})
  void transactionWithGasPriceAndAccessListIsThatOfEip2930(String keys) {
    EthereumTransaction transaction =
        parse(
            """
            {"kind": "structured", "chain_id": "0x796f6c6f763378", "nonce": "0x0",
             "gas_price": "0x3b9aca00", "gas_limit": "0x62d4",
             "to": "0xdf0a88b2b68c673713a8ec826003676f272e3573", "value": "0x1", "data": "0x",
             "access_list": [{"address": "0x0000000000000000000000000000000000001337",
               "%s": ["0x0000000000000000000000000000000000000000000000000000000000000000"]}]}
            """
                .formatted(keys));

    String raw =
        signed(transaction, "fad9c8855b740a0b7ed4c221dbad0f33a83a49cad6b3fe8d5817ac83d38b6a19");

    assertThat(raw)
        .isEqualTo(
            "01f8a587796f6c6f76337880843b9aca008262d494df0a88b2b68c673713a8ec826003676f272e357301"
                + "80f838f7940000000000000000000000000000000000001337e1a0"
                + "0".repeat(64)
                + "80a0294ac94077b35057971e6b4b06dfdf55a6fbed819133a6c1d31e187f1bca938d"
                + "a00be950468ba1c25a5cb50e9f6d8aa13c8cd21f24ba909402775b262ac76d374d");
    assertThat(Hex.encode(Keccak.hash(Hex.decode(raw))))
        .isEqualTo("bbd570a3c6acc9bb7da0d5c0322fe4ea2a300db80226f7df4fef39b2d6649eec");
  }

  /** Examples of ethereumjs for EIP-1559. */
  @ParameterizedTest
  @CsvSource({
    "819, 43203529, 35552, 75853, 121212,"
        + " 02f870821e8e8203338301284d8301d97c828ae094000000000000000000000000000000000000aaaa"
        + "8402933bc980c080a0d067f2167008c59219652f91cbf8788dbca5f771f6e91e2b7657e85b78b472e0"
        + "a01d305af9fe81fdba43f0dfcd400ed24dcace0a7e30d4e85701dcaaf484cd079e",
    "353, 61901619, 32593, 38850, 136295,"
        + " 02f86f821e8e8201618297c283021467827f5194000000000000000000000000000000000000aaaa"
        + "8403b08b3380c001a004205678f13fc1d7b10feea6513dfa76e24418b6e08097d95c6f93a3b64e536d"
        + "a01d45ad61bfece43862de2cce7d2575a8c1d08c26c87f3cb5f26d7b0be54a91b2"
  })
  void transactionWithTwoFeesIsThatOfEip1559(
      long nonce, long value, long gas, long priorityFee, long maxFee, String raw) {
    ObjectNode fields =
        eip1559()
            .put("chain_id", 7822)
            .put("nonce", nonce)
            .put("value", value)
            .put("gas_limit", gas)
            .put("max_priority_fee_per_gas", priorityFee)
            .put("max_fee_per_gas", maxFee)
            .put("to", "0x000000000000000000000000000000000000aaaa");

    assertThat(
            signed(
                EthereumTransaction.parse(fields),
                "8f2a55949038a9610f50fb23b5883af3b4ecb3c3bb792cbcefbd1542c692be63"))
        .isEqualTo(raw);
  }

  /** Whatever is asked for is what a decoder reads, and the sender is who signed. */
  @Test
  void transactionsHoldWhatWasAskedFor() throws SignatureException {
    Random random = new Random(1559);
    String key = "5a".repeat(32);
    String sender = WalletKey.of(Hex.decode(key), CryptoProviders.available()).wallet().address();
    for (int i = 0; i < 500; i++) {
      ObjectNode fields = i % 3 == 0 ? eip1559() : legacy();
      BigInteger value = new BigInteger(random.nextInt(257), random);
      byte[] data = new byte[random.nextInt(100)];
      random.nextBytes(data);
      long chainId = 1 + (random.nextLong() >>> (2 + random.nextInt(61)));
      fields
          .put("chain_id", Long.toString(chainId))
          .put("nonce", "" + new BigInteger(random.nextInt(64), random))
          .put("value", "0x" + value.toString(16))
          .put("data", Hex.encodePrefixed(data));
      if (i % 3 == 1) {
        fields.putArray("access_list");
      }
      EthereumTransaction transaction = EthereumTransaction.parse(fields);

      SignedRawTransaction read =
          (SignedRawTransaction) TransactionDecoder.decode("0x" + signed(transaction, key));

      assertThat(read.getNonce()).isEqualTo(new BigInteger(fields.get("nonce").stringValue()));
      assertThat(read.getValue()).isEqualTo(value);
      assertThat(read.getTo()).isEqualTo(TO);
      assertThat(Hex.decode(read.getData())).isEqualTo(data);
      assertThat(read.getGasLimit()).isEqualTo(21_000);
      if (i % 3 == 0) {
        Transaction1559 typed = (Transaction1559) read.getTransaction();
        assertThat(typed.getChainId()).isEqualTo(chainId);
        assertThat(typed.getMaxFeePerGas()).isEqualTo(7);
        assertThat(typed.getMaxPriorityFeePerGas()).isEqualTo(5);
      } else if (i % 3 == 1) {
        assertThat(((Transaction2930) read.getTransaction()).getChainId()).isEqualTo(chainId);
      } else {
        assertThat(read.getChainId()).isEqualTo(chainId);
        assertThat(read.getGasPrice()).isEqualTo(9);
        assertThat(read.getFrom()).isEqualTo(sender);
      }
    }
  }

  @Test
  void contractIsCreatedWhereNobodyIsNamed() {
    ObjectNode fields = eip1559().put("data", "0x6000");
    fields.putNull("to");

    String raw = signed(EthereumTransaction.parse(fields), "5a".repeat(32));

    assertThat(TransactionDecoder.decode("0x" + raw).getTo()).isIn("0x", "", null);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "chain_id",
        "nonce",
        "gas_limit",
        "to",
        "max_fee_per_gas",
        "max_priority_fee_per_gas"
      })
  void fieldThatIsMissingIsNamed(String name) {
    ObjectNode fields = eip1559();
    fields.remove(name);

    assertRefused(fields, "'transaction." + name + "' is missing");
  }

  @ParameterizedTest
  @ValueSource(strings = {"gas_price ", "Nonce", "maxFeePerBlobGas", "calldata"})
  void fieldThatIsUnknownIsNamed(String name) {
    assertRefused(eip1559().put(name, 1), "'transaction." + name + "'");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{\"type\": \"eip1559\"}",
        "{\"type\": null, \"gasPrice\": null, \"accessList\": null, \"sig\": null}",
        "{\"value\": null, \"data\": null}",
        "{\"input\": \"0x\"}",
        "{\"accessList\": [], \"authorizationList\": []}"
      })
  void nullAndRedundantFieldsChangeNothing(String more) {
    ObjectNode fields = eip1559().setAll(StrictJson.object(more));

    assertThat(EthereumTransaction.parse(fields).input())
        .isEqualTo(EthereumTransaction.parse(eip1559()).input());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{\"gas\": 21000} | 'transaction.gas_limit' and 'gas' are the same field",
        "{\"input\": \"0x01\"} | 'transaction.data' and 'input' are the same field",
        "{\"type\": 0} | 'transaction.max_fee_per_gas' is not part of a transaction of type 0",
        "{\"type\": 2, \"gasPrice\": 1} | 'transaction.gasPrice' is not part",
        "{\"type\": 2, \"authorizationList\": [{}]} | 'transaction.authorizationList' is not part",
        "{\"type\": 4, \"authorizationList\": []} | authorizationList' must not be empty",
        "{\"type\": 4, \"to\": null, \"data\": \"0x00\"} | 'transaction.to' is missing"
      })
  void rejectsFieldsThatContradictEachOther(String more, String words) {
    assertRefused(eip1559().setAll(StrictJson.object(more)), words);
  }

  @Test
  void namedTypeDecidesBetweenLegacyAndAccessList() {
    ObjectNode emptyList = legacy().put("type", 0);
    emptyList.putArray("accessList");

    assertThat(EthereumTransaction.parse(emptyList).type()).isEqualTo(TransactionType.LEGACY);
    assertThat(signed(EthereumTransaction.parse(legacy().put("type", "0x1")), "5a".repeat(32)))
        .startsWith("01");
  }

  @ParameterizedTest
  @CsvSource({
    "1, , true",
    ", 1, true",
    ", 28, true",
    "1, 28, true",
    "0, 28, false",
    ", 29, false",
    ", 2, false"
  })
  void authorizationGivesItsParityAsYParityOrV(Integer yParity, Integer v, boolean isAccepted) {
    if (isAccepted) {
      assertThat(EthereumTransaction.parse(authorizing(yParity, v)).input())
          .isEqualTo(EthereumTransaction.parse(authorizing(1, null)).input())
          .isNotEqualTo(EthereumTransaction.parse(authorizing(0, null)).input());
    } else {
      assertRefused(authorizing(yParity, v), "'transaction.authorizationList[0].v'");
    }
  }

  private static ObjectNode authorizing(Integer yParity, Integer v) {
    ObjectNode fields = eip1559();
    ObjectNode entry = fields.putArray("authorizationList").addObject();
    entry.put("chainId", 0).put("address", TO).put("nonce", 0).put("r", 1).put("s", 2);
    entry.put("yParity", yParity).put("v", v);
    return fields;
  }

  @Test
  void gasPriceAndMaxFeeExcludeEachOther() {
    assertRefused(eip1559().put("gas_price", 1), "'transaction.max_");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "kind | \"raw\"",
        "chain_id | 0",
        "chain_id | \"0x0\"",
        "chain_id | -1",
        "chain_id | 1.0",
        "chain_id | true",
        "chain_id | null",
        "chain_id | \"\"",
        "chain_id | \"0x\"",
        "chain_id | \"1e3\"",
        "chain_id | \" 1\"",
        "chain_id | \"01\"",
        "chain_id | 9007199254740992",
        "chain_id | \"9223372036854775772\"",
        "nonce | \"18446744073709551615\"",
        "gas_limit | 0",
        "gas_limit | \"18446744073709551616\"",
        "max_fee_per_gas | -1",
        "max_priority_fee_per_gas | 8",
        "value | -1",
        "value | 1.5",
        "value | \"115792089237316195423570985008687907853269984665640564039457584007913129639936\"",
        "data | \"0x0\"",
        "data | 12",
        "to | null",
        "to | \"\"",
        "to | \"0x35\"",
        "to | \"0xCd2a3d9F938E13CD947Ec05AbC7FE734Df8DD826\"",
        "access_list | {}",
        "type | 3",
        "type | \"eip4844\"",
        "from | \"0x35\"",
        "access_list | [{}]",
        "access_list | [[]]",
        "access_list | [{\"address\": \"0x3535353535353535353535353535353535353535\"}]",
        "access_list | [{\"address\": \"0x3535353535353535353535353535353535353535\","
            + " \"storage_keys\": [\"0x00\"]}]",
        "access_list | [{\"address\": \"0x3535353535353535353535353535353535353535\","
            + " \"storage_keys\": [], \"storageKeys\": []}]"
      })
  void fieldThatIsOutOfRangeIsNamed(String name, String value) {
    ObjectNode fields = eip1559();
    fields.set(name, StrictJson.value(value));

    assertRefused(fields, "'transaction." + name);
  }

  @Test
  void onlyAnObjectIsATransaction() {
    assertThatExceptionOfType(KmsException.class)
        .isThrownBy(() -> EthereumTransaction.parse(StrictJson.value("\"0x02\"")))
        .withMessage("'transaction' has to be a JSON object");
  }

  @Test
  void transactionThatNoNodeOfEthereumTakesIsNotSigned() {
    ObjectNode fields = eip1559();
    int most = EthereumTransaction.MAX_BYTES - 200;
    assertThat(EthereumTransaction.parse(fields.put("data", "0x" + "11".repeat(most))).length())
        .isGreaterThan(most);

    fields.put("data", "0x" + "11".repeat(EthereumTransaction.MAX_BYTES));

    assertRefusedAs(Kind.TOO_LARGE, () -> EthereumTransaction.parse(fields));
  }

  /** The sizes put both the list and the whole on each side of every change of their prefixes. */
  @Test
  void listsOfAnyLengthAreEncodedAsWeb3jEncodesThem() {
    for (int keys : new int[] {0, 1, 2, 6, 7, 8, 1_980, 1_986, 3_000}) {
      for (int dataBytes = 0; dataBytes < 40; dataBytes += keys < 10 ? 1 : 20) {
        ObjectNode fields = eip1559().put("data", "0x" + "11".repeat(dataBytes));
        if (keys > 0) {
          ArrayNode slots =
              fields
                  .putArray("access_list")
                  .addObject()
                  .put("address", TO)
                  .putArray("storage_keys");
          IntStream.range(0, keys).forEach(i -> slots.add("0x%064x".formatted(i)));
        }
        byte[] signed = EthereumTransaction.parse(fields).signed(SHORTEST_SIGNATURE);
        byte[] list = Arrays.copyOfRange(signed, 1, signed.length);

        assertThat(RlpEncoder.encode(RlpDecoder.decode(list).getValues().getFirst()))
            .isEqualTo(list);
      }
    }
  }

  /** Cut at a length, whatever a caller calls a field. */
  @Test
  void messagesStayShort() {
    assertThatExceptionOfType(KmsException.class)
        .isThrownBy(() -> EthereumTransaction.parse(eip1559().put("x".repeat(4000), 1)))
        .satisfies(e -> assertThat(e.getMessage()).hasSizeLessThan(400));
  }

  private static void assertRefused(ObjectNode fields, String words) {
    assertRefusedAs(Kind.BAD_REQUEST, () -> EthereumTransaction.parse(fields))
        .hasMessageContaining(words);
  }

  private static ObjectNode common() {
    return StrictJson.object("{}")
        .put("chain_id", 1)
        .put("nonce", 0)
        .put("gas_limit", 21_000)
        .put("to", TO)
        .put("value", 0)
        .put("data", "0x");
  }

  private static ObjectNode eip1559() {
    return common().put("max_fee_per_gas", 7).put("max_priority_fee_per_gas", 5);
  }

  private static ObjectNode legacy() {
    return common().put("gas_price", 9);
  }

  private static EthereumTransaction parse(String json) {
    return EthereumTransaction.parse(StrictJson.object(json));
  }

  private static String signed(EthereumTransaction transaction, String key) {
    return Hex.encode(transaction.signed(Signatures.of(transaction.input(), key)));
  }
}
