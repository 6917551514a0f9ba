package io.novakms.simulation;

import java.util.ArrayList;
import java.util.List;

/**
 * A deliberate fault of the node, which the simulation has to find.
 *
 * @param name what is wrong with it
 * @param edits what is changed; more than one where the node checks the same thing twice
 */
record Mutant(String name, List<Edit> edits) {
  private static final String CLAIM = "sync/claim/";

  /**
   * A text of the source, and what to put in its place.
   *
   * @param file where, below {@code io/novakms} in a source root
   * @param original the text, which is there once
   * @param mutated what is in its place
   */
  record Edit(String file, String original, String mutated) {}

  private Mutant(String name, String file, String original, String mutated) {
    this(name, List.of(new Edit(file, original, mutated)));
  }

  /** The same with another change, in another file. */
  private Mutant and(String file, String original, String mutated) {
    List<Edit> more = new ArrayList<>(edits);
    more.add(new Edit(file, original, mutated));
    return new Mutant(name, more);
  }

  /** All of them. */
  static List<Mutant> all() {
    return List.of(
        new Mutant(
            "a delta is acknowledged and not stored",
            "sync/DeltaHandler.java",
            "intake.take(request.secret(), delta.data(), request.caller());",
            "new MergeStats();"),
        new Mutant(
            "of two concurrent records the smaller wins",
            "store/Merge.java",
            "DataRecord.BY_CONTENT.compare(incoming, existing) > 0",
            "DataRecord.BY_CONTENT.compare(incoming, existing) < 0"),
        new Mutant(
            "a record that comes before replaces",
            "store/Merge.java",
            ": new Merge(MergeOutcome.IGNORED_EXISTING_NEWER_VERSION, existing);",
            ": new Merge(MergeOutcome.REPLACED_BY_VERSION, incoming);"),
        new Mutant(
            "of two concurrent records the existing one wins",
            "store/Merge.java",
            "DataRecord.BY_CONTENT.compare(incoming, existing) > 0",
            "false"),
        new Mutant(
            "time runs against causality",
            "store/LocalWriteClock.java",
            "return Math.max(nowMs, DataRecord.saturatedSum(last, 1));",
            "return nowMs;"),
        new Mutant(
            "a tombstone is forgotten at once",
            "store/Expiry.java",
            "isOver(tombstone, nowMs) && feed.isAcknowledged(tombstone) ? tombstone : null;",
            "tombstone;"),
        new Mutant(
            "a deletion is not passed on",
            "store/Namespace.java",
            "store(held, tombstone, null, forgetMs, log);",
            "forget(held, log);"),
        new Mutant(
            "what replaces a record is not passed on",
            "store/Namespace.java",
            "if (follows || !over || feed.isAnyMemberBehind()) {",
            "if (previous == null) {"),
        new Mutant(
            "a lease never runs out",
            "node/Gate.java",
            "if (!leaseLeft(open).isZero()) {",
            "if (!leaseLeft(open).isNegative()) {"),
        new Mutant(
            "a grace period never ends",
            "node/ChainGrace.java",
            "return lastReading(basis) + grace.toNanos();",
            "return lastReading(basis) + 100 * grace.toNanos();"),
        new Mutant(
            "a lease is longer than the settings say",
            "node/NodeTick.java",
            "boolean open = gate.open(secret, start + rest.toNanos());",
            "boolean open = gate.open(secret, start + 3 * rest.toNanos());"),
        new Mutant(
            "a doubt renews the lease",
            "node/Gate.java",
            "open.leaseEnd(),\n"
                + "                      new Unavailable(reason, detail, clock.instant()),",
            "ticker.nanos() + 60_000_000_000L,\n"
                + "                      new Unavailable(reason, detail, clock.instant()),"),
        new Mutant(
            "a member whose record is unknown is taken for none",
            "registry/SnapshotAssembler.java",
            "unknown.put(wallet, why.getMessage());",
            "LOG.log(Level.DEBUG, why.getMessage());"),
        new Mutant(
            "an unknown hash is taken for none",
            "registry/SnapshotAssembler.java",
            "return decoded(answers);\n    } catch (UnreadableException e) {\n      throw new",
            "return decoded(answers);\n    } catch (UnreadableException e) {\n"
                + "      if (e != null) {\n        return Optional.empty();\n      }\n"
                + "      throw new"),
        new Mutant(
            "a permit is not given back",
            "model/Permits.java",
            "      if (next == null) {\n        free++;\n      }",
            "      if (next == null) {\n        free += 0;\n      }"),
        new Mutant(
            "all apps have the same keys",
            "http/api/KeyScope.java",
            "keys.derive(app, asked.path(),",
            "keys.derive(AppId.of(7), asked.path(),"),
        new Mutant(
            "a clock that is a little off closes the gate",
            "node/ClockSkewMonitor.java",
            "this.maxMs = Math.max(max.toMillis(), LEAST_MS);",
            "this.maxMs = 1;"),
        new Mutant(
            "values expire by themselves",
            "store/DataRecord.java",
            "return !isTombstone() && nowMs <= expiresAtMs();",
            "return !isTombstone() && nowMs <= updatedAtMs + 60_000;"),
        new Mutant(
            "a majority is one member less",
            "model/Majority.java",
            "return members / 2 + 1;",
            "return Math.max(1, members / 2);"),
        new Mutant(
            "a write is answered once it is stored here",
            "sync/push/PendingWrite.java",
            "if (concern == WriteConcern.LOCAL) {",
            "if (concern != null) {"),
        new Mutant(
            "the journal does not sync",
            "journal/BatchWriter.java",
            "    segment.file().sync();\n" + "",
            ""),
        new Mutant(
            "the journal of a former wallet is not read",
            "journal/InheritedJournals.java",
            "      deliver(left, records);\n",
            ""),
        new Mutant(
            "a lease runs on the wall clock",
            "node/Gate.java",
            "    this.ticker = ticker;",
            "    long base = ticker.nanos() - clock.millis() * 1_000_000;\n"
                + "    this.ticker = () -> base + clock.millis() * 1_000_000;"),
        new Mutant(
                "a secret is adopted before it is compared with the chain's hash",
                "secret/SecretFetch.java",
                "if (answer.candidate().hash().equals(wanted)) {",
                "if (answer.candidate() != null) {")
            .and(
                "secret/MasterSecretHolder.java",
                ".filter(h -> h.secret() != null && h.secret().hash().equals(onChain))",
                ".filter(h -> h.secret() != null)"),
        new Mutant(
            "a registered app whose record is unknown is refused",
            "registry/CallerPlan.java",
            "      if (e.isUnanswered()) {",
            "      if (e.isUnanswered() && e.getMessage() == null) {"),
        new Mutant(
            "apps have no quota",
            "store/AppUsage.java",
            "return growth > 0 && bytes + growth > most;",
            "return growth > most;"),
        new Mutant(
            "a refusal is not audited",
            "http/guard/RequestAudit.java",
            "if (written) {",
            "if (written && outcome == Outcome.OK) {"),
        new Mutant(
            "the memory of a request is not given back",
            "http/exchange/MemoryBudget.java",
            "charged.clear();\n" + "        change(-held);",
            "charged.clear();"),
        new Mutant(
            "requests under way are not counted down",
            "node/Gate.java",
            "open.isInGrace(), requests::leave);",
            "open.isInGrace(), () -> {});"));
  }

