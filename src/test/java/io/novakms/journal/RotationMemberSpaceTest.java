package io.novakms.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.message.RotationRefusal;
import io.novakms.message.RotationRequest;
import io.novakms.secret.SecretCluster;
import io.novakms.secret.SecretNode;
import io.novakms.testing.RotatedSecrets;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The disk space that a member needs to rewrite its journal after a rotation. */
class RotationMemberSpaceTest {
  @Test
  void fullDiskPreventsARotationButNotAnAbort() {
    SimulatedDisk disk = new SimulatedDisk();
    SecretNode node = new SecretCluster().joinServing(RotatedSecrets.of(1));
    node.member.watch(JournaledNode.started(disk, node.wallet, 1).journal::spaceMissingForRewrite);
    assertThat(node.rotations.check().problems()).isEmpty();

    disk.capacity(0);

    RotationRequest status = new RotationRequest(RotationRequest.Action.STATUS, Optional.empty());
    assertThat(node.member.answer(node.served(), node.wallet, status).refusal())
        .contains(RotationRefusal.NOT_STORED);
    assertThatThrownBy(node.rotations::prepare).hasMessageContaining("MiB in KMS_DATA_DIR");
    assertThat(node.rotations.abort()).isEmpty();
  }
}
