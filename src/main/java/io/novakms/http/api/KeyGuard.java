package io.novakms.http.api;

import io.novakms.keys.KeyLocks;
import io.novakms.keys.KeyUse;
import io.novakms.keys.apps.FirstRotation;
import io.novakms.model.AppId;
import io.novakms.usage.UseNotes;
import io.novakms.usage.UsedName;
import jakarta.enterprise.context.Dependent;
import jakarta.inject.Inject;
import java.util.Optional;

/**
 * Checks each use of a key against the app's locks and the rules for generations, and notes the use
 * for the app's list of keys. It uses only this node's memory, and never waits. A {@linkplain
 * KeyUse#isProbe probe} is neither refused nor noted.
 */
@Dependent
public class KeyGuard {
  /** Refuses and notes nothing; for the warm-up, whose keys belong to no app. */
  public static final KeyGuard NONE = new KeyGuard(Optional.empty(), Optional.empty());

  private final Optional<Rules> rules;
  private final Optional<UseNotes> notes;

  private record Rules(KeyLocks locks, FirstRotation rotation) {}

  /** Creates the guard of a node. */
  @Inject
  public KeyGuard(KeyLocks locks, FirstRotation rotation, UseNotes notes) {
    this(Optional.of(new Rules(locks, rotation)), Optional.of(notes));
  }

  private KeyGuard(Optional<Rules> rules, Optional<UseNotes> notes) {
    this.rules = rules;
    this.notes = notes;
  }

  /** Returns a guard that refuses the same keys, and notes nothing. */
  public KeyGuard withoutNotes() {
    return new KeyGuard(rules, Optional.empty());
  }

  /** Refuses a derivation or a signature, before the key's policy and budgets are checked. */
  void check(KeyScope scope, KeyUse use) {
    if (rules.isPresent() && !use.isProbe()) {
      if (scope.isDefault()) {
        rules.get().rotation().checkDefault(scope.secret(), use.app());
      }
      rules.get().locks().check(scope.secret(), use);
    }
  }

  /** Refuses the public half of {@code key}, but only if the caller has named no generation. */
  void checkPublicKey(KeyScope scope, KeyUse key) {
    if (rules.isPresent() && scope.isDefault()) {
      rules.get().rotation().checkDefault(scope.secret(), key.app());
      rules.get().locks().checkDefaultPublicKey(scope.secret(), key);
    }
  }

  /** Notes that a key was derived or has signed. */
  public void note(KeyUse use) {
    if (notes.isPresent() && !use.isProbe()) {
      notes.get().used(use.app(), UsedName.of(use));
    }
  }

  /** Notes a public key, and its generation if a minimum would have refused the request. */
  void notePublicKey(KeyScope scope, KeyUse key) {
    notes.ifPresent(all -> all.used(key.app(), UsedName.of(key).as(UsedName.Kind.PUBLIC_KEY)));
    if (scope.isDefault()) {
      notes.ifPresent(all -> all.usedGeneration(key.app(), key.generation()));
    }
  }

  /** Notes that the secret {@code name} was read. */
  void noteSecret(AppId app, String name) {
    notes.ifPresent(all -> all.used(app, UsedName.secret(name)));
  }
}
