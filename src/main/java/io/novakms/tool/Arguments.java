package io.novakms.tool;

import io.novakms.config.TypedPath;
import io.novakms.config.TypedUrl;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What stands on the command line.
 *
 * @param words what is no option
 * @param values of options that have one
 * @param flags options that have none
 */
public record Arguments(List<String> words, Map<String, String> values, Set<String> flags) {
  private static final Pattern LONG_DASH = Pattern.compile("^[\\x{2013}\\x{2014}]");

  /** Takes copies. */
  public Arguments {
    words = List.copyOf(words);
    values = Map.copyOf(values);
    flags = Set.copyOf(flags);
  }

  /**
   * Reads {@code line}.
   *
   * @param withValue the options that have a value
   * @param withoutValue those that have none
   * @throws ToolException where an option is unknown, given twice, or lacks its value
   */
  public static Arguments parse(Set<String> withValue, Set<String> withoutValue, String... line) {
    List<String> words = new ArrayList<>();
    Map<String, String> values = new HashMap<>();
    Set<String> flags = new HashSet<>();
    List<String> typed = Stream.of(line).flatMap(word -> parts(withValue, word)).toList();
    for (int i = 0; i < typed.size(); i++) {
      String word = typed.get(i);
      if (withValue.contains(word)) {
        if (i + 1 == typed.size()
            || withValue.contains(typed.get(i + 1))
            || withoutValue.contains(typed.get(i + 1))
            || values.put(word, typed.get(++i)) != null) {
          throw new ToolException(word + " needs one value");
        }
      } else if (withoutValue.contains(word)) {
        flags.add(word);
      } else if (word.startsWith("-")) {
        throw new ToolException("there is no option " + word);
      } else {
        words.add(word);
      }
    }
    return new Arguments(words, values, flags);
  }

  /** {@code --key=FILE} is the same as {@code --key FILE}, and a dash of a mail program as two. */
  private static Stream<String> parts(Set<String> withValue, String word) {
    String dashed = LONG_DASH.matcher(word).replaceFirst("--");
    int equals = dashed.indexOf('=');
    return equals > 0 && withValue.contains(dashed.substring(0, equals))
        ? Stream.of(dashed.substring(0, equals), dashed.substring(equals + 1))
        : Stream.of(dashed);
  }

  /** The word at {@code index}; empty where there are fewer. */
  public Optional<String> word(int index) {
    return index < words.size() ? Optional.of(words.get(index)) : Optional.empty();
  }

  /**
   * The word at {@code index}, which the usage calls {@code name}.
   *
   * @throws ToolException where there are fewer
   */
  public String word(int index, String name) {
    return word(index).orElseThrow(() -> new ToolException(name + " is needed"));
  }

  /**
   * Refuses what nobody would read: its user may take it for done.
   *
   * @throws ToolException where there are more words than {@code count}
   */
  public void requireAtMost(int count) {
    if (words.size() > count) {
      throw new ToolException("unexpected argument '" + words.get(count) + "'");
    }
  }

  /** The value of {@code option}; empty where it is not given. */
  public Optional<String> value(String option) {
    return Optional.ofNullable(values.get(option));
  }

  /** As {@link #value(String, Function)}, for an option that has to be given. */
  public <T> T required(String option, Function<String, T> parser) {
    return value(option, parser).orElseThrow(() -> new ToolException(option + " is needed"));
  }

  /**
   * What {@code parser} reads out of the value of {@code option}; empty where it is not given.
   *
   * @throws ToolException where {@code parser} refuses it with an {@link IllegalArgumentException},
   *     whose message is told
   */
  public <T> Optional<T> value(String option, Function<String, T> parser) {
    try {
      return value(option).map(parser);
    } catch (IllegalArgumentException e) {
      throw new ToolException(option + " is invalid: " + e.getMessage());
    }
  }

  /**
   * The URL that {@code option} has, as people type it.
   *
   * @throws ToolException where it is not given, or none
   */
  public URI url(String option) {
    return url(option, TypedUrl::parse);
  }

  /** As {@link #url}, for a list that is separated by commas. */
  public List<URI> urls(String option) {
    return url(option, TypedUrl::parseList);
  }

  private <T> T url(String option, Function<String, T> parser) {
    String text = required(option, typed -> typed);
    try {
      return parser.apply(text);
    } catch (IllegalArgumentException e) {
      throw new ToolException(option + " needs a URL, not " + text + ": " + e.getMessage());
    }
  }

  /**
   * The path that {@code option} has, as people type it; empty where it is not given.
   *
   * @throws ToolException where it is none
   */
  public Optional<Path> path(String option) {
    return value(option, TypedPath::parse);
  }

  /**
   * The path that the word at {@code index} is.
   *
   * @param name what the usage calls it
   * @throws ToolException where it is not given, or none
   */
  public Path path(int index, String name) {
    String typed = word(index, name);
    try {
      return TypedPath.parse(typed);
    } catch (IllegalArgumentException e) {
      throw new ToolException(name + " is invalid: " + e.getMessage());
    }
  }

  /** Whether {@code option} is given. */
  public boolean has(String option) {
    return flags.contains(option);
  }
}
