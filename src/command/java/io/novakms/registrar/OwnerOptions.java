package io.novakms.registrar;

import java.nio.file.Path;
import java.util.Optional;

/**
 * How a command reaches the chain and sends its transactions.
 *
 * @param key the owner's key file; without one, transactions are only printed
 * @param safeBatch a new file for the printed transactions, which a Safe imports
 * @param authorities a PEM file of certificate authorities to trust besides Java's
 * @param isConfirmed whether to send without asking
 */
public record OwnerOptions(
    Optional<Path> key,
    Optional<Path> safeBatch,
    Optional<Path> authorities,
    boolean isConfirmed) {}
