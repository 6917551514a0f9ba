package io.novakms.cli;

import static io.novakms.tool.Checks.require;

import io.novakms.cli.prompt.Prompt;
import io.novakms.cli.prompt.Prompt.Kind;
import io.novakms.config.TypedText;
import io.novakms.crypto.JsonMappers;
import io.novakms.tool.ToolException;
import io.novakms.tool.ToolFiles;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.Set;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;

/**
 * Reads secrets and confirmations. A secret comes from a file, standard input or a prompt, never
 * from an argument, which other users of the machine can see.
 */
public final class Input {
  private static final Path STANDARD_INPUT = Path.of("-");
  private static final Set<String> NAMES_OF_STANDARD_INPUT =
      Set.of("-", "/dev/stdin", "/dev/fd/0", "/proc/self/fd/0");
  private static final int MAX_PASSWORD_BYTES = 4096;
  private static final int MAX_JSON_BYTES = 1 << 20;
  private static final int MAX_TYPED_FILE_BYTES = 16 << 20;

  private final Shell shell;
  private boolean isStandardInputUsed;

  Input(Shell shell) {
    this.shell = shell;
  }

  /**
   * Returns the exact bytes of {@code file}, or of standard input if it is {@code -}.
   *
   * @throws ToolException if they can't be read, or there are more than {@code maxBytes}
   */
  public byte[] bytes(Path file, int maxBytes) {
    // A named pipe has no size, so the limit applies while reading.
    byte[] bytes = read(file, in -> in.readNBytes(maxBytes + 1));
    require(
        bytes.length <= maxBytes,
        nameOf(file) + " is longer than the limit of " + maxBytes + " bytes");
    return bytes;
  }

  /** As {@link #bytes}, for a text file. */
  private String text(Path file, int maxBytes) {
    return ToolFiles.text(nameOf(file), bytes(file, maxBytes));
  }

  /** As {@link #json(Path, int)}, for a small file such as a policy. */
  public JsonNode json(Path file) {
    return json(file, MAX_JSON_BYTES);
  }

