package io.novakms.config;

import java.nio.file.Path;
import java.util.Optional;

/**
 * Where a node writes its audit events.
 *
 * @param file {@code AUDIT_LOG}: the path of the audit files without their numbers; empty if events
 *     go only to the server's logging
 * @param totalBytes {@code KMS_AUDIT_LOG_BYTES}: the size of all these files together
 * @param stdout {@code KMS_AUDIT_STDOUT}: whether the server's logging gets a copy of the events in
 *     these files
 */
public record AuditDestinations(Optional<Path> file, long totalBytes, boolean stdout) {}
