package io.novakms.admin;

import io.novakms.devnet.Directories;
import io.novakms.testing.ControlTool;
import io.novakms.testing.ControlTool.Run;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** What scripts rely on that run {@code NodeControl}. */
public final class ControlSurface {
  private ControlSurface() {}

  /** What runs of the tool come to, by the words that say when. The first one explains its use. */
  public static Map<String, Run> runs() {
    Path directory = null;
    try {
      directory = Files.createTempDirectory("control");
      ControlTool tool = ControlTool.compile(directory, Optional.empty());
      RemoteProcess node = new RemoteProcess(directory);
      try {
        return runs(tool, node);
      } finally {
        node.close();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    } finally {
      if (directory != null) {
        Directories.delete(directory);
      }
    }
  }

  private static Map<String, Run> runs(ControlTool tool, RemoteProcess node) {
    Map<String, Run> runs = new LinkedHashMap<>();
    runs.put("without a command", tool.run(Map.of()));
    runs.put("status of a node that serves", node.control(tool, "ops", "status"));
    runs.put(
        "drain of a node that no other lacks anything of", node.control(tool, "ops", "drain", "5"));
    runs.put("status of a node that does not serve", node.control(tool, "ops", "status"));
    runs.put("what the node refuses", node.control(tool, "ops", "drain", "301"));
    return runs;
  }
}
