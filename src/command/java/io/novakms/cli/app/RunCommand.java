package io.novakms.cli.app;

import static io.novakms.tool.Checks.require;

import io.novakms.caller.CallException;
import io.novakms.caller.ClusterCaller;
import io.novakms.cli.CommandException;
import io.novakms.cli.ExitCode;
import io.novakms.cli.LauncherPipe;
import io.novakms.cli.RunnableJar;
import io.novakms.cli.UserProgram;
import io.novakms.cli.Wait;
import io.novakms.model.KmsException;
import io.novakms.model.SecretName;
import io.novakms.policy.Policy;
import io.novakms.tool.ToolException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.IExitCodeGenerator;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code nova-kms run}. */
@Command(
    name = "run",
    customSynopsis = "nova-kms run [OPTIONS] --secret [VARIABLE=]NAME -- COMMAND...",
    description = {
      "Start a program with an app's secrets in its environment.",
      "COMMAND starts only if every named secret was read. Otherwise the exit code is 4 if one is"
          + " not set, and 3 if its value is unknown. COMMAND replaces the process of"
          + " nova-kms. With java -jar, it runs as a child that gets the streams and signals."
    },
    footer = {
      "  nova-kms run --app-keys app --secret DATABASE_URL -- python app.py",
      "  nova-kms run --secret API_KEY=openai.key --wait -- java -jar app.jar"
    })
public final class RunCommand extends AppCommand implements IExitCodeGenerator {
  @Option(
      names = "--secret",
      paramLabel = "[VARIABLE=]NAME",
      required = true,
      split = ",",
      hideParamSyntax = true,
      description =
          "Pass the secret NAME in VARIABLE, by default under its own name. May be repeated. No"
              + " other secret is passed.")
  private List<String> secrets;

  @Option(
      names = "--policy",
      paramLabel = "FILE",
      description = "The policy with which all of these secrets were set.")
  private Path policyFile;

  @Option(
      names = "--wait",
      paramLabel = "SECONDS",
      arity = "0..1",
      fallbackValue = Wait.DEFAULT_SECONDS,
      description =
          "Wait until the secrets are set and the cluster answers. Fail after SECONDS, by default"
              + " ${FALLBACK-VALUE}.")
  private int waitSeconds;

  @Mixin private ReadOptions read;
  @Mixin private UserProgram program;

  private final Map<String, String> values = new HashMap<>();
  private List<SecretVariable> variables;
  private Optional<Policy> policy;
  private Optional<LauncherPipe> launcher;
  private Wait wait;
  private int programStatus;

  @Override
  protected ExitCode run() {
    require(program.name().isPresent(), "Name the program: nova-kms run [OPTIONS] -- COMMAND...");
    launcher = LauncherPipe.open();
    variables = parseVariables();
    policy = Optional.ofNullable(policyFile).map(this::readPolicy);
    awaitValues();
    RunnableJar.removeLibraries();
    programStatus =
        launcher.isPresent()
            ? program.handOver(values, launcher.get())
            : program.run(values, Optional.empty(), () -> {});
    return ExitCode.OK;
  }

  /** Reads every secret anew, because one may have been replaced while another was awaited. */
  @Override
  void run(ClusterCaller nodes) {
    if (waitSeconds != 0) {
      nodes.limitWaits(wait::left);
    }
    nodes.startAtRandomNode();
    Map<SecretName, byte[]> found =
        new SecretReader(nodes, policy, read, this::progress)
            .read(variables.stream().map(SecretVariable::secret).distinct().toList());
    Set<String> missing = new LinkedHashSet<>();
    for (SecretVariable variable : variables) {
      Optional.ofNullable(found.get(variable.secret()))
          .ifPresentOrElse(
              value -> values.put(variable.name(), variable.text(value, launcher.isEmpty())),
              () -> missing.add(variable.secret().text()));
    }
    if (!missing.isEmpty()) {
      throw new CommandException(
          ExitCode.NOT_FOUND,
          "The app has no secret named "
              + String.join(" or ", missing)
              + ". Use 'nova-kms secret set'");
    }
  }

  @Override
  public int getExitCode() {
    return programStatus;
  }

  private void awaitValues() {
    wait = new Wait(waitSeconds, output());
    while (true) {
      try {
        callCluster();
        return;
      } catch (CallException | CommandException | KmsException e) {
        ExitCode code = ExitCode.of(e);
        boolean mayPass = code == ExitCode.NOT_FOUND || code == ExitCode.UNAVAILABLE;
        if (!mayPass || !wait.pause(e.getMessage())) {
          throw new CommandException(
              code, program.name().orElseThrow() + " was not started. " + e.getMessage());
        }
      }
    }
  }

  private List<SecretVariable> parseVariables() {
    List<SecretVariable> parsed = secrets.stream().map(SecretVariable::parse).distinct().toList();
    require(!parsed.isEmpty(), "--secret must name a secret");
    Set<String> names = new HashSet<>();
    for (SecretVariable variable : parsed) {
      if (!names.add(variable.name())) {
        throw new ToolException("--secret names two secrets for " + variable.name() + ". Keep one");
      }
    }
    return parsed;
  }

  private Policy readPolicy(Path file) {
    if (file.toString().equals("-")) {
      throw new ToolException("--policy must name a file, because the program gets standard input");
    }
    return Policy.parse(input().json(file, MAX_INPUT_BYTES));
  }
}
