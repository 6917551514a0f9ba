package io.novakms.cli;

import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;

/** The commands, options and exit codes of {@code nova-kms}, which scripts rely on. */
public final class CommandSurface {
  private CommandSurface() {}

  /** Returns one line for each fact. */
  public static Stream<String> lines() {
    return Stream.concat(
        of(Main.commandLine(Shell.ofProcess())),
        Stream.of(ExitCode.values()).map(code -> "exit code " + code.number() + " is " + code));
  }

  private static Stream<String> of(CommandLine command) {
    CommandSpec spec = command.getCommandSpec();
    Stream<String> options =
        spec.options().stream()
            .flatMap(option -> Stream.of(option.names()).flatMap(name -> facts(name, option)));
    Stream<String> arguments =
        spec.positionalParameters().stream()
            .flatMap(argument -> facts("argument " + argument.index().min(), argument));
    return Stream.concat(
        Stream.concat(options, arguments).map(fact -> spec.qualifiedName() + ": " + fact),
        command.getSubcommands().values().stream().flatMap(CommandSurface::of));
  }

  /** States only what a later release may not take away; a required option may become optional. */
  private static Stream<String> facts(String name, ArgSpec argument) {
    Stream.Builder<String> facts = Stream.builder();
    facts.add(name + (argument.arity().max() > 0 ? " takes a value" : " is a flag"));
    if (!argument.required()) {
      facts.add(name + " is optional");
    }
    if (argument.isMultiValue()) {
      facts.add(name + " can be repeated");
    }
    if (argument.defaultValue() != null) {
      facts.add(name + " is " + argument.defaultValue() + " by default");
    }
    return facts.build();
  }
}
