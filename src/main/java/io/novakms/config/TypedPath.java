package io.novakms.config;

import static io.novakms.config.InvalidValueException.require;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/**
 * Reads a path. Whoever starts the node may have left to it what a shell does: quotes are taken
 * off, and what only a shell can know is refused. Else a node would keep its keys or its journal in
 * a directory named {@code ~}, below where it happens to run.
 */
public final class TypedPath {
  private static final Pattern HOME = Pattern.compile("~|~[^/\\\\]*[/\\\\].*");
  private static final Pattern VARIABLE =
      Pattern.compile(".*(\\$[A-Za-z_]\\w*|%[A-Za-z_]\\w*%).*", Pattern.DOTALL);
  private static final Pattern URL = Pattern.compile("[A-Za-z][A-Za-z0-9+.-]+:/.*");
  private static final Pattern OF_WINDOWS = Pattern.compile("[A-Za-z]:[/\\\\].*|\\\\\\\\.*");
  private static final Pattern REST =
      Pattern.compile("[\"'\\x{201c}].*|.*[\"'\\x{201d},;]", Pattern.DOTALL);

  private TypedPath() {}

  /**
   * The path that {@code text} means. Where there is something under just that name, it is that: an
   * older node made it so, and has its keys there.
   *
   * @throws IllegalArgumentException where it is none
   */
  public static Path parse(String text) {
    String meant = TypedText.unquoted(text);
    boolean needsShell = HOME.matcher(meant).matches() || VARIABLE.matcher(meant).matches();
    boolean isOfWindows = File.separatorChar == '/' && OF_WINDOWS.matcher(meant).matches();
    boolean odd =
        needsShell || isOfWindows || URL.matcher(meant).matches() || REST.matcher(meant).matches();
    if ((odd || !meant.equals(text)) && Files.exists(Path.of(text))) {
      return Path.of(text);
    }
    require(!needsShell, "`~`, `$NAME` and `%NAME%` are not expanded; write the whole path");
    require(!isOfWindows, "it is a Windows path, but this machine does not run Windows");
    require(!odd, "it is a URL, or has a quote, a comma or a semicolon at one end");
    return Path.of(meant);
  }
}
