package io.novakms.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.cli.Output;
import io.novakms.peer.PeerHttp;
import io.novakms.peer.ServiceVerdict;
import io.novakms.peer.ServiceVerdict.Refusal;
import io.novakms.testing.Members;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

class BrokenLinksTest {
  private final List<String> asked = new ArrayList<>();

  @Test
  void healthyClusterIsNotAskedAgain() {
    assertThat(links(member(1), member(1), member(2))).isEmpty();
    assertThat(asked).isEmpty();
  }

  @Test
  void memberThatKeepsMissingARunningOneIsNamedWithIt() {
    assertThat(links(member(1, 2), member(1, 2), member(2), member(3)))
        .containsExactly("https://n1 to https://n2");
  }

  @Test
  void reportFromBeforeAMembersStartIsRenewed() {
    assertThat(links(member(1), member(1, 2), member(2))).isEmpty();
    assertThat(asked).containsExactly("https://n1/nodes", "https://n1/status");
  }

  @Test
  void memberThatIsDownIsNamedWithoutAWait() {
    MemberReport down = MemberReport.silent(Members.wallet(2), "https://n2", "no answer");

    assertThat(links(member(1), member(1, 2), down)).containsExactly("https://n1 to https://n2");
    assertThat(asked).isEmpty();
  }

  @Test
  void memberThatLacksAMajorityWhichTheOthersReportIsAskedAgain() {
    MemberReport outdated = member(1);
    Optional<Refusal> refusal = Optional.of(new Refusal("not_caught_up", "Too few."));
    outdated
        .status()
        .withObject("/node")
        .set(
            "verdict",
            new ServiceVerdict(
                    Optional.empty(), refusal, Optional.empty(), Map.of(), false, Optional.empty())
                .json());

    links(member(1), outdated, member(2));

    assertThat(asked).containsExactly("https://n1/nodes", "https://n1/status");
  }

  /** Returns the links, if a member that is asked again answers as {@code later}. */
  private List<String> links(MemberReport later, MemberReport... members) {
    return BrokenLinks.among(
            BrokenLinks.rechecked(
                List.of(members),
                (request, limit) -> {
                  asked.add(request.url().toString());
                  return new PeerHttp.Answer(
                      new PeerHttp.Head(200, Map.of()),
                      later.status().toString().getBytes(StandardCharsets.UTF_8));
                },
                () -> {}))
        .stream()
        .map(link -> link.from().url() + " to " + link.to().url())
        .toList();
  }

  private static MemberReport member(int number, int... missed) {
    ObjectNode status = Output.object();
    status
        .putObject("node")
        .put("tee_wallet", Members.wallet(number).address())
        .put("service_available", true);
    ArrayNode unreachable = status.putObject("cluster").putArray("unreachable_members");
    for (int other : missed) {
      unreachable.addObject().put("wallet", Members.wallet(other).address());
    }
    return new MemberReport(Members.wallet(number), "https://n" + number, status, "");
  }
}
