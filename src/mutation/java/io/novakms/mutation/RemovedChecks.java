package io.novakms.mutation;

import java.util.Collection;
import org.pitest.bytecode.analysis.ClassTree;
import org.pitest.mutationtest.build.InterceptorParameters;
import org.pitest.mutationtest.build.InterceptorType;
import org.pitest.mutationtest.build.MutationInterceptor;
import org.pitest.mutationtest.build.MutationInterceptorFactory;
import org.pitest.mutationtest.engine.Mutater;
import org.pitest.mutationtest.engine.MutationDetails;
import org.pitest.plugin.Feature;

/**
 * Keeps the mutants that remove a condition, a statement's call, a filter, or a field of a byte
 * encoding. Those that refuse every input or return null would only raise the score.
 */
public final class RemovedChecks implements MutationInterceptorFactory {
  @Override
  public String description() {
    return "Keeps only the mutants that remove something";
  }

  @Override
  public Feature provides() {
    return Feature.named("REMOVED_CHECKS").withOnByDefault(true).withDescription(description());
  }

  @Override
  public MutationInterceptor createInterceptor(InterceptorParameters parameters) {
    return new Filter();
  }

  private static final class Filter implements MutationInterceptor {
    private ClassTree owner;

    @Override
    public InterceptorType type() {
      return InterceptorType.PRE_SCAN_FILTER;
    }

    @Override
    public void begin(ClassTree next) {
      owner = next;
    }

    @Override
    public Collection<MutationDetails> intercept(Collection<MutationDetails> all, Mutater mutater) {
      return all.stream().filter(mutant -> Site.of(owner, mutant).isRemoval()).toList();
    }

    @Override
    public void end() {
      owner = null;
    }
  }
}
