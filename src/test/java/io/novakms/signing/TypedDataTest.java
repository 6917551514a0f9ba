package io.novakms.signing;

import static io.novakms.testing.Refusals.assertRefusedAs;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.Keccak;
import io.novakms.crypto.StrictJson;
import io.novakms.model.Hex;
import io.novakms.model.KmsException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Hashes of typed data, and what is refused. */
class TypedDataTest {
  private static final String DOMAIN_TYPE =
      """
      "EIP712Domain": [{"name": "name", "type": "string"}, {"name": "version", "type": "string"},
        {"name": "chainId", "type": "uint256"}, {"name": "verifyingContract", "type": "address"}],
      """;

  private static final String DOMAIN =
      """
      "domain": {"name": "Ether Mail", "version": "1", "chainId": 1,
        "verifyingContract": "0xCcCCccccCCCCcCCCCCCcCcCccCcCCCcCcccccccC"},
      """;

  /** The example of EIP-712. */
  private static final String MAIL =
      """
      {"types": {%s
        "Person": [{"name": "name", "type": "string"}, {"name": "wallet", "type": "address"}],
        "Mail": [{"name": "from", "type": "Person"}, {"name": "to", "type": "Person"},
          {"name": "contents", "type": "string"}]},
       "primaryType": "Mail", %s
       "message": {
         "from": {"name": "Cow", "wallet": "0xCD2a3d9F938E13CD947Ec05AbC7FE734Df8DD826"},
         "to": {"name": "Bob", "wallet": "0xbBbBBBBbbBBBbbbBbbBbbbbBBbBbbbbBbBbbBBbB"},
         "contents": "Hello, Bob!"}}
      """
          .formatted(DOMAIN_TYPE, DOMAIN);

  /** As MetaMask's eth-sig-util has it for version 4. */
  private static final String MAIL_WITH_ARRAYS =
      """
      {"types": {%s
        "Person": [{"name": "name", "type": "string"}, {"name": "wallets", "type": "address[]"}],
        "Mail": [{"name": "from", "type": "Person"}, {"name": "to", "type": "Person[]"},
          {"name": "contents", "type": "string"}]},
       "primaryType": "Mail", %s
       "message": {
         "from": {"name": "Cow", "wallets": ["0xCD2a3d9F938E13CD947Ec05AbC7FE734Df8DD826",
           "0xDeaDbeefdEAdbeefdEadbEEFdeadbeEFdEaDbeeF"]},
         "to": [{"name": "Bob", "wallets": ["0xbBbBBBBbbBBBbbbBbbBbbbbBBbBbbbbBbBbbBBbB",
           "0xB0BdaBea57B0BDABeA57b0bdABEA57b0BDabEa57",
           "0xB0B0b0b0b0b0B000000000000000000000000000"]}],
         "contents": "Hello, Bob!"}}
      """
          .formatted(DOMAIN_TYPE, DOMAIN);

  private static final String COW =
      Hex.encode(Keccak.hash("cow".getBytes(StandardCharsets.US_ASCII)));

  /** Well formed, until a test changes it. */
  private final ObjectNode data = one("uint8", "1");

  @Test
  void mailIsSignedAsInEip712() {
    byte[] hash = digest(StrictJson.object(MAIL));

    assertThat(Hex.encode(hash))
        .isEqualTo("be609aee343fb3c4b28e1df9e632fca64fcfaede20f02e86244efddf30957bd2");
    assertThat(Hex.encode(Signatures.of(hash, COW)))
        .isEqualTo(
            "4355c47d63924e8a72e509b65029052eb6c299d53a04e167c5775fd466751c9d"
                + "07299936d304c153f6443dfa05f40ff007d72911b6f72307f996231605b915621c");
  }

  @Test
  void arraysAreHashedAsWalletsDo() {
    byte[] hash = digest(StrictJson.object(MAIL_WITH_ARRAYS));

    assertThat(Hex.encode(hash))
        .isEqualTo("a85c2e2b118698e88db68a8105b794a8cc7cec074e89ef991cb4f5f533819cc2");
    assertThat(Hex.encode(Signatures.of(hash, COW)))
        .isEqualTo(
            "65cbd956f2fae28a601bebc9b906cea0191744bd4c4247bcd27cd08f8eb6b71c"
                + "78efdf7a31dc9abee78f492292721f362d296cf86b4538e07b51303b67f749061b");
  }

