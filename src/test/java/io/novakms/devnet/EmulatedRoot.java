package io.novakms.devnet;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;

/** Lets strict nodes, which trust only AWS's root of attestation, run on emulated TEEs. */
final class EmulatedRoot {
  private static final String AWS_ROOT =
      "641a0321a3e244efe456463195d606317ed7cdcc3c1756e09893f3c68f79bb5b";

  private EmulatedRoot() {}

  /** Replaces the digits of AWS's root in {@code war}, a scratch copy, with the devnet's. */
  static void trustIn(Path war, Devnet devnet) throws IOException {
    try (FileSystem archive = FileSystems.newFileSystem(war)) {
      Path verifier =
          archive.getPath("WEB-INF/classes/io/novakms/attestation/AttestationVerifier.class");
      String code = Files.readString(verifier, StandardCharsets.ISO_8859_1);
      assertThat(code).contains(AWS_ROOT);
      Files.writeString(
          verifier, code.replace(AWS_ROOT, devnet.imagesRoot()), StandardCharsets.ISO_8859_1);
    }
  }
}
