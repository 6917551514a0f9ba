package io.novakms.policy;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;

/**
 * Generates the texts of valid and invalid policies on which the node and all clients must agree.
 * In its templates, {@code '} stands for a quotation mark and {@code @} for an address.
 */
final class PolicyCorpus {
  private static final String ADDRESS = "0x" + "ab".repeat(20);
  private static final String BUDGET = "'budgets':{'b':{'max':5,'seconds':60}},";
  private static final String RATIO = "'min_ratio':{'of':1,'times':4,'per':2}";

  private final Set<String> texts = new LinkedHashSet<>();

  private PolicyCorpus() {}

  /** Returns the same distinct texts on every call. */
  static List<String> generate() {
    PolicyCorpus corpus = new PolicyCorpus();
    corpus.integers();
    corpus.signatures();
    corpus.structs();
    corpus.constraints();
    corpus.values();
    corpus.depths();
    corpus.budgets();
    corpus.callers();
    corpus.edits(PolicyVectors.AGENTS);
    return List.copyOf(corpus.texts);
  }

  /** Returns the texts for the members of the extension {@code bounded_policies}. */
  static List<String> generateBounded() {
    PolicyCorpus corpus = new PolicyCorpus();
    corpus.boundedTypes();
    corpus.boundedValues();
    corpus.ratioPositions();
    corpus.wildcards();
    corpus.edits(PolicyVectors.BOUNDED);
    return List.copyOf(corpus.texts);
  }

  private void boundedTypes() {
    for (String type :
        words("uint8 uint256 int256 address bytes16 bytes32 bytes uint8[] (uint8)")) {
      for (String constraint : words("{'max_seconds_ahead':300} {'halves':[{},{}]} {RATIO}")) {
        pair(type, constraint);
        member(type + " a,uint8 b)", constraint.replace("RATIO", RATIO));
      }
      call("'function':'f(uint8," + type + ")','arguments':[{" + RATIO + "},{}]");
    }
    for (String other :
        words("'min':1 'max':1 'charge':['b'] 'one_of':[1] 'halves':[{},{}] 'each':{}")) {
      pair("uint8", "{'max_seconds_ahead':1," + other + "}");
      pair("uint8", "{RATIO," + other + "}");
      pair("bytes32", "{'halves':[{},{}]," + other + "}");
      pair("bytes32", "{'halves':[{},{" + other + "}]}");
    }
    pair("uint8", "{RATIO,'max_seconds_ahead':'0x10','min':1,'max':2,'charge':['b']}");
    for (int outer : List.of(14, 15)) {
      argument(
          "bytes32" + "[]".repeat(outer), nested("{'each':", "{'halves':[{},{}]}", "}", outer));
    }
  }

  private void boundedValues() {
    String highest = "'0x" + "f".repeat(64) + "' '0x1" + "0".repeat(64) + "'";
    for (String number :
        words("0 -0 1 2 -1 1.0 '01' '0x1' '' null true 31622400 31622401 4294967297 " + highest)) {
      argument("uint8", "{'max_seconds_ahead':" + number + "}");
      pair("uint8", "{'min_ratio':{'of':" + number + ",'times':4,'per':2}}");
      pair("uint8", "{'min_ratio':{'of':1,'times':" + number + ",'per':2}}");
      pair("uint8", "{'min_ratio':{'of':1,'times':4,'per':" + number + "}}");
    }
    for (String ratio :
        words(
            "{} null [] 1 {'of':1,'times':1} {'of':1,'per':1} {'times':1,'per':1}"
                + " {'of':1,'times':1,'per':1,'max':1}")) {
      pair("uint8", "{'min_ratio':" + ratio + "}");
    }
    for (String halves :
        words(
            "[] [{}] [{},{},{}] {} null [null,{}] {'0':{},'1':{}} [{'max':2},{'max':1}]"
                + " [{'max':1},{'max':2}] [{'max':'0xF'},{}] [{'max':'0x1Z'},{}] [{RATIO},{}]"
                + " [{'one_of':['0x02',1]},{'max_seconds_ahead':1}] [{'one_of':['self']},{}]")) {
      String wide = halves.replace("0xF", "0x" + "f".repeat(32)).replace("Z", "0".repeat(32));
      pair("bytes32", "{'halves':" + wide + "}");
    }
  }

