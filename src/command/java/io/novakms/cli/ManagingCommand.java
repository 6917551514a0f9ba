package io.novakms.cli;

import io.novakms.caller.ClusterCaller;
import io.novakms.caller.NodeAddress;
import io.novakms.crypto.WalletKey;
import io.novakms.model.AppId;
import io.novakms.model.Wallet;
import io.novakms.tool.ToolException;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** A subcommand with which a person, or the holder of a grant, manages an app. */
public abstract class ManagingCommand extends Subcommand {
  @Option(
      names = "--app",
      paramLabel = "ID",
      description = "The app's id in the registry. A person must name it.")
  private AppId app;

  @Mixin private WalletOptions wallet;
  @Mixin private AppKeysOption keys;

  /**
   * A caller whose keys are loaded.
   *
   * @param app empty only for an instance, whose app the nodes know
   * @param caller calls those nodes that its second argument selects
   */
  public record Manager(
      Optional<AppId> app,
      Wallet wallet,
      boolean isInstance,
      Optional<GrantFile> grant,
      BiFunction<ClusterNodes, UnaryOperator<List<NodeAddress>>, ClusterCaller> caller) {}

  /** For subclasses, which picocli instantiates. */
  protected ManagingCommand() {}

  /**
   * Loads the keys. A typed option counts before the environment, and there a wallet comes first.
   *
   * @param admitsInstance whether an app's keys may come without a grant
   * @throws ToolException if the options do not name one caller and one app
   */
  protected final Manager manager(boolean admitsInstance) {
    if (keys.isTyped() && wallet.typedFile().isPresent()) {
      throw new ToolException("Use either --key or --app-keys");
    }
    if (!keys.isTyped() && (wallet.file().isPresent() || keys.directory().isEmpty())) {
      return person();
    }
    AppKeysOption.Loaded own = keys.load();
    if (own.grant().isEmpty() && !admitsInstance) {
      throw new ToolException(
          "A wallet is required. Name its key file with --key FILE, or use --app-keys with a"
              + " directory that has a grant.json");
    }
    Optional<AppId> granting = own.grant().map(grant -> grant.terms().app());
    if (app != null && granting.isPresent() && !granting.get().equals(app)) {
      throw new ToolException("The grant is from app " + granting.get() + ", not from app " + app);
    }
    return new Manager(
        granting.or(() -> Optional.ofNullable(app)),
        own.keys().wallet(),
        granting.isEmpty(),
        own.grant(),
        (nodes, select) -> nodes.asApp(own.keys(), select));
  }

  private Manager person() {
    if (app == null) {
      throw new ToolException("Missing required option: '--app=ID'");
    }
    WalletKey key = wallet.load();
    return new Manager(
        Optional.of(app),
        key.wallet(),
        false,
        Optional.empty(),
        (nodes, select) -> nodes.asPerson(key, select));
  }
}
