package io.novakms.architecture;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;

/** What the WAR is made of. */
final class Product {
  /** Its classes; read once, which takes seconds. */
  static final JavaClasses CLASSES = new ClassFileImporter().importPath("target/classes");

  private Product() {}
}
