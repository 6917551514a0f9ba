package io.novakms.signing;

import static io.novakms.testing.Refusals.assertRefusedAs;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.StrictJson;
import io.novakms.model.KmsException.Kind;
import java.util.Collections;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/**
 * Ambiguous or oversized input that only one check refuses. In the JSON texts, {@code '} stands for
 * a quotation mark and {@code @} for an address.
 */
class SigningSafeguardsTest {
  private static final String AUTHORIZATION = "{'chainId':1,'address':@,'nonce':0,'r':1,'s':2,%s}";

  @Test
  void longListThatFitsIsAccepted() {
    String entries = copies(1_000, AUTHORIZATION.formatted("'v':27"));

    assertThat(transaction("'to':@,'authorization_list':[" + entries + "]").type())
        .isEqualTo(TransactionType.EIP7702);
  }

  @ParameterizedTest
  @ValueSource(strings = {"0", "false", "[]", "'0x0'"})
  void malformedRecipientDoesNotCreateAContract(String to) {
    assertThat(transaction("'data':'0x60','to':'0x'").to()).isEmpty();

    assertRefusedAs(Kind.BAD_REQUEST, () -> transaction("'data':'0x60','to':" + to));
  }

  @ParameterizedTest
  @ValueSource(strings = {"'v':26", "'v':29", "'v':27,'yParity':1", "'yParity':2"})
  void authorizationWithAnInvalidParityIsRefused(String parity) {
    String members = "'to':@,'authorization_list':[" + AUTHORIZATION + "]";
    assertThat(transaction(members.formatted("'v':27,'yParity':0")).input())
        .isEqualTo(transaction(members.formatted("'v':0")).input());

    assertRefusedAs(Kind.BAD_REQUEST, () -> transaction(members.formatted(parity)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"'chainId':2", "'gasLimit':2"})
  void equalDataAndInputExcuseNoOtherRepeatedField(String repeated) {
    String members = "'to':@,'data':'0x60','input':'0x60'";
    assertThat(transaction(members).data()).containsExactly(0x60);

    assertRefusedAs(Kind.BAD_REQUEST, () -> transaction(members + "," + repeated));
  }

  @ParameterizedTest
  @ValueSource(strings = {"{'A':'bool x'}", "{'A':{}}", "{'B':[]}"})
  void primaryTypeWithoutAListOfMembersIsRefused(String types) {
    assertThat(typedData("{'A':[]}").encodedType()).isEqualTo("A()");

    assertRefusedAs(Kind.BAD_REQUEST, () -> typedData(types));
  }

  @Test
  void recursiveTypeIsEncodedOnce() {
    assertThat(typedData("{'A':[{'name':'x','type':'A[]'}]}").encodedType()).isEqualTo("A(A[] x)");
  }

  @Test
  void fixedArrayMustHaveItsLength() {
    String data =
        "{'types':{'A':[{'name':'x','type':'uint8[2]'}]},'primaryType':'A','domain':{},"
            + "'message':{'x':%s}}";
    assertThat(TypedData.parse(json(data.formatted("[1,2]"))).input()).hasSize(32);

    assertRefusedAs(Kind.BAD_REQUEST, () -> TypedData.parse(json(data.formatted("[1,2,3]"))));
  }

  @Test
  void bytesThatAreNotTextAreRefused() {
    String types = "{'A':[{'name':'x','type':'%s'}]}";
    assertThat(typedData(types.formatted("bytes[]")).input()).hasSize(32);

    assertRefusedAs(Kind.BAD_REQUEST, () -> typedData(types.formatted("bytes")));
  }

  @Test
  void emptyTextIsTheOnlyBytesValueWithoutAPrefix() {
    String data =
        "{'types':{'A':[{'name':'x','type':'bytes'}]},'primaryType':'A','domain':{},"
            + "'message':{'x':'%s'}}";
    assertThat(TypedData.parse(json(data.formatted(""))).input())
        .isEqualTo(TypedData.parse(json(data.formatted("0x"))).input());

    assertRefusedAs(Kind.BAD_REQUEST, () -> TypedData.parse(json(data.formatted("ab"))));
  }

  private static TypedData typedData(String types) {
    return TypedData.parse(
        json("{'types':" + types + ",'primaryType':'A','domain':{},'message':{'x':[]}}"));
  }

  private static EthereumTransaction transaction(String members) {
    String required = "'chain_id':1,'nonce':0,'gas':1,'maxFeePerGas':1,'maxPriorityFeePerGas':1";
    return EthereumTransaction.parse(json("{" + required + "," + members + "}"));
  }

  private static String copies(int count, String element) {
    return String.join(",", Collections.nCopies(count, element));
  }

  private static JsonNode json(String text) {
    return StrictJson.value(text.replace("@", "'0x" + "ab".repeat(20) + "'").replace('\'', '"'));
  }
}
