package io.novakms.bench;

import io.novakms.crypto.Keccak;
import io.novakms.model.Hex;
import java.nio.charset.StandardCharsets;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Typed data, transactions and policies near their limits, as fields of {@link CostlyRequests}. */
final class CostlyInputs {
  /** In mixed case, so that the node verifies its checksum. */
  static final String ADDRESS = "0x5aAeb6053F3E94C9b9A09f33669435E7Ef1BeAed";

  private static final String DOMAIN = "'chain_id':1,'verifying_contract':'" + ADDRESS + "'";
  private static final String PAYMENT = "'chain_id':1,'to':['" + ADDRESS + "'],'max_fee':99";

  private CostlyInputs() {}

  static String join(int count, IntFunction<String> element) {
    return IntStream.range(0, count).mapToObj(element).collect(Collectors.joining(","));
  }

  /** Each of 99 types refers to all others, so that each type's hash covers all declarations. */
  static String tangledTypes() {
    String a = "a".repeat(71);
    String b = "b".repeat(71);
    return typedData(
        join(98, i -> "'T" + i + "':[" + member(a, "M[]") + "," + member(b, "M[]") + "]")
            + (",'M':[" + join(98, i -> member("f" + i, "T" + i)) + "]"),
        join(98, i -> "'f" + i + "':{'" + a + "':[],'" + b + "':[]}"));
  }

  static String array(String type, int size, String value) {
    return typedData(
        "'M':[" + member("v", type + "[]") + "]", "'v':[" + join(size, i -> value) + "]");
  }

  /** An array below 58 levels of members with the longest names. */
  static String deepArray() {
    String name = "n".repeat(100);
    String message = "'" + name + "':[" + join(19_000, i -> "true") + "]";
    for (int i = 0; i < 58; i++) {
      message = "'" + name + "':{" + message + "}";
    }
    return typedData(
        ("'M':[" + member(name, "T0") + "],")
            + join(
                58, i -> "'T" + i + "':[" + member(name, i < 57 ? "T" + (i + 1) : "bool[]") + "]"),
        message);
  }

  static String transaction(String fields) {
    return "'transaction':{'chainId':1,'nonce':0,'gas':1,'gasPrice':1,'to':'%s'%s}"
        .formatted(ADDRESS, fields);
  }

  /** A different {@code number} gives a policy that the node has not parsed before. */
  static String policyOfTypes(int number) {
    String type =
        ("M(" + join(99, i -> "T" + (100 + i) + " f" + i) + ",bool n" + number + ")")
            + IntStream.range(100, 199)
                .mapToObj(i -> "T" + i + "(" + join(12, j -> "M " + (char) ('a' + j)) + ")")
                .collect(Collectors.joining());
    return policy("{'typed_data':{" + DOMAIN + ",'type':'" + type + "'}}");
  }

  static String policyOfNumbers(int number) {
    return policy(each("'one_of':[" + join(1_000, Integer::toString) + "," + number + "]"));
  }

  static String policyOfParameters(int number) {
    return policy(call(number, "f(" + join(1_500, i -> "int8") + ")", ""));
  }

  static String policyOfRepeatedRules(int number) {
    String rule = call(number, "f(bool" + "[]".repeat(3_000) + ")", "");
    return policy(join(100, i -> rule));
  }

  /** Each rule checks and charges all elements, which exceed the budget. */
  static String policyOfRules() {
    return "'policy':{'policy':1,'budgets':{'b':{'max':1,'seconds':60}},'allow':["
        + join(32, i -> each("'min':" + i + ",'charge':['b']"))
        + "]}";
  }

  /** Each rule decodes all of 3,900 words, and then fails at the last argument. */
  static String callUnderRules() {
    String function = "f(uint8[1][],uint8)";
    byte[] hash = Keccak.hash(function.getBytes(StandardCharsets.US_ASCII));
    String data =
        Hex.encode(hash).substring(0, 8)
            + "%064x%064x%064x".formatted(64, 99, 3_900)
            + "0".repeat(64 * 3_900);
    String arguments = ",'arguments':[{'each':{'each':{}}},{'max':1}]";
    return policy(join(32, i -> call(i, function, arguments)))
        + ("," + transaction(",'data':'0x" + data + "'"));
  }

  static String budgets() {
    return "'policy':{'policy':1,'budgets':{%s},'allow':[{'transaction':{%s,'max_value':1,'charge':[%s]}}]}"
        .formatted(
            join(8, i -> "'b" + i + "':{'max':1000000000,'seconds':86400}"),
            PAYMENT,
            join(8, i -> "'b" + i + "'"));
  }

  private static String typedData(String types, String message) {
    return "'typed_data':{'types':{%s},'primaryType':'M','domain':{'chainId':1,'verifyingContract':'%s'},'message':{%s}}"
        .formatted(types, ADDRESS, message);
  }

  private static String member(String name, String type) {
    return "{'name':'" + name + "','type':'" + type + "'}";
  }

  private static String each(String constraint) {
    return "{'typed_data':{%s,'type':'M(uint256[] v)','fields':{'v':{'each':{%s}}}}}"
        .formatted(DOMAIN, constraint);
  }

  private static String call(int maxValue, String function, String fields) {
    return "{'transaction':{%s,'max_value':%d,'function':'%s'%s}}"
        .formatted(PAYMENT, maxValue, function, fields);
  }

  private static String policy(String rules) {
    return "'policy':{'policy':1,'allow':[" + rules + "]}";
  }
}
