package io.novakms.cli.app;

import static io.novakms.tool.Checks.parsed;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.novakms.model.SecretName;
import io.novakms.tool.ProcessText;
import io.novakms.tool.ToolException;
import java.io.File;
import java.util.Arrays;
import java.util.regex.Pattern;

/** An environment variable, and the secret that supplies its value. */
record SecretVariable(String name, SecretName secret) {
  /** Shells drop variables with other names, so they would not survive a start script. */
  private static final Pattern NAME = Pattern.compile("[A-Za-z_][A-Za-z0-9_]*");

  /** Linux's {@code MAX_ARG_STRLEN}, less the equals sign and the final zero. */
  private static final int MAX_BYTES = 131_070;

  /**
   * Parses {@code NAME} or {@code VARIABLE=NAME}.
   *
   * @throws ToolException whose message does not repeat the text, which may be a misplaced value
   */
  static SecretVariable parse(String text) {
    String[] parts = text.split("=", 2);
    String name = parts[0].strip();
    if (!NAME.matcher(name).matches()) {
      throw new ToolException(
          "--secret: a variable's name must consist of A-Z, a-z, 0-9 and '_', and must not begin"
              + " with a digit. To name the variable, write --secret API_KEY=openai.key");
    }
    String secret = parts[parts.length - 1].strip();
    return new SecretVariable(
        name, parsed("--secret takes a name, and not a value", () -> new SecretName(secret)));
  }

  /**
   * Returns the text that reaches a program as exactly {@code value}.
   *
   * @param isPassedByJava whether Java starts the program, rather than the launcher script
   * @throws ToolException if there is none
   */
  String text(byte[] value, boolean isPassedByJava) {
    String text = new String(value, UTF_8);
    if (text.indexOf(0) >= 0) {
      throw unfit("it contains a zero byte. Store it as UTF-8 text, for example in Base64");
    }
    if (!Arrays.equals(text.getBytes(UTF_8), value)) {
      throw unfit("it is not valid UTF-8. Store it as UTF-8 text, for example in Base64");
    }
    int room = MAX_BYTES - name.length();
    if (value.length > room) {
      throw unfit("it has more than " + room + " bytes. Read it with a client instead");
    }
    boolean isAscii = text.length() == value.length;
    boolean isWindows = File.separatorChar == '\\';
    if (isPassedByJava && !isAscii && !isWindows && !ProcessText.isUtf8()) {
      throw unfit(
          "Java would change its characters. Set LC_ALL to a UTF-8 locale that 'locale -a' lists");
    }
    return text;
  }

  private ToolException unfit(String why) {
    return new ToolException("The secret " + secret + " can't be put into a variable: " + why);
  }
}
