package io.novakms.store;

import io.novakms.model.AppId;

/**
 * What one app stores at this node.
 *
 * @param values the number of values that can be read, including secrets
 * @param bytes the memory that counts against the app's quota, including remembered deletions
 */
public record AppStorage(AppId app, long values, long bytes) {}
