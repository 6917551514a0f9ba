package io.novakms.secret;

import io.novakms.model.SecretHash;
import io.novakms.model.SecretHolding;
import java.util.Optional;

/**
 * The public facts about which master secret a node has, and which it accepts.
 *
 * @param holding what it has of a secret
 * @param served the hash of the secret that it served last, also before a restart
 * @param origin {@code KMS_SECRET_ORIGIN}, or else the hash of that secret's generation 0
 * @param isPinned whether {@code KMS_SECRET_ORIGIN} is set
 * @param replaced the hash, or its first digits, of a secret that an unrelated one has replaced
 *     without an operator's consent since the node started
 * @param chosen the hash that an operator has chosen, or {@code new}
 */
public record SecretStanding(
    SecretHolding holding,
    Optional<SecretHash> served,
    Optional<SecretHash> origin,
    boolean isPinned,
    Optional<String> replaced,
    Optional<String> chosen) {}