  private void ratioPositions() {
    String both = "[{" + RATIO + "},{}]";
    for (String type : words("(uint8,uint8) uint8[2] uint8[] (uint8,bool)")) {
      pair(type, "{'items':" + both + "}");
      pair(type + "[]", "{'each':{'items':" + both + "}}");
    }
    pair("uint8[]", "{'each':{RATIO}}");
    pair("(uint8)", "{'items':[{RATIO}]}");
    pair("bytes", "{'call':{'function':'g(uint8)','arguments':[{RATIO}]}}");
    String call = "{'call':{'function':'g(uint8,uint8)','arguments':" + both + "}}";
    argument("bytes", call);
    member("bytes a)", call);
    member("B a)B(uint8 x,uint8 y)", "{'fields':{'x':{" + RATIO + "}}}");
  }

  private void wildcards() {
    String template = "{'transaction':{'chain_id':%s,'to':%s,'max_value':%s,'max_fee':1%s}}";
    String function = ",'function':'f(uint8)'";
    for (String rest :
        List.of(
            "",
            function,
            function + ",'charge':['b']",
            function + ",'arguments':[{'min':1}]",
            function + ",'arguments':[{'charge':['b']}]",
            function + ",'nonce_limit':{'base':1}",
            ",'function':'f(bytes32)','arguments':[{'halves':[{},{'charge':['b']}]}]")) {
      for (String value : words("0 '0x00' 1")) {
        rule(template.formatted("'any'", "[@]", value, rest));
        rule(template.formatted("1", "'any'", value, rest));
        rule(template.formatted("'any'", "'any'", value, rest));
      }
    }
    for (String any : words("'Any' 'ANY' 'any\\n' ['any'] ['any',@] '*' 0 [] @")) {
      rule(template.formatted(any, "[@]", 0, function));
      rule(template.formatted(1, any, 0, function));
    }
    rule("{'typed_data':{'chain_id':'any','verifying_contract':@,'type':'A()'}}");
    rule("{'typed_data':{'chain_id':1,'verifying_contract':'any','type':'A()'}}");
    rule(
        String.join(
            ",",
            template.formatted(9, "[@]", 0, function),
            template.formatted("'any'", "[@]", 0, function),
            template.formatted(9, "'any'", 0, function)));
  }

  /** Adds a constraint on the first of two parameters, of which the second is an integer. */
  private void pair(String type, String constraint) {
    call(
        "'function':'f("
            + type
            + ",uint8)','arguments':["
            + constraint.replace("RATIO", RATIO)
            + ",{}]");
  }

  private void integers() {
    String zeros = "0".repeat(5000);
    for (String number :
        words(
            "0 -0 1 -1 01 1.0 -0.0 1e0 1E2 0e0 255 256 9007199254740991 9007199254740992 true null"
                + " [] {} '' '0' '-0' '00' '0x' '0x0' '0X0' '0xFf' '0x100' '1.0' '+1' '1\\n' '0b1'"
                + " '\\u0031' '\\u0661' '0x\\n' '0x-1' 'self'")) {
      add("{'policy':1,'callers':{'min_version':%s}}", number);
      argument("uint8", "{'min':" + number + "}");
    }
    for (String number : List.of(zeros + "7", "0x" + zeros + "7", "9".repeat(77), "9".repeat(78))) {
      add("{'policy':1,'callers':{'min_version':'%s'}}", number);
    }
    for (String version : words("'1' '01' '0x1' 1.0 0 2 -0")) {
      add("{'policy':%s,'callers':{'min_version':1}}", version);
    }
  }

