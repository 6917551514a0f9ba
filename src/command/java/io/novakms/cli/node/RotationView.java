package io.novakms.cli.node;

import io.novakms.cli.Output;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * How far a rotation has come at each member, according to the members' own {@code /status}.
 *
 * @param members in the order of the registry
 */
record RotationView(List<MemberReport> members) {
  private static final String GENERATION = "/node/master_secret/generation";
  private static final String ROTATION = "/node/master_secret/rotation";
  private static final String SECRET = "/node/master_secret/";
  private static final String JOURNAL_STATE = "/node/journal_state";
  private static final String JOURNAL = "/node/journal_rewrite";

  /** Returns the newest generation that any member has. */
  Optional<Integer> generation() {
    return members.stream().flatMap(member -> generationOf(member).stream()).max(Integer::compare);
  }

  /** Returns the generation of {@code member}'s secret. A native node has only generation 0. */
  static Optional<Integer> generationOf(MemberReport member) {
    // A node that has loaded a secret reports null until the chain has confirmed it.
    return member.at("/node/master_secret_initialized").asBoolean(false)
            && !member.at(GENERATION).isNull()
        ? Optional.of(member.at(GENERATION).asInt(0))
        : Optional.empty();
  }

  /** Returns the candidate that {@code member} holds, or null. */
  static JsonNode rotationOf(MemberReport member) {
    JsonNode rotation = member.at(ROTATION);
    return rotation.isObject() ? rotation : null;
  }

  static boolean isPrepared(MemberReport member) {
    return member.at(ROTATION + "/state").asString("").equals("prepared");
  }

  /** Returns the members that have not finished moving to {@code generation}, with the reason. */
  List<String> unfinished(int generation) {
    List<String> lines = new ArrayList<>();
    for (MemberReport member : members) {
      lag(member, generation).ifPresent(why -> lines.add(member.url() + " " + why));
    }
    return lines;
  }

  /** Returns the hash of generation 0, if all members that report one agree on it. */
  Optional<String> origin() {
    List<String> all =
        members.stream()
            .flatMap(member -> text(member, SECRET + "origin").stream())
            .distinct()
            .toList();
    return all.size() == 1 ? Optional.of(all.get(0)) : Optional.empty();
  }

  /** Returns what operators must know about each member's secret, given the chain's hash. */
  List<String> notes(Optional<String> onChain) {
    List<String> lines = new ArrayList<>();
    for (MemberReport member : members) {
      text(member, SECRET + "served")
          .filter(served -> !onChain.equals(Optional.of(served)))
          .ifPresent(served -> lines.add(member.url() + " last served " + served));
      text(member, SECRET + "replaced")
          .ifPresent(old -> lines.add(member.url() + " has replaced the unrelated secret " + old));
      text(member, SECRET + "chosen")
          .ifPresent(hash -> lines.add(member.url() + " was told by an operator to use " + hash));
    }
    return lines;
  }

  /** Returns the distinct candidates that are held or prepared; a member without one is "". */
  List<String> pending() {
    return members.stream()
        .filter(MemberReport::isRunning)
        .map(RotationView::candidateOf)
        .distinct()
        .toList();
  }

  private static String candidateOf(MemberReport member) {
    String state = member.at(ROTATION + "/state").asString("cancelled");
    return state.equals("cancelled")
        ? ""
        : state + " " + member.at(ROTATION + "/hash").asString("");
  }

  /** Returns one object for each member. */
  ArrayNode json() {
    ArrayNode all = Output.object().arrayNode();
    for (MemberReport member : members) {
      ObjectNode json =
          member
              .json()
              .put("generation", generationOf(member).orElse(null))
              .put("served", member.at(SECRET + "served").stringValue(null))
              .put("replaced", member.at(SECRET + "replaced").stringValue(null))
              .put("journal_state", member.at(JOURNAL_STATE).stringValue(null))
              .put("journal_rewrite", member.at(JOURNAL).stringValue(null));
      all.add(json.set("rotation", rotationOf(member)));
    }
    return all;
  }

  /** Returns a table with a heading, and one row for each member. */
  List<List<String>> rows() {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("WALLET", "URL", "STATE", "GENERATION", "ROTATION", "JOURNAL_REWRITE"));
    for (MemberReport member : members) {
      String none = member.isRunning() ? "none" : "?";
      JsonNode rotation = rotationOf(member);
      rows.add(
          List.of(
              member.wallet().address(),
              member.url(),
              member.state(),
              generationOf(member).map(String::valueOf).orElse("?"),
              rotation == null ? none : describe(rotation),
              member.at(JOURNAL).asString(member.isRunning() ? "-" : "?")));
    }
    return rows;
  }

  /** Returns a candidate in a few words, such as "prepared 0x1a2b3c4d". */
  static String describe(JsonNode rotation) {
    String hash = rotation.path("hash").asString("");
    return rotation.path("state").asString("")
        + " "
        + hash.substring(0, Math.min(10, hash.length()));
  }

  private static Optional<String> lag(MemberReport member, int generation) {
    if (!member.isRunning()) {
      return Optional.of("does not answer with its registered wallet");
    }
    if (member.at(JOURNAL_STATE).asString("").equals("full")) {
      return Optional.of("has a full disk, and refuses writes: free space in its KMS_DATA_DIR");
    }
    String state =
        member.state() + text(member, "/node/reason_detail").map(why -> ": " + why).orElse("");
    if (generationOf(member).filter(own -> own < generation).isPresent()) {
      return Optional.of("does not have generation " + generation + " (" + state + ")");
    }
    // A node that is closed for another reason may not have looked at its journal yet.
    if (generationOf(member).isEmpty() || !member.isOpenOrDrained()) {
      return Optional.of("is " + state);
    }
    return member.at(JOURNAL).asString("complete").equals("complete")
        ? Optional.empty()
        : Optional.of("has not finished rewriting its journal");
  }

  private static Optional<String> text(MemberReport member, String pointer) {
    return Optional.ofNullable(member.at(pointer).stringValue(null));
  }
}
