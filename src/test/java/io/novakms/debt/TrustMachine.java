package io.novakms.debt;

import io.novakms.disk.Disk;
import io.novakms.disk.FileDisk;
import io.novakms.disk.HangingFiles;
import io.novakms.journal.FoundJournals;
import io.novakms.journal.FoundJournals.Found;
import io.novakms.journal.FoundJournals.Reading;
import io.novakms.journal.IncarnationLog;
import io.novakms.journal.JournalPosition;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import io.novakms.node.Gate;
import io.novakms.node.ScriptedHeart;
import io.novakms.quorum.KnownIncarnations;
import io.novakms.quorum.MembershipLog;
import io.novakms.secret.TestSecrets;
import io.novakms.tee.SealedSecretFile;
import io.novakms.tee.SealedSecrets;
import io.novakms.testing.FakeTee;
import io.novakms.testing.ManualTime;
import io.novakms.testing.Members;
import io.novakms.trust.Trust;
import io.novakms.trust.TrustEvent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/** A {@link StoreTrust} with real files, which a test can restart and tell what journals exist. */
final class TrustMachine {
  static final SecretHash ORIGIN = new SecretHash("22".repeat(32));
  static final SecretHash OTHER_ORIGIN = new SecretHash("33".repeat(32));
  static final Wallet SELF = Wallet.parse("0x" + "11".repeat(20));
  static final Wallet OTHER = Wallet.parse("0x" + "44".repeat(20));
  static final Found NOTED = journal(SELF, 10);

  /** A journal that went on after the last note. */
  static final Found LATER = journal(SELF, 20);

  final ManualTime time = new ManualTime();
  final HangingFiles files = new HangingFiles();
  final Path data;
  final Path journalNote;
  final Path trustNote;

  // The settings of the next process.
  SealedSecrets secrets;
  Wallet wallet = SELF;
  boolean keepsJournal = true;
  boolean inEnclave;
  boolean asks = true;
  Optional<IncarnationLog> incarnationLog = Optional.empty();

  // The parts of the present process.
  StoreTrust trust;
  KnownIncarnations incarnations;
  Gate gate;

  TrustMachine(Path directory) throws IOException {
    data = Files.createDirectory(directory.resolve("data"));
    secrets = new SealedSecretFile(directory.resolve("keys.p12"), "password");
    journalNote = directory.resolve("keys.p12.journal");
    trustNote = directory.resolve("keys.p12.trust");
  }

  static Found journal(Wallet owner, long incarnation) {
    return new Found(owner, new JournalPosition(incarnation, 0, 1, 0), false);
  }

  /** Starts a new process that has no secret yet. */
  void boot() throws IOException {
    time.advance(Duration.ofMinutes(1));
    FakeTee tee = new FakeTee(wallet, Members.KEY);
    if (!inEnclave) {
      tee.sealedSecrets = Optional.of(secrets);
    }
    Optional<Disk> disk = keepsJournal ? Optional.of(new FileDisk(data)) : Optional.empty();
    incarnations =
        new KnownIncarnations(
            tee::wallet,
            () -> new UUID(0, 0),
            any -> false,
            time,
            incarnationLog,
            Optional.empty());
    gate = new Gate(time, time, Duration.ZERO);
    trust =
        new StoreTrust(
            new StoreTrust.Parts(
                tee, files.owner(disk), incarnations, gate::isReady, gate::openings, asks));
    trust.load();
  }

  /** Starts a new process under {@code origin}, and returns the memberships that it recalls. */
  MembershipLog startUnder(SecretHash origin) throws IOException {
    boot();
    return trust.use(origin, false).orElseThrow();
  }

  /** Starts a new process that finds {@code journals}. */
  Trust start(Found... journals) throws IOException {
    startUnder(ORIGIN);
    return find(Reading.COMPLETE, journals);
  }

  /** Starts a process that notes the position of {@link #NOTED}. */
  void serve() throws IOException {
    start(NOTED);
    trust.apply(new TrustEvent.Reached(NOTED.position()));
  }

  Trust find(Reading reading, Found... journals) throws IOException {
    SecretHash origin = trust.current().subject().origin().orElseThrow();
    trust.found(origin, new FoundJournals(reading, 1, List.of(journals), Map.of()));
    return trust.current();
  }

  /** Returns the journal that the present process writes. */
  Found written() {
    return journal(wallet, incarnations.incarnation());
  }

  /** Leaves the note of release 1.6.0 after it has acknowledged a write in the present debt. */
  void writeInDebtUnderEarlierRelease() throws IOException {
    ObjectNode note = (ObjectNode) new ObjectMapper().readTree(trustNote.toFile());
    note.putObject("debt").put("note", Files.readString(journalNote).strip()).put("limit", 0);
    Files.writeString(trustNote, note + "\n");
  }

  void openGate() {
    ScriptedHeart.reopen(gate, TestSecrets.verified(1), time.nanos() + 1);
  }
}
