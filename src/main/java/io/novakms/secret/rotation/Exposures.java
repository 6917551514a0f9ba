package io.novakms.secret.rotation;

import static java.util.stream.Collectors.joining;

import io.novakms.message.RotationResponse;
import io.novakms.model.AppId;
import io.novakms.model.Wallet;
import io.novakms.secret.rotation.MemberPoll.Reply;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Names everyone through whom a new generation would be protected by P-384 alone.
 *
 * @param replies the members' states, this node's first
 * @param formerKeys the names of this node's custodians who have no hybrid key
 */
record Exposures(List<Reply> replies, List<String> formerKeys) {
  /** The maximum number of an app's instances and admins in one sentence. */
  private static final int MAX_NAMED = 20;

  /** Returns a sentence for each member, custodian and app. */
  List<String> all() {
    return Stream.of(lenientMembers(), custodians(), apps())
        .flatMap(sentences -> sentences)
        .toList();
  }

  private Stream<String> lenientMembers() {
    return MemberPoll.aboutEach(
        replies,
        response -> response.hybrid().filter(is -> !is.isRequired()).isPresent(),
        "would give the new generation to native nodes under P-384 alone: set"
            + " KMS_POST_QUANTUM=require");
  }

  private Stream<String> custodians() {
    return formerKeys.stream()
        .map(
            name ->
                "custodian "
                    + name
                    + " has only a P-384 key for a share of the new generation: replace it with"
                    + " one from 'nova-kms custodian new-key'");
  }

  private Stream<String> apps() {
    Map<AppId, SortedSet<Wallet>> callers = new LinkedHashMap<>();
    replies.stream()
        .flatMap(reply -> reply.response().flatMap(RotationResponse::hybrid).stream())
        .flatMap(standing -> standing.envelopeCallers().entrySet().stream())
        .forEach(
            app ->
                callers.computeIfAbsent(app.getKey(), _ -> new TreeSet<>()).addAll(app.getValue()));
    return callers.entrySet().stream().map(app -> exposure(app.getKey(), app.getValue()));
  }

  private static String exposure(AppId app, SortedSet<Wallet> wallets) {
    String sentence =
        "app %s has recently called without a channel%s, which exposes its keys and values:"
            + " upgrade its clients, and set NOVA_KMS_CLIENT_POST_QUANTUM=require";
    return sentence.formatted(app, from(wallets));
  }

  private static String from(SortedSet<Wallet> wallets) {
    if (wallets.isEmpty()) {
      return "";
    }
    int more = wallets.size() - MAX_NAMED;
    return wallets.stream()
            .limit(MAX_NAMED)
            .map(Wallet::toString)
            .collect(joining(", ", " from ", ""))
        + (more > 0 ? " and " + more + " more" : "");
  }
}
