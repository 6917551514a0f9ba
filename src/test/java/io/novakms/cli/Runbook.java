package io.novakms.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.cli.TestShell.Result;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.web3j.crypto.WalletUtils;
import org.web3j.crypto.exception.CipherException;
import org.web3j.utils.Numeric;

/** Runs the {@code sh} blocks of a page of the guide in this process, one section at a time. */
final class Runbook {
  static final String PASSWORD = "only for this test";
  private static final Pattern BLOCK = Pattern.compile("(?s)```sh\n(.*?) *```");
  private static final Pattern ASSIGNMENT = Pattern.compile("(\\w+)=\\$\\((.*)\\)");
  private static final Pattern FILE =
      Pattern.compile(".*\\.(json|key|pem|backup|txt)|shop(-.)?|temporary");

  private final String page;
  private final TestShell shell;
  private final Path directory;
  private final Map<String, String> variables = new HashMap<>();

  Runbook(String name, TestShell shell, Path directory) throws IOException {
    this.page = Files.readString(Path.of("docs/guide", name));
    this.shell = shell.prompting(() -> {}, "yes");
    shell.with("KMS_OWNER_PASSWORD", PASSWORD).with("KMS_CUSTODIAN_PASSWORD", PASSWORD);
    this.directory = directory;
  }

  void set(String variable, Object value) {
    variables.put(variable, value.toString());
  }

  String get(String variable) {
    return Objects.requireNonNull(variables.get(variable), variable);
  }

  /** Returns the commands between {@code heading} and the next heading. */
  List<String> commands(String heading) {
    String section = page.split("# " + Pattern.quote(heading) + "\n")[1].split("\n#")[0];
    List<String> lines =
        BLOCK.matcher(section).results().flatMap(block -> block.group(1).lines()).toList();
    assertThat(lines).as(heading).isNotEmpty();
    return lines;
  }

  List<Result> follow(String heading) {
    return commands(heading).stream().map(this::run).toList();
  }

  Result run(String line) {
    String command = line.replaceFirst(" #.*", "").strip();
    Matcher assignment = ASSIGNMENT.matcher(command);
    if (assignment.matches()) {
      Result result = run(assignment.group(2)).ok();
      set(assignment.group(1), result.out().strip());
      if (command.contains("registry new-key")) {
        decrypt(directory.resolve(assignment.group(2).replaceFirst(".* ", "")));
      }
      return result;
    }
    assertThat(command).startsWith("nova-kms ");
    return shell.run(Stream.of(command.split(" ")).skip(1).map(this::expand).toArray());
  }

  /** Opening a key store takes a second of CPU time, so later commands get the bare key. */
  private static void decrypt(Path file) {
    try {
      BigInteger key =
          WalletUtils.loadCredentials(PASSWORD, file.toFile()).getEcKeyPair().getPrivateKey();
      Files.writeString(file, Numeric.toHexStringNoPrefixZeroPadded(key, 64));
    } catch (IOException | CipherException e) {
      throw new AssertionError(e);
    }
  }

  private Object expand(String word) {
    String bare = word.replace("\"", "");
    if (bare.startsWith("$")) {
      return get(bare.substring(1));
    }
    return FILE.matcher(bare).matches() ? directory.resolve(bare) : bare;
  }
}
