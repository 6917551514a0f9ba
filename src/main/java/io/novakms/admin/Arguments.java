package io.novakms.admin;

import io.novakms.audit.AuditEvent.Target;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** The arguments of one call of an {@link Action}, from JMX or from a JSON request. */
record Arguments(List<Parameter<?>> parameters, List<?> values) {
  /**
   * Reads the fields of {@code request}; throws BAD_REQUEST if one is missing or has another type.
   */
  static Arguments ofJson(List<Parameter<?>> parameters, JsonNode request) {
    return new Arguments(parameters, parameters.stream().map(one -> one.ofJson(request)).toList());
  }

  /** Takes the arguments of a JMX call, each of which fits its parameter or is null. */
  static Arguments ofJmx(List<Parameter<?>> parameters, Object[] given) {
    return new Arguments(parameters, Arrays.asList(given));
  }

  /** Returns the argument for one of the action's parameters. */
  <T> T get(Parameter<T> parameter) {
    return parameter.valueOf(values.get(parameters.indexOf(parameter)));
  }

  /** Returns the members that the call names, as the target of its audit event. */
  Optional<Target> target() {
    return Stream.of(Parameter.PEER, Parameter.MEMBERS)
        .filter(parameters::contains)
        .map(this::get)
        .filter(wallets -> !wallets.isEmpty())
        .findFirst()
        .map(Target::peer);
  }

  /**
   * Returns the text that records the operator's consent in the audit event; empty if none was
   * given.
   */
  String consent() {
    return parameters.contains(Parameter.OLDER) && get(Parameter.OLDER)
        ? "; older generations allowed"
        : "";
  }
}
