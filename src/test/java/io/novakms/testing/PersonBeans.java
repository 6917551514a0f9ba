package io.novakms.testing;

import io.novakms.admin.RemoteAdmin;
import io.novakms.auth.Channels;
import io.novakms.config.LiveSettings;
import io.novakms.http.api.AppAdmins;
import io.novakms.http.api.AppData;
import io.novakms.http.api.AppSecrets;
import io.novakms.http.api.BackupChunks;
import io.novakms.http.api.GrantRequests;
import io.novakms.http.api.KeyListing;
import io.novakms.http.api.LockRequests;
import io.novakms.http.guard.Bindings;
import io.novakms.http.guard.GuardParts;
import io.novakms.http.guard.PersonGuard;
import io.novakms.keys.Grants;
import io.novakms.keys.KeyLocks;
import io.novakms.keys.apps.AppIds;
import io.novakms.usage.UsePoll;
import io.novakms.wiring.NodeGraph;
import io.novakms.wiring.World;

/** Builds the beans behind the wallet-signed routes of {@code node}, as CDI does in a server. */
public record PersonBeans(NodeGraph node) {
  /** Returns the guard of these routes. */
  public PersonGuard guard() {
    return new PersonGuard(
        node.gate(),
        node.limits(),
        new GuardParts(
            node.callers(),
            node.envelopes(),
            new Bindings(node.envelopes(), node.clock(), node.config()),
            node.bean(Channels.class),
            node.signer(),
            node.nonces(),
            node.audit(),
            node.metrics()),
        node.bean(LiveSettings.class),
        node.bean(World.class));
  }

  /** Returns the check of an app's admins. */
  public AppAdmins admins() {
    return new AppAdmins(
        node.owners(),
        node.bean(AppIds.class),
        node.claims(),
        node.values(),
        node.bean(LiveSettings.class));
  }

  /** Returns the handlers of secrets. */
  public AppSecrets secrets(AppData data) {
    return new AppSecrets(data, node.metrics());
  }

  /** Returns the handlers of locks. */
  public LockRequests locks(AppData data) {
    return new LockRequests(node.bean(KeyLocks.class), admins(), data, node.values());
  }

  /** Returns the handler that issues grants. */
  public GrantRequests grants() {
    return new GrantRequests(node.bean(Grants.class));
  }

  /** Returns the handler of the list of keys. */
  public KeyListing listing(AppData data) {
    return new KeyListing(
        node.bean(UsePoll.class), node.bean(KeyLocks.class), data, node.values(), admins());
  }

  /** Returns the operations that JMX offers, too. */
  public RemoteAdmin admin() {
    return node.bean(RemoteAdmin.class);
  }

  /** Returns the handlers of backups in chunks. */
  public BackupChunks chunks() {
    return new BackupChunks(node.transfers(), node.backupPreparation(), admin(), node.gate());
  }
}