  /**
   * As {@link #bytes}, for one JSON object as editors and shells save it.
   *
   * @throws ToolException with the position of any syntax error, if the file holds anything else
   */
  public JsonNode json(Path file, int maxBytes) {
    String text = text(file, maxBytes);
    try {
      JsonNode json =
          JsonMappers.DEFAULT
              .reader()
              .with(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
              .with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
              .readTree(text);
      require(json.isObject(), file + " must contain one JSON object");
      return json;
    } catch (JacksonException e) {
      TokenStreamLocation at = e.getLocation();
      throw new ToolException(
          file
              + " is not valid JSON"
              + (at == null ? "" : " at line " + at.getLineNr() + ", column " + at.getColumnNr())
              + ". Look for a duplicate member, a comment, a trailing comma or a curly quote");
    }
  }

  /** Computes a result from a stream, which it does not close. */
  public interface StreamReader<T> {
    /** Returns the result for {@code in}. */
    T read(InputStream in) throws IOException;
  }

  /**
   * Returns the result of {@code reader} for {@code file}, or for standard input if it is {@code
   * -}.
   *
   * @throws ToolException if it can't be read
   */
  public <T> T read(Path file, StreamReader<T> reader) {
    boolean isPiped = isStandardInput(file);
    try (InputStream opened = isPiped ? null : Files.newInputStream(file)) {
      return reader.read(isPiped ? takeStandardInput() : opened);
    } catch (NoSuchFileException e) {
      throw new ToolException(nameOf(file) + " does not exist");
    } catch (IOException e) {
      throw new ToolException(nameOf(file) + " can't be read");
    }
  }

  /** A second reader would find the stream empty, and take that for its input. */
  private InputStream takeStandardInput() {
    Optional<Prompt> prompt = shell.prompt();
    if (prompt.isPresent()) {
      String question = "Paste or type the input, which is hidden, and press Ctrl-D: ";
      return new ByteArrayInputStream(
          typed(prompt.get(), question, Kind.FILE, MAX_TYPED_FILE_BYTES));
    }
    require(
        !isStandardInputUsed,
        "Two inputs would come from standard input, which can be read only once. Name a file for one of them");
    isStandardInputUsed = true;
    return shell.in();
  }

  private static boolean isStandardInput(Path file) {
    return NAMES_OF_STANDARD_INPUT.contains(file.toString());
  }

  private static String nameOf(Path file) {
    return isStandardInput(file) ? "standard input" : file.toString();
  }

  /**
   * Returns a secret value: the exact bytes of {@code file} if it is given, else the text that is
   * typed or pasted at a hidden prompt if there is a terminal, else the exact bytes of standard
   * input.
   */
  public byte[] secret(Optional<Path> file, String question, int maxBytes) {
    Optional<Prompt> prompt = file.isEmpty() ? shell.prompt() : Optional.empty();
    return prompt.isPresent()
        ? typed(prompt.get(), question, Kind.VALUE, maxBytes)
        : bytes(file.orElse(STANDARD_INPUT), maxBytes);
  }

  private static byte[] typed(Prompt prompt, String question, Kind kind, int maxBytes) {
    return prompt
        .ask(question, kind, maxBytes)
        .orElseThrow(() -> new ToolException("No value was typed"))
        .getBytes(StandardCharsets.UTF_8);
  }

  /**
   * Returns a password from {@code file}, else from the environment {@code variable}, else from a
   * hidden prompt. A byte order mark and a final line break are not part of it.
   */
  public char[] password(Optional<Path> file, String variable) {
    String missing = missing("open the key file or to log in", variable);
    return saved(file, variable)
        .orElseGet(() -> hidden("Password of the key file: ", missing))
        .toCharArray();
  }

  /** As {@link #password}, but a typed password must be typed twice. */
  public char[] newPassword(Optional<Path> file, String variable) {
    Optional<String> saved = saved(file, variable);
    if (saved.isPresent()) {
      return saved.get().toCharArray();
    }
    String missing = missing("encrypt the new key file", variable);
    char[] first = hidden("Password for the new key file: ", missing).toCharArray();
    require(
        Arrays.equals(first, hidden("Repeat the password: ", missing).toCharArray()),
        "The two passwords differ. Nothing was written");
    return first;
  }

  /**
   * Asks {@code question} and returns whether the user typed "yes".
   *
   * @throws ToolException if there is no terminal
   */
  public boolean confirms(String question) {
    return shell
        .prompt()
        .orElseThrow(() -> new ToolException("There is no terminal to confirm at. Add --yes"))
        .ask(question + " Type yes: ", Kind.CONFIRMATION, MAX_PASSWORD_BYTES)
        .filter(answer -> answer.strip().equalsIgnoreCase("yes"))
        .isPresent();
  }

  /**
   * Asks {@code question}, unless the user has agreed with {@code --yes}.
   *
   * @param undone completes "Nothing was", for the error after a refusal
   */
  public void confirm(boolean hasAgreed, String question, String undone) {
    require(hasAgreed || confirms(question), "Not confirmed. Nothing was " + undone);
  }

  private Optional<String> saved(Optional<Path> file, String variable) {
    return file.map(path -> text(path, MAX_PASSWORD_BYTES))
        .or(() -> Optional.ofNullable(shell.environment().get(variable)))
        .map(TypedText::ofPassword);
  }

  private String hidden(String question, String otherwise) {
    return shell
        .prompt()
        .flatMap(prompt -> prompt.ask(question, Kind.PASSWORD, MAX_PASSWORD_BYTES))
        .orElseThrow(() -> new ToolException(otherwise));
  }

  private static String missing(String purpose, String variable) {
    return "This command needs a password to "
        + purpose
        + ". Set "
        + variable
        + ", use --password-file, or type it at a terminal, with standard input not redirected";
  }
}
