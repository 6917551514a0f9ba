package io.novakms.architecture;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackages;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;

/** What the WAR is made of. */
final class Product {
  /** The packages of the nova-kms command, which are not in the WAR. */
  static final String[] COMMAND = {
    "io.novakms.cli..",
    "io.novakms.dev..",
    "io.novakms.caller..",
    "io.novakms.registrar..",
    "io.novakms.custodian..",
    "io.novakms.tool.."
  };

  /**
   * The classes of the WAR and of the command; read once, which takes seconds. The standalone tools
   * of {@code server-config/tools}, in the unnamed package, are left out.
   */
  static final JavaClasses WITH_COMMAND = new ClassFileImporter().importPath("target/classes/io");

  /** The classes of the WAR. */
  static final JavaClasses CLASSES = WITH_COMMAND.that(resideOutsideOfPackages(COMMAND));

  private Product() {}
}