  /** Libraries such as ethers leave the domain's type out. */
  @Test
  void typeOfTheDomainMayFollowFromIt() {
    ObjectNode mail = StrictJson.object(MAIL);
    mail.withObject("/types").remove("EIP712Domain");

    assertThat(digest(mail)).isEqualTo(digest(StrictJson.object(MAIL)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "uint8 | 255 | 00ff",
        "uint8 | \"0xff\" | 00ff",
        "uint256 | \"65535\" | ffff",
        "int8 | -128 | ff80",
        "int256 | \"-1\" | ffff",
        "int256 | 1 | 0001",
        "bool | true | 0001",
        "bool | false | 0000",
        "address | \"0x000000000000000000000000000000000000abcd\" | abcd"
      })
  void numbersAreWordsInTwosComplement(String type, String value, String end) {
    byte[] word = new byte[32];
    if (end.startsWith("ff") && value.contains("-")) {
      Arrays.fill(word, (byte) 0xff);
    }
    System.arraycopy(Hex.decode(end), 0, word, 30, 2);

    assertThat(digest(one(type, value))).isEqualTo(hashOfOne(type, word));
  }

  @Test
  void fixedBytesWithoutThePrefixAreSignedAsInTheLastRelease() {
    assertThat(digest(one("bytes2", "\"cafe\""))).isEqualTo(digest(one("bytes2", "\"0xcafe\"")));
  }

  @Test
  void bytesOfAFixedLengthStandAtTheLeftOfTheirWord() {
    byte[] word = Hex.decode("1122" + "00".repeat(30));

    assertThat(digest(one("bytes2", "\"0x1122\""))).isEqualTo(hashOfOne("bytes2", word));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "uint8 | 256",
        "uint8 | -1",
        "uint8 | \"0x100\"",
        "uint8 | 1.0",
        "uint8 | null",
        "uint8 | true",
        "uint256 | 9007199254740993",
        "uint256 | \"1 ether\"",
        "int8 | 128",
        "int8 | -129",
        "bool | 1",
        "bool | \"true\"",
        "string | 1",
        "string | null",
        "string | \"\\ud800\"",
        "bytes | \"0x1\"",
        "bytes | \"text\"",
        "bytes | \"cafe\"",
        "bytes[] | [\"cafe\"]",
        "bytes4 | \"0x112233\"",
        "bytes4 | \"0x1122334455\"",
        "address | \"0x00\"",
        "address | \"0xcD2a3d9F938E13CD947Ec05AbC7FE734Df8DD826\"",
        "address | 5",
        "uint8[] | 1",
        "uint8[] | [256]",
        "uint8[2] | [1]",
        "uint8[2][] | [[1, 2], [3]]",
        "One | {}",
        "One | null"
      })
  void valueThatIsNotOfItsTypeIsNamed(String type, String value) {
    assertRefused(one(type, value), "'typed_data.message.x");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "uint",
        "int",
        "uint7",
        "uint264",
        "bytes0",
        "bytes33",
        "Uint8",
        "uint8[0]",
        "uint8[",
        "uint8]",
        "uint8[-1]",
        "[]",
        "",
        "None",
        "uint8 x",
        "uint8[][][][][][][][][][][][][][][][][][][][][][][][][][][][][][][][][][][][][][][][][][][][][][][][][][][][][]"
      })
  void typeThatIsNoneIsNamed(String type) {
    assertRefused(one(type, "1"), "'typed_data.types.One.x'");
  }

  @ParameterizedTest
  @ValueSource(strings = {"uint256", "uint", "bytes99", "address", "a b", "a(", ""})
  void structMayNotBeCalledLikeSomethingElse(String name) {
    data.withObject("/types").putArray(name);

    assertRefused(data, "'typed_data.types." + name + "'");
  }

  @ParameterizedTest
  @ValueSource(strings = {"types", "primaryType", "domain", "message"})
  void partThatIsMissingIsNamed(String part) {
    data.remove(part);

    assertRefused(data, "'typed_data." + part + "' is missing");
  }

  @Test
  void whatNobodyAskedForIsNamed() {
    assertRefused(data.put("chainId", 1), "'typed_data.chainId'");

    ObjectNode domain = one("uint8", "1");
    domain.withObject("/domain").put("chainid", 1);
    assertRefused(domain, "'typed_data.domain.chainid'");
  }

  @Test
  void memberWithoutAValueIsNamed() {
    data.withObject("/message").remove("x");

    assertRefused(data, "'typed_data.message.x' is missing");
  }

  @Test
  void emptyDomainIsHashedAsAStructWithoutMembers() {
    data.putObject("domain").putNull("name");

    assertThat(digest(data))
        .isEqualTo(
            Keccak.hash(
                new byte[] {0x19, 1},
                Keccak.hash(text("EIP712Domain()")),
                Keccak.hash(text("One(uint8 x)"), Hex.decode("00".repeat(31) + "01"))));
  }

  @Test
  void ignoresUnlistedMembersOfNestedStructs() {
    ObjectNode mail = StrictJson.object(MAIL);
    mail.withObject("/message/from").put("age", 3).putNull("pet");

    assertThat(digest(mail)).isEqualTo(digest(StrictJson.object(MAIL)));
  }

  @Test
  void rejectsNullForADeclaredDomainMember() {
    ObjectNode mail = StrictJson.object(MAIL);
    mail.withObject("/domain").putNull("chainId");

    assertRefused(mail, "'typed_data.domain.chainId' is missing");
  }

  @Test
  void domainHasWhatItHasInEip712() {
    ArrayNode type = data.withObject("/types").putArray("EIP712Domain");
    type.addObject().put("name", "name").put("type", "bytes32");

    assertRefused(data, "'typed_data.types.EIP712Domain.name'");
  }

  @Test
  void domainIsNoMessage() {
    assertRefused(data.put("primaryType", "EIP712Domain"), "primaryType");
  }

  @Test
  void memberThatStandsTwiceIsRefused() {
    ((ArrayNode) data.at("/types/One")).addObject().put("name", "x").put("type", "uint8");

    assertRefused(data, "'typed_data.types.One[1].name'");
  }

  /** What a text of two megabytes may hold takes no node's memory or time. */
  @Test
  void valuesAndTypesAreBounded() {
    assertRefused(one("uint8[]", "[" + "1,".repeat(30_000) + "1]"), "values");
    assertRefused(
        one("uint8[][]", "[" + ("[" + "1,".repeat(200) + "1],").repeat(200) + "[]]"), "values");

    for (int i = 0; i < 100; i++) {
      data.withObject("/types").putArray("T" + i);
    }
    assertRefused(data, "'typed_data.types'");

    ObjectNode wide = one("uint8", "1");
    ArrayNode members = (ArrayNode) wide.at("/types/One");
    for (int i = 0; i < 2_000; i++) {
      members.addObject().put("name", "m" + i).put("type", "uint256");
    }
    assertRefused(wide, "'typed_data.types'");
  }

  private static byte[] digest(JsonNode data) {
    return TypedData.parse(data).input();
  }

  private static void assertRefused(JsonNode data, String words) {
    assertRefusedAs(KmsException.Kind.BAD_REQUEST, () -> digest(data)).hasMessageContaining(words);
  }

  /** A message with the one member x. */
  private static ObjectNode one(String type, String value) {
    ObjectNode data = StrictJson.object("{\"primaryType\": \"One\"}");
    data.putObject("types").putArray("One").addObject().put("name", "x").put("type", type);
    data.putObject("domain").put("name", "d");
    data.putObject("message").set("x", StrictJson.value(value));
    return data;
  }

  /** The same by hand. */
  private static byte[] hashOfOne(String type, byte[] word) {
    return Keccak.hash(
        new byte[] {0x19, 1},
        Keccak.hash(text("EIP712Domain(string name)"), text("d")),
        Keccak.hash(text("One(" + type + " x)"), word));
  }

  private static byte[] text(String text) {
    return Keccak.hash(text.getBytes(StandardCharsets.US_ASCII));
  }
}
