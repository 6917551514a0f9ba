package io.novakms.dev;

import io.novakms.model.AppId;
import io.novakms.tee.TeeKeys;
import java.net.URI;
import java.nio.file.Path;

/**
 * An app of a development cluster, with its one registered instance.
 *
 * @param id the app's id in the registry
 * @param keys the instance's keys
 * @param capsuleUrl the instance's Capsule API
 * @param walletKeyFile a file with the wallet's private key, in hex
 * @param teeKeyFile a file with the P-384 private key, as PKCS#8 in hex
 */
public record DevApp(AppId id, TeeKeys keys, URI capsuleUrl, Path walletKeyFile, Path teeKeyFile) {}