  private void signatures() {
    for (String type :
        words(
            "uint int8 int7 uint0 uint256 uint257 bytes0 bytes1 bytes32 bytes33 byte function fixed"
                + " fixed8x1 fixed8x0 ufixed256x80 ufixed256x81 ufixed7x1 () (()) (bool) (bool,)"
                + " bool[0] bool[01] bool[1] uint8[1000000] uint8[99999999999999999999999] bool[-1]"
                + " bool[][2][] address_ Address string1 bool$ (bytes,(bool,string)[])[3]")) {
      call("'function':'f(" + type + ")'");
    }
    for (int depth : List.of(32, 33)) {
      call("'function':'f(" + "(".repeat(depth) + "bool" + ")".repeat(depth) + ")'");
    }
    for (String name : List.of("$", "_", "9", "a.b", "a:b", "\\u00e9", "f".repeat(101))) {
      call("'function':'" + name + "()'");
    }
    call("'function':'f(bool" + "[]".repeat(2000) + ")'");
    call("'function':'f()','arguments':[]");
  }

  private void structs() {
    for (String name :
        words(
            "uint uint7 uint256 int int0 bytes bytes0 bytes99 address bool string function fixed"
                + " uintx Uint A:B :A A: $ _ 1A A.B EIP712Domain constructor __proto__")) {
      typed(name + "(bool a)", "");
      typed("A(" + name + " a)" + name + "(bool b)", ",'fields':{'a':{'fields':{'b':{}}}}");
      typed("A(bool " + name + ")", ",'fields':{'" + name + "':{}}");
    }
    for (String type :
        words(
            "uint8[999999] uint8[1000000] uint8[0] uint8[01] uint8[][3] function fixed128x18 (bool)"
                + " int8 int7 bytes33 A A[] B EIP712Domain")) {
      typed("A(" + type + " a)", "");
    }
    for (int length : List.of(100, 101)) {
      String name = "N".repeat(length);
      typed(name + "(bool a)", "");
      typed("A(bool " + name + ")", "");
      typed("A(" + name.substring(2) + "[] a)" + name.substring(2) + "()", "");
      typed(
          "A("
              + join(length - 1, i -> "S" + (100 + i) + " m" + i, ",")
              + ")"
              + join(length - 1, i -> "S" + (100 + i) + "()", ""),
          "");
    }
    for (String type :
        List.of(
            "A()",
            "EIP712Domain(string name)",
            "EIP712Domain(uint256 name)",
            "A(EIP712Domain d)EIP712Domain()",
            "A(EIP712Domain d)EIP712Domain(uint256 chainId,string name)",
            "A(a x,B y)B()a()",
            "A(a x,B y)a()B()",
            "A(B b)B(A a)",
            "A(bool a)A(bool a)")) {
      typed(type, "");
    }
    for (String fields :
        words("{'toString':{}} {'__proto__':{}} {'a':{'fields':{}}} {'a':null} []")) {
      typed("A(B a)B(bool b)", ",'fields':" + fields);
    }
  }

