package io.novakms.dev;

import io.novakms.config.TypedText;
import io.novakms.crypto.CryptoProviders;
import io.novakms.model.Hex;
import io.novakms.tee.TeeKeys;
import io.novakms.tool.ToolException;
import io.novakms.tool.ToolFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The files of a development cluster: the user's {@code --data} directory, or a temporary one that
 * is deleted at the end. One process uses it at a time.
 */
record DevDirectory(Path path, boolean isTemporary, FileChannel lock) implements AutoCloseable {
  private static final String LOCK = "nova-kms-dev.lock";
  private static final int SEED_BYTES = 16;

  /**
   * Opens {@code data}, or a temporary directory if it is empty.
   *
   * @throws ToolException if the directory has other files, or another process uses it
   */
  static DevDirectory open(Optional<Path> data) throws IOException {
    Path path =
        data.isPresent()
            ? Files.createDirectories(data.get().toAbsolutePath().normalize())
            : Files.createTempDirectory("nova-kms-dev");
    try (Stream<Path> files = Files.list(path)) {
      // Files such as cluster.env and owner.key are overwritten below.
      if (Files.notExists(path.resolve(LOCK))
          && files.anyMatch(file -> !file.getFileName().toString().matches("\\..*|lost\\+found"))) {
        throw new ToolException(path + " has other files. --data needs a directory of its own");
      }
    }
    FileChannel lock =
        FileChannel.open(path.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    if (!acquires(lock)) {
      lock.close();
      throw new ToolException("Another nova-kms dev uses " + path + ". Stop it first");
    }
    return new DevDirectory(path, data.isEmpty(), lock);
  }

  private static boolean acquires(FileChannel lock) throws IOException {
    try {
      return lock.tryLock() != null;
    } catch (OverlappingFileLockException e) {
      return false;
    }
  }

  /**
   * Returns the seed of this directory. The first start saves {@code wanted}, or a random seed.
   *
   * @throws ToolException if the directory was created with a seed other than {@code wanted}
   */
  String seed(Optional<String> wanted) throws IOException {
    Path file = path.resolve("seed");
    if (Files.notExists(file)) {
      byte[] random = CryptoProviders.available().randomBytes(SEED_BYTES);
      ToolFiles.createForOwner(file, wanted.map(TypedText::stripped).orElse(Hex.encode(random)));
    }
    String saved = TypedText.stripped(ToolFiles.text(file, Files.readAllBytes(file)));
    if (wanted.isPresent() && !TypedText.stripped(wanted.get()).equals(saved)) {
      throw new ToolException(
          path + " was created with a different seed. Leave out --seed, or use a new directory");
    }
    return saved;
  }

  /**
   * Returns the number of generations to start with, and saves it. It never decreases, because
   * stored values may be encrypted under the newest generation.
   *
   * @throws ToolException if the saved number is damaged
   */
  int generations(int wanted) throws IOException {
    Path file = path.resolve("generations");
    String saved =
        Files.notExists(file)
            ? "1"
            : TypedText.stripped(ToolFiles.text(file, Files.readAllBytes(file)));
    if (!saved.matches("[1-9]|[1-5][0-9]|6[0-4]")) {
      throw new ToolException(file + " must contain a number from 1 to 64");
    }
    if (wanted <= Integer.parseInt(saved)) {
      return Integer.parseInt(saved);
    }
    write("generations", wanted + "\n");
    return wanted;
  }

  Path resolve(String name) {
    return path.resolve(name);
  }

  /** Replaces the file {@code name} with one that only its owner can read. */
  Path write(String name, String text) throws IOException {
    Path file = path.resolve(name);
    Files.deleteIfExists(file);
    ToolFiles.createForOwner(file, text);
    return file;
  }

  /** Replaces the key files in the subdirectory {@code name}. */
  AppKeyFiles write(String name, TeeKeys keys) throws IOException {
    AppKeyFiles files = new AppKeyFiles(Files.createDirectories(path.resolve(name)));
    Files.deleteIfExists(files.wallet());
    Files.deleteIfExists(files.tee());
    files.create(keys);
    return files;
  }

  @Override
  public void close() throws IOException {
    lock.close();
    if (isTemporary) {
      try (Stream<Path> all = Files.walk(path)) {
        for (Path file : all.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
        }
      }
    }
  }
}
