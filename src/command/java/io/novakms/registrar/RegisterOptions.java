package io.novakms.registrar;

import io.novakms.model.AppId;
import java.util.Optional;

/**
 * The options of {@code register} that apply to all instances of one run.
 *
 * @param app their app; empty for the KMS
 * @param version the id or name of their version; empty for the newest
 * @param acceptsRegistered whether an instance may be registered already
 * @param isForced whether a node may get the URL of another member
 */
public record RegisterOptions(
    Optional<AppId> app, Optional<String> version, boolean acceptsRegistered, boolean isForced) {}
