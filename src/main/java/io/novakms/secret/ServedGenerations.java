package io.novakms.secret;

import io.novakms.crypto.MasterSecret;
import io.novakms.model.SecretHash;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Remembers the rotated secrets that this node has served, so that a rotation is never rolled back.
 * Going back would make new values unreadable, and return the cluster to keys that may be stolen.
 *
 * <p>Secrets with the same generation 0 form a line. The newest served secret of a line supersedes
 * every other secret of that line that does not continue it: its own prefixes, and the candidates
 * of cancelled rotations. It keeps only hashes.
 */
final class ServedGenerations {
  private final SecretSeal seal;
  private final Map<SecretHash, Served> byFirstHash = new ConcurrentHashMap<>();

  /** A rotated secret that was served, with the hashes that it had before. */
  record Served(SecretHash hash, List<SecretHash> earlierHashes) {
    int generation() {
      return earlierHashes.size();
    }
  }

  ServedGenerations(SecretSeal seal) {
    this.seal = seal;
  }

  /** Records that {@code secret} has been served. */
  void add(MasterSecret secret) {
    if (secret.generation() > 0) {
      byFirstHash.merge(
          secret.firstHash(),
          new Served(secret.hash(), secret.earlierHashes()),
          (known, next) -> next.generation() > known.generation() ? next : known);
    }
  }

  /** Returns the served secret that had {@code hash} before a rotation. */
  Optional<Served> successorOf(SecretHash hash) {
    seal.successorOf(hash)
        .ifPresent(
            kept -> {
              add(kept);
              kept.destroy();
            });
    return byFirstHash.values().stream()
        .filter(served -> served.earlierHashes().contains(hash))
        .findFirst();
  }

  /** Returns the served secret that forbids serving or offering {@code secret}. */
  Optional<Served> superseding(MasterSecret secret) {
    return successorOf(secret.firstHash()).filter(served -> !secret.continues(served.hash()));
  }
}
