package io.novakms.mutation;

import java.util.Collection;
import java.util.function.Predicate;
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
    String since = MutationMain.option("since", "");
    return new Filter(since.isEmpty() ? mutant -> true : new ChangedLines(since));
  }

  private static final class Filter implements MutationInterceptor {
    private final Predicate<MutationDetails> isSelected;
    private ClassTree owner;

    Filter(Predicate<MutationDetails> isSelected) {
      this.isSelected = isSelected;
    }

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
      return all.stream()
          .filter(isSelected)
          .filter(mutant -> Site.of(owner, mutant).isRemoval())
          .toList();
    }

    @Override
    public void end() {
      owner = null;
    }
  }
}
