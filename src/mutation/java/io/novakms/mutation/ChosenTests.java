package io.novakms.mutation;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.pitest.classinfo.ClassByteArraySource;
import org.pitest.help.PitHelpError;
import org.pitest.testapi.Configuration;
import org.pitest.testapi.TestGroupConfig;
import org.pitest.testapi.TestPluginFactory;
import org.pitest.testapi.TestSuiteFinder;
import org.pitest.testapi.TestUnit;
import org.pitest.testapi.TestUnitFinder;

/**
 * Passes the names of the chosen tests to the mutants' JVMs. PIT's JUnit plugin finds tests by
 * running their whole class, and would repeat that for each mutated class. It still measures the
 * coverage, because no test has been chosen at that time.
 */
public final class ChosenTests implements TestPluginFactory {
  static final Path FILE = Path.of("target", "mutation", "chosen-tests.txt");

  static void add(List<String> names) {
    try {
      Files.write(FILE, names, StandardOpenOption.APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public String name() {
    return "chosen";
  }

  @Override
  public String description() {
    return "Finds the chosen tests without running them";
  }

  @Override
  public Configuration createTestFrameworkConfiguration(
      TestGroupConfig groups,
      ClassByteArraySource source,
      Collection<String> runners,
      Collection<String> methods) {
    try {
      List<String> names = Files.readAllLines(FILE);
      // See InProcessServer.
      System.setProperty("kms.server.kept", Boolean.toString(!names.isEmpty()));
      return new Names(names);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private record Names(List<String> names) implements Configuration {
    @Override
    public int priority() {
      return DEFAULT_PRIORITY - 1;
    }

    @Override
    public TestUnitFinder testUnitFinder() {
      return (owner, listener) -> {
        String prefix = owner.getName() + ".";
        return names.stream()
            .filter(name -> name.startsWith(prefix))
            .<TestUnit>map(
                name -> new ChosenTest(initialized(owner), name.substring(prefix.length())))
            .toList();
      };
    }

    /** A test's constants must be computed before the first mutant is inserted. */
    private static Class<?> initialized(Class<?> owner) {
      try {
        return Class.forName(owner.getName(), true, owner.getClassLoader());
      } catch (ClassNotFoundException e) {
        throw new IllegalStateException(e);
      }
    }

    @Override
    public TestSuiteFinder testSuiteFinder() {
      return owner -> List.of();
    }

    @Override
    public Optional<PitHelpError> verifyEnvironment() {
      return Optional.empty();
    }
  }
}
