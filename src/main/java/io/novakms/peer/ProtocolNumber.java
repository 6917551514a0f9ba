package io.novakms.peer;

import io.novakms.auth.Binding;
import java.util.List;
import tools.jackson.databind.JsonNode;

/**
 * The number of the protocol between nodes of this project. A release raises it if it adds a
 * feature that other members must take part in, and starts that feature once all have stated it.
 */
public final class ProtocolNumber {
  /** The number of a peer that has stated none. */
  public static final int NONE = 0;

  /** The number of this release. */
  public static final int CURRENT = 3;

  /** The extensions between nodes, which {@code /status} lists. Programs may rely on each name. */
  public static final List<String> NAMES =
      List.of(
          "snapshot_page",
          "delta_epoch",
          "lives",
          "bound_answer",
          "repair",
          "lookup",
          "claims",
          "attested_secret",
          "memberships",
          "once",
          "chain_grace",
          "generations",
          "budgets",
          "recent_callers",
          "secret_origin",
          "signed_removal",
          "history",
          "claim_batch",
          "packed",
          "value_references");

  /** The field of a request's {@code bound}, and of a {@link HolderStatement}, that has it. */
  public static final String FIELD = "protocol_number";

  private ProtocolNumber() {}

  /** Returns the number in the plaintext of a request, or {@link #NONE}. */
  public static int ofRequest(JsonNode body) {
    return in(body.path(Binding.FIELD));
  }

  /** Returns the number in the field {@link #FIELD} of {@code object}, or {@link #NONE}. */
  static int in(JsonNode object) {
    JsonNode number = object.path(FIELD);
    return number.isInt() ? Math.max(NONE, number.intValue(0)) : NONE;
  }
}
