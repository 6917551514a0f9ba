package io.novakms.crypto;

import static io.novakms.testing.Refusals.assertRefusedAs;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.model.KmsException;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.UniqueElements;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

class CanonicalJsonTest {
  private static final ObjectMapper MAPPER = new ObjectMapper();

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      value = {
        "{ } | {}",
        "[ ] | []",
        "[{}, [], null, true, false] | [{},[],null,true,false]",
        "{\"b\": 1, \"a\": {\"d\": 2, \"c\": [3, {\"f\": 4, \"e\": 5}]}}"
            + "| {\"a\":{\"c\":[3,{\"e\":5,\"f\":4}],\"d\":2},\"b\":1}",
        "{\"a\": 1, \"\": 2, \"aa\": 3, \"B\": 4} | {\"\":2,\"B\":4,\"a\":1,\"aa\":3}",
        "[0, -1, 9223372036854775807, 123456789012345678901234567890]"
            + "| [0,-1,9223372036854775807,123456789012345678901234567890]",
        "\"a\\u0041\\/\" | \"aA/\""
      })
  void textIsTheOneBothSidesAgreeOn(String json, String canonical) throws IOException {
    assertThat(canonical(json)).isEqualTo(canonical);
  }

  @Test
  void onlyWhatJsonDemandsIsEscaped() {
    String text =
        "\u0000\u0001\b\t\n\u000b\f\r\u001f \"\\/\u007f\u0080é\u07ff\u0800\u2028\uffff\uD83D\uDD11";

    assertThat(canonical(JsonNodeFactory.instance.stringNode(text)))
        .isEqualTo(
            "\"\\u0000\\u0001\\b\\t\\n\\u000b\\f\\r\\u001f \\\"\\\\/\u007f\u0080é\u07ff\u0800\u2028\uffff\uD83D\uDD11\"");
  }

  /** The hash is that of Python's {@code json.dumps} with {@code ensure_ascii=False}. */
  @Test
  void everyCodePointHasItsFixedBytesInKeysAndValues() {
    int[] all =
        IntStream.rangeClosed(0, Character.MAX_CODE_POINT)
            .filter(point -> Character.getType(point) != Character.SURROGATE)
            .toArray();
    String text = new String(all, 0, all.length);

    assertThat(
            Sha256.hexOf(
                CanonicalJson.encode(JsonNodeFactory.instance.objectNode().put(text, text))))
        .isEqualTo("6df8e207391809e8e58a7c8a94b3c54d5abe7da977a583e87693c4d987286831");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "x"})
  void surrogatePairsSurviveTheEndOfEveryBuffer(String shift) {
    String text = shift + "\uD83D\uDD11".repeat(20_000);

    assertThat(canonical(JsonNodeFactory.instance.stringNode(text))).isEqualTo('"' + text + '"');
  }

  @Test
  void wholeNumbersKeepEveryDigitAndHaveNoExponent() {
    String large = "1" + "0".repeat(99);

    assertThat(canonical(StrictJson.value("[-0,-2147483649,-9223372036854775809," + large + "]")))
        .isEqualTo("[0,-2147483649,-9223372036854775809," + large + "]");
  }

  @Test
  void deepestValueThatAnyParserAcceptsIsWritten() {
    int depth =
        JsonMappers.DEFAULT.tokenStreamFactory().streamReadConstraints().getMaxNestingDepth();
    String json = "[".repeat(depth) + "]".repeat(depth);

    assertThat(canonical(JsonMappers.DEFAULT.readTree(json))).isEqualTo(json);
  }

  @Test
  void keysSortByCodePointAndNotByUtf16() {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    json.put("\uD83D\uDD11", 4).put("\uffff", 3).put("\ue000", 2).put("z", 1);

    assertThat(canonical(json)).isEqualTo("{\"z\":1,\"\ue000\":2,\"\uffff\":3,\"\uD83D\uDD11\":4}");
  }

  @Test
  void textLongerThanTheBufferIsWhole() {
    String text = "é".repeat(100_000) + "x".repeat(100_000);

    assertThat(canonical(JsonNodeFactory.instance.stringNode(text))).isEqualTo("\"" + text + "\"");
  }

  @ParameterizedTest
  @ValueSource(strings = {"1.5", "1.0", "1e2", "-0.0", "[{\"a\":0.1}]"})
  void fractionsAreRefused(String json) {
    assertRefusedAs(KmsException.Kind.BAD_REQUEST, () -> canonical(json));
  }

  @ParameterizedTest
  @ValueSource(strings = {"\ud800", "\udc00x", "x\ud83d", "\udd11\ud83d"})
  void halfASurrogatePairIsRefused(String text) {
    JsonNodeFactory json = JsonNodeFactory.instance;

    assertThatThrownBy(() -> canonical(json.stringNode(text))).isInstanceOf(KmsException.class);
    assertThatThrownBy(() -> canonical(json.objectNode().put(text, 1)))
        .isInstanceOf(KmsException.class);
  }

  @Test
  void whatIsNoJsonIsRefused() {
    assertThatThrownBy(() -> canonical(JsonNodeFactory.instance.binaryNode(new byte[1])))
        .isInstanceOf(KmsException.class);
    assertThatThrownBy(() -> canonical(JsonNodeFactory.instance.missingNode()))
        .isInstanceOf(KmsException.class);
  }

  @Property
  void orderOfTheKeysDoesNotMatterAndNothingIsLost(
      @ForAll @UniqueElements List<Integer> keys, @ForAll BigInteger value) throws IOException {
    ObjectNode ascending = JsonNodeFactory.instance.objectNode();
    ObjectNode descending = JsonNodeFactory.instance.objectNode();
    for (int i = 0; i < keys.size(); i++) {
      ascending.put("k" + keys.get(i), value);
      descending.put("k" + keys.get(keys.size() - 1 - i), value);
    }

    assertThat(canonical(ascending)).isEqualTo(canonical(descending));
    assertThat(MAPPER.writeValueAsString(MAPPER.readTree(canonical(ascending))))
        .isEqualTo(canonical(ascending));
  }

  @Test
  void keyAboveTheBasicPlaneSortsLastAlsoIfItComesLast() {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    json.put("\uffff", 1).put("\uD83D\uDD11", 2);

    assertThat(canonical(json)).isEqualTo("{\"\uffff\":1,\"\uD83D\uDD11\":2}");
  }

  private static String canonical(String json) throws IOException {
    return canonical(MAPPER.readTree(json));
  }

  private static String canonical(JsonNode json) {
    return new String(CanonicalJson.encode(json), StandardCharsets.UTF_8);
  }
}
