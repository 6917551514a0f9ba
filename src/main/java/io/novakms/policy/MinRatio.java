package io.novakms.policy;

import static io.novakms.signing.StrictFields.refused;

import io.novakms.signing.StrictFields;
import java.math.BigInteger;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A minimum that is proportional to another value, such as the worst price of a swap: at least
 * {@code times} for each {@code per} of the sibling.
 *
 * @param of the sibling's index among the arguments or the tuple's components, counted from 0
 */
public record MinRatio(int of, BigInteger times, BigInteger per) {
  /**
   * Parses the ratio of the value at {@code index} of {@code siblings}.
   *
   * @param siblings empty unless the value is an argument or a tuple's component
   */
  static MinRatio parse(String path, JsonNode json, List<ValueType> siblings, int index) {
    if (siblings.isEmpty()) {
      throw refused(path, "applies only directly in 'arguments', or in the 'items' of a tuple");
    }
    StrictFields fields = new StrictFields(path, json).only(List.of("of", "times", "per"));
    BigInteger of = PolicyValues.integer(fields, "of");
    if (of.compareTo(BigInteger.valueOf(siblings.size())) >= 0
        || of.intValue() == index
        || !siblings.get(of.intValue()).is(ValueType.Atom.Kind.UINT)) {
      throw refused(fields.path("of"), "must be the index, from 0, of another uintN in this list");
    }
    return new MinRatio(
        of.intValue(),
        PolicyValues.positive(fields, "times"),
        PolicyValues.positive(fields, "per"));
  }

  /** Returns the lowest value that is allowed if the sibling is {@code sibling}. */
  public BigInteger lowest(BigInteger sibling) {
    return sibling.multiply(times).add(per).subtract(BigInteger.ONE).divide(per);
  }

  ObjectNode json() {
    return PolicyValues.object()
        .put("of", Integer.toString(of))
        .put("times", times.toString())
        .put("per", per.toString());
  }
}
