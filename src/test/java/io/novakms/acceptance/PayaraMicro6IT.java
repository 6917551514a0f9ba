package io.novakms.acceptance;

import java.util.Optional;
import org.junit.jupiter.api.Tag;

/** The WAR on Payara Micro 6 and Java 17, in the tests of what differs between servers. */
@Tag("long")
class PayaraMicro6IT extends ServerContract implements CertificateContract {
  PayaraMicro6IT() {
    super(Optional.of(Jdks.oldest()), PayaraMicro::version6);
  }
}
