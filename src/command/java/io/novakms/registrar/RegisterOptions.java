package io.novakms.registrar;

import java.util.Optional;

/**
 * The options of {@code register} that apply to all instances of one run.
 *
 * @param isNode whether the user has stated that a typed wallet belongs to a node
 * @param version the id or name of their version; empty for the newest
 * @param acceptsRegistered whether an instance may be registered already
 * @param isForced whether a node may get the URL of another member
 */
public record RegisterOptions(
    boolean isNode, Optional<String> version, boolean acceptsRegistered, boolean isForced) {}
