package io.novakms.registrar;

import io.novakms.model.Word;
import io.novakms.registry.AppStatus;
import io.novakms.registry.VersionStatus;

/** The commands that change the status of a version or an app, with the status that each sets. */
public enum StatusCommand implements Word {
  REVOKE(VersionStatus.REVOKED, AppStatus.REVOKED),
  DEPRECATE(VersionStatus.DEPRECATED, AppStatus.INACTIVE),
  REINSTATE(VersionStatus.ENROLLED, AppStatus.ACTIVE);

  final VersionStatus ofVersion;
  final AppStatus ofApp;

  StatusCommand(VersionStatus ofVersion, AppStatus ofApp) {
    this.ofVersion = ofVersion;
    this.ofApp = ofApp;
  }
}
