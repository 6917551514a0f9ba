package io.novakms.secret;

import io.novakms.crypto.MasterSecret;
import io.novakms.diagnostics.LogContext;
import io.novakms.disk.DiskAccessException;
import io.novakms.disk.FileLane;
import io.novakms.model.SecretHash;
import io.novakms.model.SecretHolding;
import io.novakms.tee.SealedSecrets;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.Optional;

/**
 * What this node knows of the master secrets that it has served, from its memory, its secrets file
 * and its data directory. Only the tick changes it. Methods that read the secrets file throw {@link
 * SecretSeal.UnreadableException}, or {@link io.novakms.disk.DiskStalledException} if the disk
 * hangs.
 */
public final class SecretHistory {
  private static final System.Logger LOG = LogContext.logger("io.novakms.secret");

  private final MasterSecretHolder holder;
  private final SecretSeal seal;
  private final ServedGenerations generations;
  private final Optional<FileLane> lane;
  private volatile Latest latest;
  private volatile Directory directory = new Directory(SecretTraces.NONE, Optional.empty());
  private volatile boolean isSealRead;

  /** The hash of the secret that was served last, and the hash of its generation 0. */
  record Latest(SecretHash hash, SecretHash origin) {}

  private record Directory(SecretTraces traces, Optional<String> fault) {}

  /** Creates a history that has not read anything yet. */
  public SecretHistory(
      MasterSecretHolder holder, Optional<SealedSecrets> sealed, Optional<FileLane> lane) {
    this.holder = holder;
    this.seal = new SecretSeal(sealed);
    this.generations = new ServedGenerations(seal);
    this.lane = lane;
  }

  /**
   * Gives the holder the secret that was served before a restart. Until there is one, each call
   * reads the files again, so that a repaired or restored file needs no restart.
   */
  void load() {
    if (latest != null) {
      return;
    }
    Optional<MasterSecret> kept;
    try {
      directory = readDirectory();
      kept = seal.latest();
    } catch (RuntimeException e) {
      // Only now: a peer that asks during a reading must not be told that the files are unreadable.
      isSealRead = false;
      throw e;
    }
    if (kept.isPresent()) {
      LOG.log(Level.INFO, "loaded the master secret with the hash {0}", kept.get().hash());
      remember(kept.get());
      holder.loaded(kept.get());
    }
    isSealRead = true;
  }

  private Directory readDirectory() {
    try {
      SecretTraces traces = lane.isPresent() ? SecretTraces.on(lane.get()) : SecretTraces.NONE;
      return new Directory(traces, Optional.empty());
    } catch (IOException e) {
      String why = e instanceof DiskAccessException ? e.getMessage() : "check the disk";
      return new Directory(SecretTraces.NONE, Optional.of("KMS_DATA_DIR can't be read: " + why));
    }
  }

  /** Records that {@code secret} is served, and returns false if it could not be stored. */
  boolean served(VerifiedSecret secret) {
    remember(secret.secret());
    return seal.keep(secret);
  }

  private void remember(MasterSecret secret) {
    generations.add(secret);
    latest = new Latest(secret.hash(), secret.firstHash());
  }

  Optional<Latest> latest() {
    return Optional.ofNullable(latest);
  }

  ServedGenerations generations() {
    return generations;
  }

  /** Returns the secret with this hash from memory, or else from the secrets file. */
  Optional<MasterSecret> find(SecretHash hash) {
    if (holder.find(hash).isEmpty()) {
      seal.find(hash).ifPresent(holder::loaded);
    }
    return holder.find(hash);
  }

  /** Returns the hash of an earlier secret, or its first digits, if {@code secret} is unrelated. */
  Optional<String> unrelatedTo(MasterSecret secret) {
    Latest known = latest;
    if (known != null) {
      return secret.continues(known.origin())
          ? Optional.empty()
          : Optional.of(known.hash().toString());
    }
    return directory.traces().includeAnyGenerationOf(secret) ? Optional.empty() : traces();
  }

  /** Returns the first digits of the hash of a secret that the data directory shows. */
  Optional<String> traces() {
    return directory.traces().example();
  }

  /** Returns why the data directory can't be read, while nothing else shows what was served. */
  Optional<String> directoryFault() {
    return latest == null ? directory.fault() : Optional.empty();
  }

  /** Returns what the files of a node show that has no secret in its memory. */
  SecretHolding onDisk() {
    if (!isSealRead || directoryFault().isPresent()) {
      return SecretHolding.UNREADABLE;
    }
    return latest != null || traces().isPresent() ? SecretHolding.EARLIER : SecretHolding.NONE;
  }
}
