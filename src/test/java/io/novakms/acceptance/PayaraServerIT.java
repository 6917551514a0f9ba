package io.novakms.acceptance;

import java.util.Optional;
import org.junit.jupiter.api.Tag;

/** The WAR on Payara Server, by what this server does in its own way. */
@Tag("ci")
@Tag("subset")
class PayaraServerIT extends ServerContract {
  PayaraServerIT() {
    super(Optional.of(Jdks.ofThisTest()), plan -> new PayaraServer(plan.withAuditLog()));
  }
}
