package io.novakms.registrar;

import io.novakms.model.AppId;
import java.util.Optional;

/**
 * The options of a {@link StatusCommand}.
 *
 * @param app the app; empty for the KMS, which requires a version
 * @param version the version's id or name; empty for the whole app
 * @param isForced whether the change may close the last nodes
 */
public record StatusOptions(Optional<AppId> app, Optional<String> version, boolean isForced) {}
