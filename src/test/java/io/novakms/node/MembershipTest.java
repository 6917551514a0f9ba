package io.novakms.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.disk.FileDisk;
import io.novakms.disk.TestFiles;
import io.novakms.model.Wallet;
import io.novakms.node.Membership.Phase;
import io.novakms.testing.FrozenCluster;
import io.novakms.testing.Members;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What outlives a restart of a node's membership. */
class MembershipTest {
  private static final Membership NOW =
      new Membership(100_000, Phase.MEMBER, 200_000, false, Membership.UNKNOWN);

  @TempDir private Path directory;
  private Membership.Store store;

  @BeforeEach
  void build() throws IOException {
    store = restarted();
    store.write(NOW);
  }

  @Test
  void restartedNodeReadsWhatWasWritten() throws IOException {
    assertThat(restarted().read()).contains(NOW);
  }

  @Test
  void fileIsWrittenAnewOnlyWhereItIsTooOldOrSaysSomethingElse() throws IOException {
    store.write(new Membership(101_000, Phase.MEMBER, 201_000, false, Membership.UNKNOWN));
    assertThat(restarted().read()).contains(NOW);

    for (Membership next :
        new Membership[] {
          new Membership(101_001, Phase.MEMBER, 200_000, false, Membership.UNKNOWN),
          new Membership(101_001, Phase.MEMBER, 201_001, false, Membership.UNKNOWN),
          new Membership(101_001, Phase.REMOVED, 201_001, false, Membership.UNKNOWN)
        }) {
      store.write(next);
      assertThat(restarted().read()).contains(next);
    }
  }

  @Test
  void fileOfAFormerReleaseIsRead() throws IOException {
    Files.writeString(directory.resolve("membership"), "100000 REMOVED\n");

    assertThat(restarted().read())
        .contains(new Membership(100_000, Phase.REMOVED, 100_000, false, Membership.UNKNOWN));
  }

  @Test
  void fileOfAReleaseWithoutAFormatIsReadAndTheNextOneNamesIt() throws IOException {
    Path released = Path.of("src/test/resources/released/membership/membership");
    Files.copy(released, directory.resolve("membership"), StandardCopyOption.REPLACE_EXISTING);
    Membership found =
        new Membership(
            1_800_000_000_000L, Phase.REMOVED, 1_800_000_000_500L, true, Membership.UNKNOWN);
    assertThat(restarted().read()).contains(found);

    restarted().write(found);
    assertThat(directory.resolve("membership"))
        .hasContent("1800000000000 REMOVED 1800000000500 true 1 " + Members.wallet(1) + "\n");
    assertThat(restarted().read()).contains(found);
  }

  @Test
  void registrationFollowsTheWordsOfEarlierReleasesAndBelongsToItsWallet() throws IOException {
    Membership interrupted = NOW.withRegistration(Membership.INTERRUPTED);

    restarted().write(interrupted);

    assertThat(directory.resolve("membership"))
        .hasContent("100000 MEMBER 200000 false 1 " + Members.wallet(1) + " -1\n");
    assertThat(restarted().read()).contains(interrupted);
    assertThat(restarted(Members.wallet(2)).read()).contains(NOW);
  }

  @Test
  void releasedFileWithAWalletIsRead() throws IOException {
    Path released = Path.of("src/test/resources/released/membership-with-wallet/membership");
    Files.copy(released, directory.resolve("membership"), StandardCopyOption.REPLACE_EXISTING);
    Membership.Store same = restarted(Wallet.parse("ab".repeat(20)));

    assertThat(same.read())
        .contains(
            new Membership(
                1_800_000_000_000L, Phase.REMOVED, 1_800_000_000_500L, true, Membership.UNKNOWN));
    assertThat(same.isOfOtherWallet()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"1.2.0", "1.3.0", "1.4.0", "1.6.0", "1.10.0", "1.11.0"})
  void fileOfALaterReleaseIsRead(FrozenCluster frozen) throws IOException {
    Files.write(directory.resolve("membership"), frozen.bytes("a/data/membership"));
    String[] words = frozen.text("a/data/membership").split(" ");
    Membership.Store same = restarted(frozen.wallet("a"));

    assertThat(same.read())
        .contains(
            new Membership(
                Long.parseLong(words[0]),
                Phase.MEMBER,
                Long.parseLong(words[2]),
                false,
                Membership.UNKNOWN));
    assertThat(same.isOfOtherWallet()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = "3.0.0")
  void fileNamesTheRegistrationUnderWhichTheNodeOpened(FrozenCluster frozen) throws IOException {
    Files.write(directory.resolve("membership"), frozen.bytes("a/data/membership"));
    String[] words = frozen.text("a/data/membership").strip().split(" ");

    assertThat(restarted(frozen.wallet("a")).read())
        .contains(
            new Membership(
                    Long.parseLong(words[0]),
                    Phase.MEMBER,
                    Long.parseLong(words[2]),
                    false,
                    Membership.UNKNOWN)
                .withRegistration(Long.parseLong(words[6])));
  }

  @Test
  void nodeWithAnotherWalletKnowsThatItWasNoMemberYet() throws IOException {
    Membership.Store other = restarted(Members.wallet(2));
    assertThat(other.read()).contains(NOW);
    assertThat(other.isOfOtherWallet()).isTrue();

    other.write(NOW);
    assertThat(other.isOfOtherWallet()).isFalse();
    store = restarted(Members.wallet(2));
    assertThat(store.read()).contains(NOW);
    assertThat(store.isOfOtherWallet()).isFalse();
  }

  @Test
  void fileThatCannotBeReadIsNone() throws IOException {
    for (String text : new String[] {"", "x MEMBER 1", "1 GONE 1", "1", "1 MEMBER 1 true 2"}) {
      Files.writeString(directory.resolve("membership"), text);
      assertThat(restarted().read()).as(text).isEmpty();
    }
  }

  @Test
  void whatADiskDidNotTakeIsWrittenAgain() throws IOException {
    Path blocking = directory.resolve("membership.new");
    Files.createDirectories(blocking.resolve("not-empty"));
    Membership next = new Membership(100_000, Phase.MEMBER, 200_000, true, Membership.UNKNOWN);
    assertThat(store.write(next)).isFalse();
    assertThat(restarted().read()).contains(NOW);

    Files.delete(blocking.resolve("not-empty"));
    assertThat(store.write(next)).isTrue();
    assertThat(restarted().read()).contains(next);
  }

  private Membership.Store restarted() throws IOException {
    return restarted(Members.wallet(1));
  }

  private Membership.Store restarted(Wallet wallet) throws IOException {
    return new Membership.Store(
        TestFiles.lane(new FileDisk(directory)), () -> wallet, Duration.ofSeconds(1));
  }
}
