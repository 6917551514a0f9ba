package io.novakms.cli;

import io.novakms.config.TypedAddress;
import io.novakms.config.TypedPath;
import io.novakms.config.TypedUrl;
import io.novakms.model.AppId;
import io.novakms.model.Wallet;
import io.novakms.tool.ProcessOutput;
import io.novakms.tool.ProcessText;
import io.novakms.tool.Terminal;
import io.novakms.tool.ToolException;
import io.novakms.tool.WindowsArguments;
import java.io.PrintWriter;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.logging.LogManager;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.TypeConversionException;
import picocli.CommandLine.UnmatchedArgumentException;

/** The entry point of {@code nova-kms}: parses the command line and maps failures to exit codes. */
public final class Main {
  private static final int HELP_WIDTH = 100;

  private Main() {}

  /** Runs one command and exits with its {@link ExitCode}. */
  public static void main(String[] args) {
    // Users should see the command's output, and not the log of its libraries.
    LogManager.getLogManager().reset();
    System.setProperty("slf4j.internal.verbosity", "ERROR");
    ProcessOutput.install();
    try {
      System.exit(Utf8Locale.restart(args).orElseGet(() -> runInThisProcess(args)));
    } catch (ToolException e) {
      System.exit(failed(e, new PrintWriter(System.err, true, StandardCharsets.UTF_8)));
    }
  }

  private static int runInThisProcess(String[] args) {
    // The script passes a program's arguments itself, so they may contain any bytes.
    ProcessText.requireIntact(
        Stream.of(args)
            .takeWhile(word -> !(word.equals("--") && LauncherPipe.exists()))
            .toArray(String[]::new));
    return run(Shell.ofProcess(), WindowsArguments.resolve(args, System.err::println));
  }

  /** Runs one command in {@code shell} and returns its exit status. */
  public static int run(Shell shell, String... args) {
    CommandLine line = commandLine(shell, args);
    int status = line.execute(withHyphens(line, args));
    return Products.checked(status, line.getParseResult(), shell);
  }

  /**
   * Mail programs and word processors turn two hyphens into a dash. Only names of options are
   * repaired, because any other word may be text to sign, or belong to another program.
   */
  private static String[] withHyphens(CommandLine line, String[] args) {
    String[] typed = args.clone();
    for (int i = 0; i < typed.length && !typed[i].equals("--"); i++) {
      String repaired = typed[i].replaceFirst("^[\\x{2013}\\x{2014}]", "--");
      if (!repaired.equals(typed[i]) && hasOption(line, repaired.split("=", 2)[0])) {
        typed[i] = repaired;
      }
    }
    return typed;
  }

  private static boolean hasOption(CommandLine command, String name) {
    return command.getCommandSpec().optionsMap().containsKey(name)
        || command.getSubcommands().values().stream().anyMatch(sub -> hasOption(sub, name));
  }

  /** Builds the commands that {@code args} need, or all of them if there are no arguments. */
  static CommandLine commandLine(Shell shell, String... args) {
    CommandLine line =
        CommandTree.of(shell, args)
            .registerConverter(Path.class, converter(TypedPath::parse))
            .registerConverter(URI.class, converter(TypedUrl::parse))
            .registerConverter(Wallet.class, converter(TypedAddress::parse))
            .registerConverter(
                PinnedClusterOptions.Choice.class, converter(PinnedClusterOptions.Choice::parse))
            .registerConverter(AppId.class, converter(AppId::parse))
            .setExpandAtFiles(false)
            .setCaseInsensitiveEnumValuesAllowed(true)
            .setUsageHelpWidth(HELP_WIDTH)
            .setOut(new PrintWriter(shell.out(), true))
            .setErr(new PrintWriter(shell.err(), true))
            .setParameterExceptionHandler(Main::misused)
            .setExecutionExceptionHandler((e, failed, parsed) -> failed(e, failed));
    Map<String, String> codes = new LinkedHashMap<>();
    Stream.of(ExitCode.values()).forEach(code -> codes.put("  " + code.number(), code.meaning()));
    line.getCommandSpec().usageMessage().exitCodeListHeading("%nExit codes:%n").exitCodeList(codes);
    addHeadings(line);
    return line;
  }

  private static void addHeadings(CommandLine command) {
    UsageMessageSpec help = command.getCommandSpec().usageMessage();
    // picocli brackets the label, but a group can do nothing without a subcommand.
    help.synopsisSubcommandLabel(help.synopsisSubcommandLabel().replace("[COMMAND]", "COMMAND"));
    help.abbreviateSynopsis(true)
        .sortOptions(false)
        .descriptionHeading("%n")
        .parameterListHeading("%nArguments:%n")
        .optionListHeading("%nOptions:%n")
        .commandListHeading("%nCommands:%n")
        .footerHeading("%nExamples:%n");
    command.getSubcommands().values().forEach(Main::addHeadings);
  }

  /** The message leaves out the value, because a provider's URL often contains an API key. */
  private static <T> ITypeConverter<T> converter(Function<String, T> parser) {
    return text -> {
      try {
        return parser.apply(text);
      } catch (IllegalArgumentException e) {
        throw new TypeConversionException(e.getMessage());
      }
    };
  }

  private static int misused(ParameterException e, String[] typed) {
    CommandLine command = e.getCommandLine();
    PrintWriter err = command.getErr();
    err.println(Terminal.shown(e.getMessage()));
    if (!command.getSubcommands().isEmpty() && !(e instanceof UnmatchedArgumentException)) {
      command.usage(err);
    } else {
      UnmatchedArgumentException.printSuggestions(e, err);
      err.println("See '" + command.getCommandSpec().qualifiedName() + " --help'.");
    }
    // Parsing may have stopped before it reached the option.
    if (Stream.of(typed).takeWhile(word -> !word.equals("--")).anyMatch("--json"::equals)) {
      err.println(JsonError.of(e, ExitCode.FAILED));
    }
    return ExitCode.FAILED.number();
  }

  private static int failed(Exception e, CommandLine command) {
    int status = failed(e, command.getErr());
    if (NovaKmsCommand.of(command.getCommandSpec()).output().isJson()) {
      command.getErr().println(JsonError.of(e, ExitCode.of(e)));
    }
    return status;
  }

  private static int failed(Exception e, PrintWriter err) {
    ExitCode code = ExitCode.of(e);
    if (code == ExitCode.INTERNAL) {
      // The message of a library's exception may quote a secret.
      err.println("Unexpected " + e.getClass().getName() + ". Please report it with these lines:");
      Stream.of(e.getStackTrace()).forEach(frame -> err.println("  at " + frame));
    } else {
      e.getMessage().lines().map(Terminal::shown).forEach(err::println);
    }
    return code.number();
  }
}
