package io.novakms.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.disk.SmallFile;
import io.novakms.disk.TestFiles;
import io.novakms.secret.MasterSecretHolder;
import io.novakms.secret.TestSecrets;
import io.novakms.secret.VerifiedSecret;
import io.novakms.secret.custody.Custody;
import io.novakms.secret.custody.CustodyCopy;
import io.novakms.secret.custody.CustodyFiles;
import io.novakms.testing.ManualTime;
import io.novakms.testing.TestCustodians;
import io.novakms.testing.TestHandovers;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** A {@link SmallFile} survives a power cut that follows its write. */
class SmallFilePowerCutTest {
  @Test
  void custodyFileIsCompleteAfterAPowerCut() {
    VerifiedSecret secret = TestSecrets.verified(1);
    Custody custody =
        CustodyFiles.custody(
            new TestCustodians().twoOfThree(),
            CustodyFiles.tee(),
            new MasterSecretHolder(),
            () -> {},
            new ManualTime());
    Random outcomes = new Random(1);
    for (int cut = 0; cut < 20; cut++) {
      SimulatedDisk disk = new SimulatedDisk();
      new CustodyCopy(custody, TestHandovers.off().origins(), TestFiles.lane(disk))
          .verified(secret);

      disk.powerFails(outcomes);

      assertThat(disk.files()).singleElement().asString().endsWith(".json");
      assertThat(disk.content(disk.files().get(0))).isEqualTo(custody.requireFile().bytes());
    }
  }
}
