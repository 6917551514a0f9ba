package io.novakms.dev;

import io.novakms.model.AppId;
import io.novakms.tee.TeeKeys;
import java.net.URI;

/**
 * An app of a development cluster, with its one registered instance.
 *
 * @param id the app's id in the registry
 * @param keys the instance's keys
 * @param capsuleUrl the instance's Capsule API
 * @param files the files with the instance's keys
 */
public record DevApp(AppId id, TeeKeys keys, URI capsuleUrl, AppKeyFiles files) {}