  private void constraints() {
    List<String> constraints =
        words(
            "{'one_of':[1]} {'one_of':['self']} {'one_of':['0xAB']} {'min':1} {'max':1}"
                + " {'charge':['b']} {'items':[{}]} {'items':[{},{}]} {'each':{}}"
                + " {'each':{'max':1}} {'fields':{'x':{'max':1}}} {'call':{'function':'g()'}}");
    for (String constraint : constraints) {
      for (String type : words("uint8 int8 address bytes1 bytes string uint8[] uint8[2]")) {
        argument(type, constraint);
        member(type + " a)", constraint);
      }
      argument("(uint8,bool)", constraint);
      member("B a)B(uint8 x,bool y)", constraint);
    }
    for (String constraint :
        words(
            "{'min':1,'max':1} {'min':2,'max':1} {'min':10,'max':9} {'min':9,'max':'10'}"
                + " {'min':0,'max':255,'charge':['b','b']} {'min':1,'charge':['b']}"
                + " {'max':1,'one_of':[1]} {'one_of':[1],'charge':['b']} {'charge':[]}"
                + " {'charge':'b'} {'charge':[1]} {'charge':['b','c']} {'Min':1} {'min':1,'min':1}")) {
      argument("uint8", constraint);
    }
    for (String constraint :
        words(
            "{'items':[]} {'items':{}} {'items':{'0':{}}} {'items':[null]} {'each':[]} {'each':null}"
                + " {'each':{},'items':[{}]} {'items':[{'max':2},{'max':1},{'max':2}]}")) {
      argument("uint8[]", constraint);
    }
    for (String call :
        words(
            "{} null 'g()' {'arguments':[{}]} {'function':'g(uint)'} {'function':'g()','to':[@]}"
                + " {'function':'g()','arguments':[]} {'function':'g(bool)','arguments':[{}]}"
                + " {'function':'g(bool)','arguments':[{},{}]} {'function':'g()','charge':['b']}"
                + " {'function':'g(uint8)','arguments':[{'charge':['b']}]}")) {
      argument("bytes", "{'call':" + call + "}");
      member("bytes a)", "{'call':" + call + "}");
    }
    argument("uint8[99999999999999999999]", "{'each':{}}");
    argument("uint8[4294967297]", "{'items':[{}]}");
    argument("uint8[2][3]", "{'items':[{},{},{'items':[{},{}]}]}");
    member("uint8[2][3] a)", "{'items':[{},{'items':[{},{},{}]}]}");
  }

  private void values() {
    for (String values :
        words(
            "'' '0x' '0X' '0x0' 'ab' '0xaB','0xAb','0x00' '0xzz' '0xab\\n' 1 true null 'Self'"
                + " 'self',@,'self' '\\ud800' '\\udc00\\ud800' '\\ud83d\\udd11','\\uff5e','z'"
                + " '\\u00e9','e\\u0301' '\\u0000\\u001f\\u007f\\u2028\\/\\\\','\\n','A' '01','1'")) {
      for (String type : words("bytes string address")) {
        argument(type, "{'one_of':[" + values + "]}");
      }
    }
    // The normal forms of these are one byte below, at, and one byte above the limit.
    for (int length = 7999; length <= 8001; length++) {
      argument("string", "{'one_of':['" + "a".repeat(length) + "']}");
    }
  }

  private void depths() {
    for (int depth : List.of(16, 17)) {
      int outer = depth - 1;
      argument("bool" + "[]".repeat(outer), nested("{'each':", "{}", "}", outer));
      argument("bool" + "[1]".repeat(outer), nested("{'items':[", "{}", "]}", outer));
      argument("bytes", nested("{'call':{'function':'g(bytes)','arguments':[", "{}", "]}}", outer));
      argument(
          "bytes" + "[]".repeat(outer),
          nested("{'each':", "{'call':{'function':'g()'}}", "}", outer));
      member("A a)", nested("{'fields':{'a':", "{}", "}}", outer));
    }
  }

