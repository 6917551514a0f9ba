package io.novakms.http.api;

import io.novakms.http.guard.Work;
import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.policy.Policy;
import java.util.concurrent.atomic.AtomicReferenceArray;
import tools.jackson.databind.JsonNode;

/**
 * Remembers a few parsed policies, because an app sends the same one with every request, and
 * parsing costs more than applying it. An app never gets another app's entry, so it cannot test
 * whether another app uses a certain policy. Apps can displace each other's entries. Safe for use
 * by many threads.
 */
final class RecentPolicies {
  /** A prime, so that all bits of a hash choose the slot. */
  private static final int SLOTS = 61;

  private final AtomicReferenceArray<Entry> slots = new AtomicReferenceArray<>(SLOTS);

  private record Entry(AppId app, JsonNode json, Policy policy) {}

  /**
   * Returns the same as {@link Policy#parse}, and adds any parsing to {@code work}.
   *
   * @throws KmsException BAD_REQUEST if the policy is malformed or over a limit
   */
  Policy parse(AppId app, JsonNode json, Work work) {
    int slot = Math.floorMod(31 * app.hashCode() + json.hashCode(), SLOTS);
    Entry known = slots.get(slot);
    if (known != null && known.app().equals(app) && known.json().equals(json)) {
      return known.policy();
    }
    int length = json.toString().length();
    work.add(Work.Unit.POLICY_CHAR, length);
    Policy policy = Policy.parse(json);
    // Repeated entries can make a policy much longer than its normal form.
    if (length <= Policy.MAX_BYTES) {
      slots.set(slot, new Entry(app, json.deepCopy(), policy));
    }
    return policy;
  }
}
