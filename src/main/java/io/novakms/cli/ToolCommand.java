package io.novakms.cli;

import io.novakms.tool.Arguments;
import io.novakms.tool.Terminal;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;

/**
 * A subcommand whose work is in the WAR, where the released tools call it without picocli.
 * Subclasses only declare and describe the options, which this class passes on as they were typed.
 */
abstract class ToolCommand extends Subcommand {
  @Spec private CommandSpec command;

  /**
   * Returns the command's name and what was typed.
   *
   * @param more values to add, which replace typed ones
   */
  final Arguments arguments(Map<String, String> more) {
    ParseResult parsed = command.commandLine().getParseResult();
    List<String> words = new ArrayList<>(List.of(command.name()));
    parsed.matchedPositionalsSet().forEach(word -> words.addAll(word.originalStringValues()));
    Map<String, String> values = new HashMap<>();
    Set<String> flags = new HashSet<>();
    for (OptionSpec option : parsed.matchedOptionsSet()) {
      if (!option.typeInfo().isBoolean()) {
        values.put(option.longestName(), option.originalStringValues().get(0));
      } else if (!option.inherited() && Boolean.TRUE.equals(option.getValue())) {
        flags.add(option.longestName());
      }
    }
    values.putAll(more);
    return new Arguments(words, values, flags);
  }

  /**
   * Returns the tool's terminal. With {@code --json}, its text goes to standard error.
   *
   * @param variable the environment variable that may hold the password
   * @param question asks for the user's agreement
   */
  final Terminal terminal(String variable, String question) {
    Optional<Path> passwordFile = arguments(Map.of()).path("--password-file");
    return new Terminal() {
      @Override
      public PrintStream out() {
        return output().isJson() ? shell().err() : shell().out();
      }

      @Override
      public PrintStream err() {
        return shell().err();
      }

      @Override
      public void progress(String text) {
        output().progress(text);
      }

      @Override
      public char[] password() {
        return input().password(passwordFile, variable);
      }

      @Override
      public char[] newPassword() {
        return input().newPassword(passwordFile, variable);
      }

      @Override
      public boolean agrees() {
        return input().confirms(question);
      }
    };
  }
}
