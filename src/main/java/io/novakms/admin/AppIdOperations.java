package io.novakms.admin;

import static io.novakms.admin.Shown.BOOLEAN;
import static io.novakms.admin.Shown.STRING;

import io.novakms.config.TypedText;
import io.novakms.keys.apps.AppIds;
import io.novakms.keys.apps.Removals;
import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.node.Gate;
import io.novakms.node.GatePermit;
import io.novakms.registry.AppOwners;
import io.novakms.registry.Enrollment;
import io.novakms.registry.Enrollment.Label;
import jakarta.enterprise.context.Dependent;
import jakarta.inject.Inject;
import java.util.Locale;
import java.util.Optional;

/** Takes an operator's consent after a chain went back: to an id's new app, or to a readmission. */
@Dependent
record AppIdOperations(Gate gate, AppIds ids, AppOwners registry, Removals removals) {
  private static final Shown<Enrollment> ENROLLMENT =
      new Fields<Enrollment>()
          .with("name", STRING.of(app -> app.name().start()))
          .with("firstVersion", STRING.maybe(app -> app.firstVersion().map(Label::start)))
          .with("createdAt", STRING.of(app -> app.createdAt().toString()))
          .as("EnrollmentData");

  static final Shown<Comparison> COMPARISON =
      new Fields<Comparison>()
          .with("appId", STRING.of(found -> found.app().toString()))
          .with("reassigned", BOOLEAN.of(Comparison::isReassigned))
          .with("former", ENROLLMENT.maybe(Comparison::former))
          .with("present", ENROLLMENT.of(Comparison::present))
          .as("AppIdData");

  /** The app that the cluster has recorded for an id, and the one that the registry shows. */
  record Comparison(AppId app, Optional<Enrollment> former, Enrollment present) {
    boolean isReassigned() {
      return former.filter(present::replaces).isPresent();
    }

    String summary() {
      return ("app " + app + ", created at " + present.createdAt())
          + (isReassigned()
              ? ", replaces the one created at " + former.orElseThrow().createdAt()
              : ", replaces no other");
    }
  }

  @Inject
  AppIdOperations {}

  Comparison check(String id) {
    try (GatePermit permit = gate.enter()) {
      return compare(permit, id);
    }
  }

  /** Consents only to the app of {@code createdAt}, in case the chain has changed once more. */
  Comparison accept(String id, String createdAt) {
    try (GatePermit permit = gate.enter()) {
      Comparison found = compare(permit, id);
      if (!found.present().createdAt().toString().equals(TypedText.unquoted(createdAt))) {
        throw new KmsException(
            Kind.CONFLICT,
            ("the registry's app " + found.app() + " was created at " + found.present().createdAt())
                + ", and the consent is for another time. Check the app again. Nothing was changed");
      }
      if (found.isReassigned()) {
        ids.accept(permit.secret(), found.app(), found.present());
      }
      return found;
    }
  }

  /** Forgets a removal, and returns its subject for the audit log. */
  String readmit(String id, String typed) {
    AppId app = AppDataOperations.parse(id);
    String subject = TypedText.unquoted(typed).toLowerCase(Locale.ROOT);
    try (GatePermit permit = gate.enter()) {
      permit.requireChain("to readmit a caller");
      if (!removals.forget(permit.secret(), app, subject)) {
        throw new KmsException(
            Kind.CONFLICT,
            ("the cluster knows no such removal in app " + app)
                + ". Name the app and the subject as the refusal does. Nothing was changed");
      }
      return "app " + app + ": " + subject;
    }
  }

  private Comparison compare(GatePermit permit, String id) {
    AppId app = AppDataOperations.parse(id);
    permit.requireChain("to compare an app with the registry");
    return new Comparison(app, ids.read(permit.secret(), app), registry.readEnrollment(app));
  }
}
