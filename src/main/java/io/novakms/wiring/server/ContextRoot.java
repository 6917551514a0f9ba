package io.novakms.wiring.server;

import java.net.URI;
import java.util.Optional;

/** Tells an administrator at once if the node was deployed where its URL may not lead. */
final class ContextRoot {
  private ContextRoot() {}

  /**
   * Returns a warning, unless the node is at the server's root or its URL ends in {@code path}. It
   * is not an error, because a proxy may add the path.
   *
   * @param path the context path, which is empty at the root
   * @param url {@code NODE_INSTANCE_URL}, if it is set
   */
  static Optional<String> warning(String path, Optional<URI> url) {
    boolean isInUrl =
        url.map(URI::getRawPath)
            .filter(known -> known.endsWith(path) || known.endsWith(path + "/"))
            .isPresent();
    return path.isEmpty() || isInUrl
        ? Optional.empty()
        : Optional.of(
            "the node has the context root "
                + path
                + ", so its registered URL answers 404 unless it leads there; deploy the node with"
                + " the context root /, or set NODE_INSTANCE_URL to the full URL and register that");
  }
}
