package io.novakms.acceptance;

import io.novakms.hostile.Attack;
import io.novakms.hostile.HostileClient;
import io.novakms.hostile.HostileClientContract;
import io.novakms.http.OddKeysContract;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** All that is to hold on every server and every JDK. */
abstract class AcceptanceContract extends ServerContract
    implements OddKeysContract,
        CapsuleClientContract,
        HostileClientContract,
        OperationContract,
        CertificateContract {
  AcceptanceContract(Optional<Path> javaHome, Function<ServerPlan, ServerUnderTest> driver) {
    super(javaHome, driver);
  }

  @Override
  public HostileClient hostile() {
    return node().hostile();
  }

  @Override
  public Map<String, Function<HostileClient, Attack>> attacksHere() {
    return node().attacks();
  }

  @Override
  public int live() {
    return node().health("live");
  }
}
