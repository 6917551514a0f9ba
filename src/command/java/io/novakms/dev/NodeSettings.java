package io.novakms.dev;

import io.novakms.config.ConfigException;
import io.novakms.config.KmsConfigLoader;
import io.novakms.config.LoadedConfig;
import io.novakms.tool.ToolException;
import io.smallrye.config.PropertiesConfigSource;
import io.smallrye.config.SmallRyeConfigBuilder;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.eclipse.microprofile.config.Config;

/** Checks a node's settings without a server. */
public final class NodeSettings {
  private static final int ENVIRONMENT_ORDINAL = 300;

  private NodeSettings() {}

  /**
   * Loads {@code settings} with the node's own loader. The user's environment plays no part.
   *
   * @throws ToolException with every invalid setting
   */
  public static LoadedConfig load(Map<String, String> settings) {
    Map<String, String> properties = new HashMap<>(settings);
    // Only a real environment maps a variable to this property.
    Optional.ofNullable(settings.get("MP_CONFIG_PROFILE"))
        .ifPresent(profile -> properties.put(Config.PROFILE, profile));
    try {
      return KmsConfigLoader.load(
          new SmallRyeConfigBuilder()
              .addDefaultInterceptors()
              .withSources(new PropertiesConfigSource(properties, "command", ENVIRONMENT_ORDINAL))
              .build());
    } catch (ConfigException e) {
      throw new ToolException(e.getMessage());
    }
  }
}
