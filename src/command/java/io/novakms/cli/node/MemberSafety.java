package io.novakms.cli.node;

import io.novakms.admin.AdminOperation;
import io.novakms.caller.CallException;
import io.novakms.caller.NodeAddress;
import io.novakms.cli.CommandException;
import io.novakms.crypto.LenientJson;
import io.novakms.crypto.WalletKey;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/**
 * A member's authenticated response to {@link AdminOperation#CHECK_SAFETY}.
 *
 * @param report missing if there was none
 * @param problem why there was none; otherwise empty
 */
record MemberSafety(String url, JsonNode report, String problem) {
  /** Asks one member. A failure is part of the result. */
  static MemberSafety ask(
      MemberReport member,
      List<NodeAddress> addresses,
      WalletKey operator,
      Optional<Path> authorities) {
    Optional<NodeAddress> address =
        addresses.stream().filter(node -> node.wallet().equals(member.wallet())).findFirst();
    if (address.isEmpty() || !member.isRunning()) {
      return failed(member, member.trouble().orElse(member.state()));
    }
    try (NodeAccess node = new SignedAccess(address.get(), operator, authorities)) {
      return new MemberSafety(member.url(), node.call(AdminOperation.CHECK_SAFETY), "");
    } catch (CallException e) {
      return failed(member, e.getMessage());
    } catch (CommandException e) {
      return failed(member, "it is a native node, or a proxy hides its /admin routes");
    }
  }

  private static MemberSafety failed(MemberReport member, String problem) {
    return new MemberSafety(member.url(), MissingNode.getInstance(), problem);
  }

  boolean isChecked() {
    return report.path("findings").isArray();
  }

  /** Returns whether the member reports a finding with this code. */
  boolean reports(String code) {
    return LenientJson.texts(report.path("findings"), "code").contains(code);
  }

  /** Returns the value of a shared setting, which is missing if the member does not report it. */
  JsonNode setting(String name) {
    for (JsonNode setting : report.path("settings")) {
      if (setting.path("name").asString("").equals(name)) {
        return setting.path("value");
      }
    }
    return MissingNode.getInstance();
  }
}
