package io.novakms.http;

import static io.novakms.http.ErrorShape.assertRefused;
import static io.novakms.testing.TestApp.DATA;
import static io.novakms.testing.TestApp.object;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.quorum.Members;
import io.novakms.testing.RawHttp.Answer;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A key that is not here may be on the other member, which does not answer. */
class UndecidedRouteTest extends ServedApp {
  UndecidedRouteTest() {
    super(Map.of("KMS_WRITE_TIMEOUT_MS", "100", "KMS_WRITE_CONCERN", "local"));
  }

  @BeforeEach
  void joinAMemberThatDoesNotAnswer() {
    node.catchUp.know(new Members(Set.of(joinPeer().wallet()), Set.of()));
  }

  @Test
  void readIsUndecidedAndToldToTryAgain() {
    assertUndecided(app.get(DATA + "/k").answer());
  }

  @Test
  void deletionIsUndecidedAndToldToTryAgain() {
    assertUndecided(app.send("DELETE", DATA, object().put("key", "k")).answer());
  }

  @Test
  void valueThatIsHereIsReadAndTheListSaysThatItMayLackOthers() {
    write("k", "v");

    assertThat(read("k")).isEqualTo("v");
    assertThat(app.read(DATA).path("complete").booleanValue(false)).isFalse();
  }

  private static void assertUndecided(Answer answer) {
    assertRefused(answer, 503, "undecided");
    assertThat(Integer.parseInt(answer.header("Retry-After"))).isPositive();
  }
}
