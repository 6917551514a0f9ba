package io.novakms.acceptance;

import java.util.Optional;
import org.junit.jupiter.api.Tag;

/** The WAR on WildFly, by what this server does in its own way. */
@Tag("subset")
class WildFlyIT extends ServerContract implements WildFlyContract {
  WildFlyIT() {
    super(Optional.of(Jdks.oldest()), WildFly::new);
  }
}