  /** Those that {@link RegisterRun} finds: each breaks a rule of conditional writes. */
  static List<Mutant> ofClaims() {
    return List.of(
        new Mutant(
            "a claim needs one member less than a majority",
            CLAIM + "Operation.java",
            "if (!asked.quorum.isReached(counted, asked.members.size())) {",
            "if (counted.size() < Math.max(1, asked.majority() - 1)) {"),
        new Mutant(
            "a member that restarted takes over no proposal",
            CLAIM + "ClaimMemory.java",
            "isLater ? accepting(proposal, true) : this",
            "this"),
        new Mutant(
            "a member that restarted asks nobody before it takes part",
            CLAIM + "ClaimRecovery.java",
            "records.isFirst()",
            "others != null"),
        new Mutant(
            "a proposal is accepted whatever was promised",
            CLAIM + "ClaimMemory.java",
            "if (!proposal.ballot().equals(kept.promised())) {",
            "if (proposal.ballot().timeMs() < 0) {"),
        new Mutant(
            "a proposal has the time of its node's clock, and not that of its ballot",
            CLAIM + "Operation.java",
            "ballot.map(Ballot::timeMs).orElseGet(network::nowMs)",
            "network.nowMs()"),
        new Mutant(
            "what is there is told before it is decided",
            CLAIM + "ChangeFunction.java",
            "      return found.isSettled()\n" + "          ? new End(new Present(live))",
            "      return timeMs > 0 ? new End(new Present(live))"),
        new Mutant(
            "what one member accepted is taken for decided",
            CLAIM + "Found.java",
            ".filter(record -> answers.stream().anyMatch(one -> isSame(one.record(), found)))",
            ""),
        new Mutant(
            "an earlier attempt is not recognized",
            CLAIM + "ChangeFunction.java",
            "Optional<Effect> former = past.of(id);",
            "Optional<Effect> former = past.of(id + id);"),
        new Mutant(
            "a proposal is shown before it is decided",
            CLAIM + "ClaimMember.java",
            "    Verdict verdict = memory.accept(recordKey, read(secret, recordKey, data));",
            "    Verdict verdict = memory.accept(recordKey, read(secret, recordKey, data));\n"
                + "    data.record()\n"
                + "        .map(json -> read(secret, recordKey, json))\n"
                + "        .ifPresent(r -> current(secret).merge(recordKey.app(), r,"
                + " incarnations.own().member()));"),
        new Mutant(
            "a promise is forgotten at once",
            CLAIM + "ClaimMemory.java",
            "boolean isOver = ticker.nanos() - kept.usedAt() > RecentWrites.KEPT.toNanos();",
            "boolean isOver = true;"),
        new Mutant(
            "a plain write counts whatever was promised",
            CLAIM + "ClaimMember.java",
            "|| timeMs <= memory.of(recordKey).promised().timeMs();",
            "|| timeMs < 0;"),
        new Mutant(
            "a plain write counts where a promise may be forgotten",
            CLAIM + "ClaimRecovery.java",
            "return isCaughtUp ? -1 : forgottenUntilMs;",
            "return -1;"),
        new Mutant(
            "a plain write that met a promise is written anew, whatever became of it",
            CLAIM + "ChangeFunction.java",
            ".ofPlainWrite(record.updatedAtMs(), !isUnseen);",
            ".ofPlainWrite(Long.MAX_VALUE, false);"),
        new Mutant(
            "one clock decides that a value has expired",
            CLAIM + "Found.java",
            "isSettled && !hasExpired",
            "isSettled"),
        new Mutant(
            "a value that is proposed once more lives longer",
            CLAIM + "Found.java",
            "Math.max(1, found.expiresAtMs() - timeMs)",
            "found.ttlMs()"));
  }

  /** Those that {@link SameProgramRun} finds: each leaves out a check of what others run. */
  static List<Mutant> ofHandovers() {
    String file = "handover/Handovers.java";
    return List.of(
        new Mutant(
            "nobody has to prove what it runs",
            file,
            "return policy.required() && finding.verdict() != Verdict.ALLOWED;",
            "return false;"),
        new Mutant(
            "a proof is good for any request",
            file,
            "if (proven.nonce().filter(reported -> Arrays.equals(reported, nonce)).isEmpty()) {",
            "if (proven.nonce().isEmpty()) {"),
        new Mutant(
            "a proof is good for any key",
            file,
            "if (!proven.publicKey().equals(Optional.of(terms.key()))) {",
            "if (terms.key() == null) {"),
        new Mutant(
            "a proof is good for any wallet",
            file,
            "if (!proven.wallet().equals(Optional.of(terms.wallet()))) {",
            "if (terms.wallet() == null) {"),
        new Mutant(
            "any image of a genuine enclave is allowed",
            "handover/ImageRules.java",
            "if (!isOwn && !isNamed(peer)) {",
            "if (own.isEmpty() && !isNamed(peer)) {"));
  }
}
