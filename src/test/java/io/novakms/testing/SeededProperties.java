package io.novakms.testing;

import net.jqwik.api.lifecycle.AroundPropertyHook;
import net.jqwik.api.lifecycle.PropagationMode;
import net.jqwik.api.lifecycle.PropertyExecutionResult;
import net.jqwik.api.lifecycle.PropertyExecutor;
import net.jqwik.api.lifecycle.PropertyLifecycleContext;

/**
 * Gives every property the seed in the system property {@code kms.seed}, so that a commit passes
 * every time or never. The value {@code random} leaves the choice to jqwik, which reports its seed.
 */
public final class SeededProperties implements AroundPropertyHook {

  private static final String SEED = System.getProperty("kms.seed", "1");

  @Override
  public PropagationMode propagateTo() {
    return PropagationMode.ALL_DESCENDANTS;
  }

  @Override
  public PropertyExecutionResult aroundProperty(
      PropertyLifecycleContext context, PropertyExecutor property) {
    if (!SEED.equals("random")) {
      context.attributes().setSeed(SEED);
    }
    return property.execute();
  }
}
