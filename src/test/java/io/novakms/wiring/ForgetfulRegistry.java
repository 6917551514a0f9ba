package io.novakms.wiring;

import io.novakms.registry.ChainSnapshot;
import jakarta.annotation.Priority;
import jakarta.enterprise.inject.Alternative;
import jakarta.inject.Inject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.eclipse.microprofile.config.ConfigProvider;

/** An alternative for the registry bean that reports no members while a certain file exists. */
@Alternative
@Priority(1)
@NodeScoped
public class ForgetfulRegistry extends RegistryBean {
  /** The setting that names the file. */
  static final String SWITCH = "forgetful.registry.switch";

  private final Path file = Path.of(ConfigProvider.getConfig().getValue(SWITCH, String.class));

  @Inject
  ForgetfulRegistry(LocalGraph node) {
    super(node);
  }

  @Override
  public ChainSnapshot read() {
    ChainSnapshot real = super.read();
    if (!Files.exists(file)) {
      return real;
    }
    return new ChainSnapshot(
        real.block(),
        real.masterSecretHash(),
        real.hashAwaits(),
        List.of(),
        Map.of(),
        Map.of(),
        Map.of(),
        real.roundTrips());
  }
}
