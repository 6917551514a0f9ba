package io.novakms.http.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.crypto.StrictJson;
import io.novakms.http.guard.Work;
import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.policy.Policy;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

class RecentPoliciesTest {
  private static final AppId APP = AppId.of(49);

  private final RecentPolicies policies = new RecentPolicies();

  @Test
  void repeatedPolicyIsParsedOnce() {
    Policy first = parse(APP, policy("a"));

    assertThat(parse(APP, policy("a"))).isSameAs(first);
  }

  @Test
  void noOtherAppGetsAnAppsEntry() {
    for (int other = 50; other < 250; other++) {
      Policy own = parse(APP, policy("a"));

      assertThat(parse(AppId.of(other), policy("a"))).isNotSameAs(own);
    }
  }

  @Test
  void policiesThatShareASlotKeepTheirOwnHashes() {
    for (int i = 0; i < 400; i++) {
      ObjectNode json = policy("a" + i % 200);

      assertThat(parse(APP, json).hash()).isEqualTo(Policy.parse(json).hash());
    }
  }

  @Test
  void malformedPolicyIsRefusedAfterASimilarOneWasAccepted() {
    ObjectNode json = policy("a");
    parse(APP, json);

    assertThatThrownBy(() -> parse(APP, json.put("policy", 1.0))).isInstanceOf(KmsException.class);
  }

  @Test
  void policyThatIsLongerThanAnyNormalFormIsNotKept() {
    ObjectNode json = policy("a");
    for (int i = 0; i < 400; i++) {
      json.withArrayProperty("allow").add(json.at("/allow/0"));
    }

    assertThat(parse(APP, json)).isNotSameAs(parse(APP, json));
  }

  private static ObjectNode policy(String prefix) {
    return StrictJson.object(
        "{\"policy\": 1, \"allow\": [{\"message\": {\"prefix\": \"" + prefix + "\"}}]}");
  }

  private Policy parse(AppId app, ObjectNode json) {
    return policies.parse(app, json, new Work());
  }
}
