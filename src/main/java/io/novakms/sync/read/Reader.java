package io.novakms.sync.read;

import io.novakms.model.AppId;
import io.novakms.secret.VerifiedSecret;

/**
 * The request for which a read runs.
 *
 * @param isConsistent whether the caller asked for a consistent read, in which only members count
 *     that remember every claim, and an expired value is first replaced by a tombstone
 * @param mayClaim whether the node may run a claim, which it may not in its grace period
 */
public record Reader(VerifiedSecret secret, AppId app, boolean isConsistent, boolean mayClaim) {}
