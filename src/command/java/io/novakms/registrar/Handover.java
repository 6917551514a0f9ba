package io.novakms.registrar;

import io.novakms.model.AppId;
import io.novakms.model.Wallet;
import io.novakms.registry.AppListing;
import io.novakms.tool.ToolException;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import tools.jackson.databind.node.ObjectNode;

/**
 * {@code transfer} and {@code accept}: hands the contracts, or one app, to another wallet. Both
 * send only what is still missing, so they are safe to repeat.
 *
 * @param nodes are asked about the key of a former owner
 */
public record Handover(Owner owner, AdminCheck nodes) {
  /** Returns whether {@code result} is that of a handover that leaves rights to a former owner. */
  public static boolean isUnfinished(ObjectNode result) {
    return result.path("outcome").asString("").equals(HandoverReport.UNFINISHED);
  }

  /** Gives {@code app} to {@code receiver}. Without an app, it offers both contracts. */
  public void transfer(Wallet receiver, Optional<AppId> app) {
    if (List.of(Wallet.NOBODY, owner.cluster().appRegistry(), owner.cluster().kmsRegistry())
        .contains(receiver)) {
      throw new ToolException(
          "ADDRESS must be the new owner's wallet or multisig, and not zero or one of the"
              + " contracts. To withdraw an offer, use --cancel");
    }
    owner.requireUnpublishedKey(receiver);
    if (owner.contracts().isContract(receiver)) {
      owner.warn(
          receiver
              + " is a contract, such as a multisig, and can't sign requests to nodes. To set the"
              + " secrets of an app that it owns, name admins with `nova-kms secret admins`");
    }
    app.ifPresentOrElse(id -> move(id, receiver), () -> offer(receiver));
  }

  /** Takes over the contracts that were offered. */
  public void accept() {
    List<Ownership> all = Ownership.read(owner);
    Wallet receiver =
        owner
            .signer()
            .or(() -> all.stream().flatMap(one -> one.offeredTo().stream()).findFirst())
            .orElse(all.get(0).owner());
    List<Ownership> offered = only(all, one -> one.isOfferedTo(receiver));
    if (offered.isEmpty()
        && all.stream().noneMatch(one -> one.belongsTo(receiver) && one.offeredTo().isEmpty())) {
      throw refusal(
          "Nothing is offered to "
              + receiver
              + ". Use the new owner's key after `registry transfer`",
          all);
    }
    boolean isSent = send(offered, Ownership::acceptance);
    report().show(firstOwner(offered), receiver, !isSent);
  }

  private void offer(Wallet receiver) {
    List<Ownership> all = Ownership.read(owner);
    List<Ownership> remaining = only(all, one -> !one.belongsTo(receiver));
    Optional<Wallet> former =
        owner.signer().or(() -> firstOwner(remaining)).filter(wallet -> !wallet.equals(receiver));
    List<Ownership> own = only(remaining, one -> former.filter(one::belongsTo).isPresent());
    if (own.isEmpty() && remaining.size() == all.size()) {
      throw notTheOwner(all);
    }
    send(only(own, one -> !one.isOfferedTo(receiver)), one -> one.offer(receiver));
    report().show(former, receiver, !own.isEmpty());
  }

  /** Withdraws the offers of {@link #transfer}. */
  public void cancel() {
    List<Ownership> all = Ownership.read(owner);
    List<Ownership> offered = only(all, one -> one.offeredTo().isPresent());
    Optional<Wallet> sender = owner.signer().or(() -> firstOwner(offered));
    List<Ownership> own = only(offered, one -> sender.filter(one::belongsTo).isPresent());
    if (own.isEmpty() && !offered.isEmpty()) {
      throw notTheOwner(all);
    }
    if (send(own, Ownership::withdrawal)) {
      report().showContracts();
    }
  }

  private void move(AppId app, Wallet receiver) {
    AppListing listing = owner.contracts().listing(app);
    String subject = AppBinding.describe(app, listing);
    owner.result().put("app_id", app.value()).put("owner", listing.owner().address());
    if (listing.owner().equals(receiver)) {
      owner.explain("done", "app " + app + " belongs to " + receiver + " already");
      return;
    }
    if (!owner.contracts().canMoveApps()) {
      String remedy = String.join("\n", report().remedy());
      throw new ToolException(
          "The owner of " + subject + " can't be changed here. Nothing was sent\n" + remedy);
    }
    Wallet registry = owner.cluster().appRegistry();
    owner.requireOwns(registry);
    String data = OwnerCalls.transferApp(app, receiver);
    Change change = Change.call("give " + subject + " to " + receiver, registry, data);
    if (owner.change(change).isPresent()) {
      owner.result().put("owner", receiver.address());
      owner.line("done", "app " + app + " belongs to " + receiver + ". " + HandoverReport.DELAY);
      owner.line(
          "note", "if the app has named its admins, they stay. See `nova-kms secret admins`");
    }
  }

  private HandoverReport report() {
    return new HandoverReport(owner, nodes);
  }

  /** Returns false if the changes were only printed. */
  private boolean send(List<Ownership> some, Function<Ownership, Change> change) {
    Owner.resumably(() -> owner.changeAll(some.stream().map(change).toList()));
    return some.isEmpty() || owner.hasKey();
  }

  private ToolException notTheOwner(List<Ownership> all) {
    return refusal(
        "The key file is for " + owner.account().wallet() + ". Use the owner's key", all);
  }

  private static ToolException refusal(String reason, List<Ownership> all) {
    return new ToolException(
        reason
            + ". Nothing was sent\n"
            + all.stream().map(Ownership::describe).collect(Collectors.joining("\n")));
  }

  private static Optional<Wallet> firstOwner(List<Ownership> some) {
    return some.stream().map(Ownership::owner).findFirst();
  }

  private static List<Ownership> only(List<Ownership> all, Predicate<Ownership> condition) {
    return all.stream().filter(condition).toList();
  }
}
