package io.novakms.sync.read;

import io.novakms.model.AppId;
import io.novakms.secret.VerifiedSecret;
import java.util.function.Supplier;

/**
 * The request for which a read runs.
 *
 * @param isConsistent whether the caller asked for a consistent read, in which only members count
 *     that remember every claim, and an expired value is first replaced by a tombstone
 * @param mayClaim whether the node may run a claim, which it may not in its grace period
 * @param beforeLongWait is called before the request waits for more than a moment. It may throw to
 *     refuse the request
 * @param overload returns the refusal for an app that has too many reads waiting
 */
public record Reader(
    VerifiedSecret secret,
    AppId app,
    boolean isConsistent,
    boolean mayClaim,
    Runnable beforeLongWait,
    Supplier<RuntimeException> overload) {}
