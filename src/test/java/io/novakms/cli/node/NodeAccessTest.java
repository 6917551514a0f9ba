package io.novakms.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.admin.AdminOperation;
import io.novakms.node.LossConsent;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class NodeAccessTest {
  @ParameterizedTest
  @EnumSource(names = {"LOST", "UPLOAD", "RESTORE", "RESTORE_OLDER"})
  void commandWaitsLongerThanASalvageMayTake(AdminOperation operation) {
    assertThat(NodeAccess.timeLimit(operation)).isGreaterThan(LossConsent.TIME_LIMIT);
  }
}
