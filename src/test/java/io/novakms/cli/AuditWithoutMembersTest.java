package io.novakms.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.cli.TestShell.Result;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The settings of another, empty cluster must not make any log look complete. */
@Tag("ci")
class AuditWithoutMembersTest extends OnAnvil {
  @Test
  void allMembersIsRefusedIfTheRegistryListsNone() {
    deploy().ok();

    Result result = shell.piping("").run("audit", "--all-members", "-");

    assertThat(result.status()).isEqualTo(2);
    assertThat(result.err()).contains("lists no member");
  }
}