  private void budgets() {
    String policy =
        "{'policy':1,'budgets':%s,'allow':[{'transaction':{" + transaction() + ",%s}}]}";
    for (String budget :
        words(
            "{'max':1,'seconds':59} {'max':1,'seconds':'0x3c'} {'max':'01','seconds':31622400}"
                + " {'max':1,'seconds':31622401} {'max':0,'seconds':60} {'max':1} {'seconds':60}"
                + " {'max':1,'seconds':60,'min':1} {} null 1")) {
      add(policy, "{'b':" + budget + "}", "'charge':['b']");
    }
    for (String digits : List.of("f".repeat(64), "1" + "0".repeat(64))) {
      add(policy, "{'b':{'max':'0x" + digits + "','seconds':60}}", "'charge':['b']");
    }
    for (String name :
        List.of(
            "",
            "B",
            "_a",
            "1",
            "a_1",
            "a-b",
            "a\\n",
            "constructor",
            "a".repeat(32),
            "a".repeat(33))) {
      add(policy, "{'" + name + "':{'max':1,'seconds':60}}", "'charge':['" + name + "']");
    }
    for (int count : List.of(0, 8, 9)) {
      add(
          policy,
          "{" + join(count, i -> "'b" + (12 - i) + "':{'max':1,'seconds':60}", ",") + "}",
          "'charge':[" + join(count, i -> "'b" + (12 - i) + "'", ",") + "]");
    }
    for (String budgets : words("{} [] null {'b':{'max':1,'seconds':60}}")) {
      add(policy, budgets, "'function':'f()'");
    }
    add(policy, "{'b':{'max':1,'seconds':60}}", "'charge':['b','constructor']");
    add("{'policy':1," + BUDGET + "'callers':{'min_version':1}}");
    add("{'policy':1," + BUDGET + "'allow':[{'message':{'prefix':'a','charge':['b']}}]}");
    add("{'policy':1,'allow':[{'transaction':{" + transaction() + ",'charge':['b']}}]}");
    add("{'policy':1,'allow':[{'transaction':{" + transaction().replace("@", "'self'") + "}}]}");
    typed("A(uint8 a)", ",'charge':['b']");
  }

  private void callers() {
    String hash = "'0x" + "Cd".repeat(32) + "'";
    String pcr = "'0x" + "eF".repeat(48) + "'";
    for (String attested :
        words(
            "{} null [] {'measurements':[H]} {'signers':[P,P]} {'signers':[P],'measurements':[H,H]}"
                + " {'signers':[H]} {'measurements':[P]} {'signers':[]} {'signers':P}"
                + " {'signers':[P],'measurements':[]} {'signers':[P],'pcr0':[P]}"
                + " {'signers':[P,'0x"
                + "00".repeat(48)
                + "']}")) {
      add("{'policy':1,'callers':{'attested':%s}}", attested.replace("H", hash).replace("P", pcr));
    }
  }

  /** Adds the specification's policies with one character changed or removed. */
  private void edits(JsonNode file) {
    Random random = new Random(58);
    String syntax = "0189afAx\"(),[] :";
    for (JsonNode vector : file.get("policies")) {
      for (int i = 0; i < 12; i++) {
        StringBuilder text = new StringBuilder(vector.get("policy").toString());
        int at = random.nextInt(text.length());
        int with = random.nextInt(syntax.length());
        texts.add(text.replace(at, at + 1, i % 4 == 0 ? "" : syntax.charAt(with) + "").toString());
      }
    }
  }

  private void argument(String type, String constraint) {
    call("'function':'f(" + type + ")','arguments':[" + constraint + "]");
  }

  private void member(String restOfType, String constraint) {
    typed("A(" + restOfType, ",'fields':{'a':" + constraint + "}");
  }

  private void call(String members) {
    rule("{'transaction':{" + transaction() + "," + members + "}}");
  }

  private void typed(String type, String members) {
    rule(
        "{'typed_data':{'chain_id':1,'verifying_contract':@,'type':'"
            + type
            + "'"
            + members
            + "}}");
  }

  private void rule(String rule) {
    add("{'policy':1,%s'allow':[%s]}", rule.contains("'charge'") ? BUDGET : "", rule);
  }

  private void add(String template, Object... values) {
    texts.add(template.formatted(values).replace("@", "'" + ADDRESS + "'").replace('\'', '"'));
  }

  private static String transaction() {
    return "'chain_id':1,'to':[@],'max_value':0,'max_fee':1";
  }

  private static String nested(String open, String inner, String close, int count) {
    return open.repeat(count) + inner + close.repeat(count);
  }

  private static String join(int count, IntFunction<String> part, String separator) {
    return IntStream.range(0, count).mapToObj(part).collect(Collectors.joining(separator));
  }

  private static List<String> words(String text) {
    return List.of(text.split(" "));
  }
}
