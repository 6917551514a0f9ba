package io.novakms.dev;

import io.novakms.dev.capsule.EnclaveImage;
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
public record DevApp(AppId id, TeeKeys keys, URI capsuleUrl, AppKeyFiles files) {
  /** Returns the image that the instance's Capsule API attests. */
  public EnclaveImage image() {
    return imageOf(id);
  }

  /** Users' policies contain the measurement and the signer, so these names must never change. */
  static String nameOf(AppId app) {
    return "app-" + app;
  }

  static EnclaveImage imageOf(AppId app) {
    return EnclaveImage.named(nameOf(app)).signedBy("signer of " + nameOf(app));
  }
}
