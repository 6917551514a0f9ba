package io.novakms.config;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URL;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import org.eclipse.microprofile.config.spi.ConfigSource;

/**
 * The defaults in the application's {@code microprofile-config.properties}. The file is a config
 * source, so that a setting can refer to a default. It is read here, too, since an empty variable
 * hides its value, and the log marks which values are defaults.
 */
final class PackagedDefaults {
  private static final String FILE = "META-INF/microprofile-config.properties";
  private static final Properties ENTRIES = read();

  private PackagedDefaults() {}

  /**
   * The default of the setting {@code name}, with those under profiles ({@code %profile.NAME}).
   *
   * @throws IllegalStateException where the file has none
   */
  static DefaultValue.Text of(String name) {
    if (!ENTRIES.containsKey(name)) {
      throw new IllegalStateException(FILE + " has no default of " + name + ": add one");
    }
    Map<String, String> byProfile = new HashMap<>();
    for (String key : ENTRIES.stringPropertyNames()) {
      if (key.startsWith("%") && key.endsWith("." + name)) {
        byProfile.put(key.substring(1, key.lastIndexOf('.')), ENTRIES.getProperty(key));
      }
    }
    return new DefaultValue.Text(ENTRIES.getProperty(name), Map.copyOf(byProfile));
  }

  /**
   * Returns whether {@code source} only supplies the default of {@code name}. Its rank alone can't
   * tell, because servers give some of an operator's sources that of the application's file.
   */
  static boolean isSuppliedBy(ConfigSource source, String name) {
    return ENTRIES.containsKey(name)
        && ENTRIES.getProperty(name).equals(source.getValue(name))
        && source.getOrdinal() <= ConfigSource.DEFAULT_ORDINAL;
  }

  private static Properties read() {
    Properties entries = new Properties();
    try {
      // A server or a library may have a file of the same name, which is found first.
      for (URL file :
          Collections.list(PackagedDefaults.class.getClassLoader().getResources(FILE))) {
        try (InputStream in = file.openStream()) {
          entries.load(in);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(FILE + " can't be read", e);
    }
    return entries;
  }
}
