package io.novakms.admin;

import java.util.List;
import java.util.function.Function;
import javax.management.MBeanOperationInfo;
import javax.management.openmbean.OpenMBeanOperationInfo;
import javax.management.openmbean.OpenMBeanOperationInfoSupport;
import javax.management.openmbean.OpenMBeanParameterInfo;

/**
 * The typed declaration of what an {@link AdminOperation} takes, does and returns.
 *
 * @param jmxName the name of the JMX operation
 * @param description what a JMX console shows beside that name
 * @param parameters the parameters, in the order of the JMX signature
 * @param result how JMX and JSON show the result
 * @param summary summarizes the result for the audit event, and must not name an app's key
 */
record Action<R>(
    String jmxName,
    String description,
    List<Parameter<?>> parameters,
    Work<R> work,
    Shown<R> result,
    Function<R, String> summary) {
  /** The work of an operation, which may wait for a bounded time. */
  interface Work<R> {
    R run(Operations on, Arguments given) throws InterruptedException;
  }

  /** The result as a value of its open type, and the detail of the audit event. */
  record Done(Object value, String detail) {}

  Done run(Operations on, Arguments given) throws InterruptedException {
    R outcome = work.run(on, given);
    return new Done(result.value().apply(outcome), summary.apply(outcome) + given.consent());
  }

  OpenMBeanOperationInfo info() {
    return new OpenMBeanOperationInfoSupport(
        jmxName,
        description,
        parameters.stream().map(Parameter::info).toArray(OpenMBeanParameterInfo[]::new),
        result.type(),
        MBeanOperationInfo.ACTION);
  }
}
