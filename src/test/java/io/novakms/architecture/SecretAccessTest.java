package io.novakms.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.InsecureSecretAccess;
import io.novakms.crypto.MasterSecret;
import io.novakms.node.BackupPreparation;
import io.novakms.node.Gate;
import io.novakms.node.GatePermit;
import io.novakms.secret.MasterSecretHolder;
import io.novakms.secret.VerifiedSecret;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Lists the classes of the WAR that may reach the master secret. An addition to a list widens the
 * code that a security auditor must trust.
 */
@Tag("ci")
class SecretAccessTest {
  @Test
  void onlyListedClassesKnowTheHolder() throws ClassNotFoundException {
    assertThat(usersOf(MasterSecretHolder.class, Class.forName("io.novakms.wiring.HeldSecret")))
        .containsExactly(
            "node.BackupPreparation",
            "secret.HolderChallenge",
            "secret.MasterSecretReconciler",
            "secret.SecretBootstrap",
            "secret.SecretContinuity",
            "secret.SecretHistory",
            "secret.custody.Custody",
            "wiring.BackupGraph",
            "wiring.HeldSecret",
            "wiring.PeerGraph",
            "wiring.ReplicationGraph",
            "wiring.RotationGraph",
            "wiring.SecretBean");
  }

  @Test
  void onlyListedClassesExportTheBytesOfASecret() {
    assertThat(usersOf(InsecureSecretAccess.class))
        .containsExactly(
            "crypto.SecretSealing",
            "tee.KeystoreFile",
            "tee.SealedCandidateFile",
            "tee.SealedSecretFile");
  }

  @Test
  void onlyListedEntryPointsHandleTheSecretOrTheGateThatHandsItOut() {
    assertThat(
            usersOf(
                MasterSecret.class,
                VerifiedSecret.class,
                Gate.class,
                GatePermit.class,
                BackupPreparation.class))
        .filteredOn(name -> name.matches("(admin|health|http|timer|wiring\\.server)\\..*"))
        .containsExactly(
            "admin.AppCopier",
            "admin.AppDataOperations",
            "admin.AppIdOperations",
            "admin.BackupOperations",
            "admin.RotationOperations",
            "http.api.AppAdmins",
            "http.api.AppData",
            "http.api.AppValue",
            "http.api.BackupChunks",
            "http.api.ClusterKeyResource",
            "http.api.GrantRequests",
            "http.api.HealthResource",
            "http.api.KeyListing",
            "http.api.KeyLists",
            "http.api.KeyOperations",
            "http.api.KeyScope",
            "http.api.LockRequests",
            "http.api.MessageKeys",
            "http.api.NodeCertificates",
            "http.api.SecretUnderPolicy",
            "http.api.WriteAttempt",
            "http.guard.AppRequest",
            "http.guard.AuthenticatedRequest",
            "http.guard.CallerPolicies",
            "http.guard.GraceAuthorization",
            "http.guard.PersonGuard",
            "http.guard.RequestGuard",
            "http.warmup.ScratchEntries");
  }

  private static List<String> usersOf(Class<?>... types) {
    return Stream.of(types)
        .map(Product.CLASSES::get)
        .flatMap(type -> type.getDirectDependenciesToSelf().stream())
        .map(dependency -> dependency.getOriginClass().getName())
        .filter(Product.CLASSES::contain)
        .map(name -> name.replaceAll("^io\\.novakms\\.|\\$.*", ""))
        .distinct()
        .sorted()
        .toList();
  }
}
