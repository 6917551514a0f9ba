package io.novakms.testing;

import io.novakms.crypto.MasterSecret;
import io.novakms.crypto.StrictJson;
import io.novakms.model.Hex;
import io.novakms.model.Wallet;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import tools.jackson.databind.JsonNode;

/**
 * The files that a cluster of one release wrote. {@code src/test/resources/released/README.md}
 * describes them.
 */
public record FrozenCluster(String release) {
  /** The password of all custodians' keys. */
  public static final String PASSWORD = "correct horse battery";

  private static final List<String> RELEASES =
      List.of(
          "1.1.0", "1.2.0", "1.3.0", "1.4.0", "1.5.0", "1.6.0", "1.7.0", "1.8.0", "1.9.0", "1.10.0",
          "1.11.0", "2.0.0", "3.0.0");

  /** Returns the clusters of all releases, the oldest first. */
  public static List<FrozenCluster> all() {
    return since(RELEASES.get(0));
  }

  /** Returns the clusters of {@code first} and of all later releases. */
  public static List<FrozenCluster> since(String first) {
    return IntStream.range(RELEASES.indexOf(first), RELEASES.size())
        .mapToObj(index -> new FrozenCluster(RELEASES.get(index)))
        .toList();
  }

  /** Returns whether this release is {@code first} or a later one. */
  public boolean isAtLeast(String first) {
    return since(first).contains(this);
  }

  /** Unpacks the file or directory {@code name} into {@code directory}, and returns its path. */
  public Path unpack(String name, Path directory) throws IOException {
    try (ZipFile zip = zip()) {
      for (ZipEntry entry : Collections.list(zip.entries())) {
        if (Path.of(entry.getName()).startsWith(name)) {
          Path file = directory.resolve(entry.getName());
          Files.createDirectories(file.getParent());
          Files.copy(zip.getInputStream(entry), file);
        }
      }
    }
    return directory.resolve(name).toRealPath();
  }

  /** Returns the content of a file. */
  public byte[] bytes(String name) {
    try (ZipFile zip = zip();
        InputStream content = zip.getInputStream(zip.getEntry(name))) {
      return content.readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the content of a file in UTF-8. */
  public String text(String name) {
    return new String(bytes(name), StandardCharsets.UTF_8);
  }

  /** Returns the content of a JSON file. */
  public JsonNode json(String name) {
    return StrictJson.value(text(name));
  }

  /** Returns one of the results that the files must give. */
  public JsonNode expected(String field) {
    return json("expected.json").required(field);
  }

  /** Returns all values of app 2 by their keys, as they were at the end of {@code generation}. */
  public JsonNode values(int generation) {
    return expected("values").get(generation);
  }

  /** Returns the master secret as it was up to {@code generation}, which is 0 or 1. */
  public MasterSecret secret(int generation) {
    byte[] all = Hex.decode(expected("master_secret").asString());
    return MasterSecret.of(Arrays.copyOf(all, (generation + 1) * MasterSecret.BYTES));
  }

  /** Returns the wallet of the node or app in the directory {@code name}. */
  public Wallet wallet(String name) {
    return Wallet.parse(json(name + "/identity.json").required("wallet").asString());
  }

  private ZipFile zip() throws IOException {
    return new ZipFile("src/test/resources/released/clusters/" + release + ".zip");
  }

  @Override
  public String toString() {
    return release;
  }
}
