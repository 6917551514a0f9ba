package io.novakms.wiring.server;

import com.amazon.corretto.crypto.provider.AmazonCorrettoCryptoProvider;
import io.novakms.crypto.CryptoProviders;
import io.novakms.diagnostics.LogContext;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.System.Logger.Level;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/**
 * Loads Amazon Corretto Crypto Provider once for each JVM, outside the application.
 *
 * <p>The provider starts a thread that never ends, and that thread keeps the provider's class
 * loader alive. If that were the application's loader, each redeployment would leave a whole node
 * in memory. The provider therefore gets a loader of its own, which later deployments find as the
 * context class loader of that thread. It is not installed in the JVM's list of providers.
 */
final class SharedCorretto {
  private static final System.Logger LOG = LogContext.logger("io.novakms.crypto");

  private SharedCorretto() {}

  /** Makes the application use the shared provider. Must precede all of its cryptography. */
  static void load() {
    try {
      Class<?> provider = AmazonCorrettoCryptoProvider.class;
      URL jar = provider.getProtectionDomain().getCodeSource().getLocation();
      // The file's name has the version, so a release with another version gets its own loader.
      String name = CryptoProviders.SHARED_LOADER + jar.getPath().replaceAll(".*/(?=.)", "");
      Optional<ClassLoader> existing = find(name);
      if (existing.isPresent()) {
        CryptoProviders.loadFrom(existing.get());
      } else {
        loadFirst(jar, name, provider.getName());
      }
    } catch (Exception | LinkageError e) {
      LOG.log(
          Level.WARNING,
          "the native cryptography can''t be shared between deployments ({0}), so each"
              + " redeployment leaks memory; restart the server instead",
          e.toString());
    }
  }

  private static Optional<ClassLoader> find(String name) {
    return Thread.getAllStackTraces().keySet().stream()
        .map(Thread::getContextClassLoader)
        .filter(Objects::nonNull)
        .filter(loader -> name.equals(loader.getName()))
        .findFirst();
  }

  /** The server deletes the original with the deployment. The copy stays readable while open. */
  private static void loadFirst(URL jar, String name, String provider) throws Exception {
    Path copy = Files.createTempFile("nova-kms-", ".jar");
    try {
      copy(jar, copy);
      CryptoProviders.loadFrom(DetachedLoading.load(name, copy.toUri().toURL(), provider));
    } finally {
      if (!copy.toFile().delete()) {
        copy.toFile().deleteOnExit();
      }
    }
  }

  private static void copy(URL jar, Path target) throws IOException {
    // The file is written in place, because only its owner may read and write the one that exists.
    try (InputStream in = jar.openStream();
        OutputStream out = Files.newOutputStream(target)) {
      // WildFly gives the entries of a nested jar, and not its bytes.
      if (in instanceof ZipInputStream entries) {
        pack(entries, out);
      } else {
        in.transferTo(out);
      }
    }
  }

  private static void pack(ZipInputStream entries, OutputStream target) throws IOException {
    try (ZipOutputStream out = new ZipOutputStream(new BufferedOutputStream(target))) {
      out.setLevel(Deflater.BEST_SPEED);
      for (ZipEntry entry = entries.getNextEntry(); entry != null; entry = entries.getNextEntry()) {
        if (!entry.isDirectory()) {
          out.putNextEntry(new ZipEntry(entry.getName()));
          entries.transferTo(out);
        }
      }
    }
  }
}
