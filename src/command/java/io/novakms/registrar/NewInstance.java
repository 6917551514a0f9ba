package io.novakms.registrar;

import io.novakms.model.TeePublicKey;
import io.novakms.model.Wallet;
import java.util.Optional;

/**
 * A node or an instance of an app that is to be registered.
 *
 * @param wallet the wallet that signs its requests
 * @param key its P-384 public key
 * @param url where it listens; if empty, a wallet that moves to another version keeps its URL
 */
public record NewInstance(Wallet wallet, TeePublicKey key, Optional<String> url) {}
