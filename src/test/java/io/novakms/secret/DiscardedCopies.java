package io.novakms.secret;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.sun.management.HotSpotDiagnosticMXBean;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.InsecureSecretAccess;
import io.novakms.crypto.KeyStores;
import io.novakms.crypto.MasterSecret;
import io.novakms.crypto.SecretShare;
import io.novakms.crypto.SecretSharing;
import io.novakms.crypto.WalletKey;
import io.novakms.message.HybridStanding;
import io.novakms.message.RotationRefusal;
import io.novakms.message.RotationRequest;
import io.novakms.message.RotationRequest.Action;
import io.novakms.model.KmsException;
import io.novakms.model.Wallet;
import io.novakms.secret.custody.Custody;
import io.novakms.secret.custody.CustodyFile;
import io.novakms.secret.custody.CustodyFileReader;
import io.novakms.secret.custody.CustodyFiles;
import io.novakms.secret.custody.Purpose;
import io.novakms.secret.custody.ShareOffer;
import io.novakms.secret.rotation.RotationMember;
import io.novakms.tee.SealedSecretFile;
import io.novakms.tee.SealedSecrets.Candidate;
import io.novakms.testing.ManualTime;
import io.novakms.testing.ScriptedPeers;
import io.novakms.testing.TestCustodians;
import io.novakms.tool.OwnerKeyFile;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import javax.crypto.spec.SecretKeySpec;
import tools.jackson.databind.JsonNode;

/**
 * The program of {@link DiscardedCopiesTest}. It uses and discards a new secret in each scenario,
 * and then dumps its heap. It passes secrets around in hex, so that it leaves no copy itself.
 *
 * <p>Libraries leave copies that the product cannot wipe. Each scenario therefore has a baseline,
 * which makes only the libraries' calls, with another secret. A line of output has the scenario's
 * name, its secret, and the baseline's secret.
 */
final class DiscardedCopies {
  static final String CONTROL = "secret that is not destroyed";

  private static final CryptoProviders CRYPTO = CryptoProviders.available();
  private static final HexFormat HEX = HexFormat.of();
  private static final String PASSWORD = "correct horse";
  private static final Scenario NO_COPY = hex -> {};

  private final Random random = new Random(1);
  private final ManualTime time = new ManualTime();
  private final TestCustodians custodians = new TestCustodians();
  private final SecretSharing sharing = new SecretSharing(CRYPTO);
  private final Path directory;

  private interface Scenario {
    void run(String hex) throws Exception;
  }

  private DiscardedCopies(Path directory) {
    this.directory = directory;
  }

  /** Dumps the heap to the file {@code arguments[0]}, and writes other files beside it. */
  public static void main(String[] arguments) throws Exception {
    new DiscardedCopies(Path.of(arguments[0]).getParent()).runAll();
    ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
        .dumpHeap(arguments[0], false);
  }

  private void runAll() throws Exception {
    run(CONTROL, DiscardedCopies::secret, NO_COPY);
    run("rotation", DiscardedCopies::rotate, NO_COPY);
    run("search among peers", this::fetch, NO_COPY);
    run("late responses", this::fetchWithLateResponses, NO_COPY);
    run("refused candidate", this::refuseUnrelatedCandidate, NO_COPY);
    run("offered share", this::offerShare, NO_COPY);
    run("rehearsal", this::rehearse, hex -> sharing.combine(split(hex).subList(0, 2)).destroy());
    print(
        "shares of a custody file",
        destroy(custodians.key(1).open(custodyFile())),
        destroy(split(newSecret()).get(0)));
    run("superseded secret", this::supersede, NO_COPY);
    run("oldest secret", this::pushOut, NO_COPY);
    run("secret under a wrong name", hex -> readRefused(hex, "!format-1"), writtenByJdk());
    run("file of a later release", hex -> readRefused(hex, "!format-9"), writtenByJdk());
    run("deleted candidate", this::keepAndDeleteCandidate, NO_COPY);
    run("candidate that is not written", this::failToKeepCandidate, NO_COPY);
    run("owner's key", this::readOwnerKey, hex -> withBytes(hex, key -> WalletKey.of(key, CRYPTO)));
  }

  private void run(String name, Scenario product, Scenario baseline) throws Exception {
    String used = newSecret();
    String compared = newSecret();
    product.run(used);
    baseline.run(compared);
    print(name, used, compared);
  }

  private static void print(String name, String used, String compared) {
    System.out.println(String.join("\t", name, used, compared));
  }

  private static void rotate(String hex) {
    MasterSecret first = secret(hex);
    MasterSecret second = first.rotated(HEX.parseHex(hex));
    List.of(first, second, second.beforeRotation().orElseThrow()).forEach(MasterSecret::destroy);
  }

  /** Of three peers, the first gives a wrong secret, and the last is not needed. */
  private void fetch(String hex) {
    List<MasterSecret> held = List.of(secret(hex + hex), secret(hex), secret(hex));
    search(giving(held), held.get(1));
    held.forEach(MasterSecret::destroy);
  }

  /** Only the first peer responds before the search ends. */
  private void fetchWithLateResponses(String hex) {
    MasterSecret held = secret(hex);
    List<Runnable> responses = new ArrayList<>();
    ScriptedPeers peers =
        ScriptedPeers.answering(
            (peer, request, mac, deadline) -> {
              CompletableFuture<JsonNode> call = new Uncancellable();
              JsonNode response = TestSecrets.sealedAnswer(request, held);
              responses.add(() -> call.complete(response));
              responses.get(0).run();
              return call;
            });
    search(peers, held);
    responses.forEach(Runnable::run);
    held.destroy();
  }

  /** A call whose response is already being delivered when it is cancelled. */
  private static final class Uncancellable extends CompletableFuture<JsonNode> {
    @Override
    public boolean cancel(boolean mayInterrupt) {
      return false;
    }
  }

  private void search(ScriptedPeers peers, MasterSecret wanted) {
    SecretCluster cluster = new SecretCluster();
    SecretNode node = cluster.join();
    for (int i = 0; i < 3; i++) {
      cluster.join();
    }
    SecretFetch fetch = TestSecrets.fetch(peers, time, Duration.ofMinutes(1));
    fetch.fetch(wanted.hash(), node.peers()).fetched().orElseThrow().secret().destroy();
  }

  private void refuseUnrelatedCandidate(String hex) {
    SecretCluster cluster = new SecretCluster();
    Wallet giver = cluster.join().wallet;
    SecretNode node = cluster.joinServing(TestSecrets.secret(1));
    MasterSecret candidate = secret(hex + hex);
    SecretFetch fetch = TestSecrets.fetch(giving(List.of(candidate)), time, Duration.ofMinutes(1));
    RotationRequest hold =
        new RotationRequest(
            Action.HOLD, Optional.of(candidate.hash()), List.of(node.wallet, giver));
    new RotationMember(
            node.candidates,
            node.ticks,
            fetch,
            node.custody,
            () -> new HybridStanding(false, Map.of()))
        .answer(node.served(), giver, hold)
        .refusal()
        .filter(RotationRefusal.HANDOVER_FAILED::equals)
        .orElseThrow();
    candidate.destroy();
  }

  private static ScriptedPeers giving(List<MasterSecret> secrets) {
    Iterator<MasterSecret> next = secrets.iterator();
    return ScriptedPeers.answering(
        (peer, request, mac, deadline) ->
            completedFuture(TestSecrets.sealedAnswer(request, next.next())));
  }

  private void offerShare(String hex) {
    SecretShare share = withBytes(hex, bytes -> SecretShare.of(1, bytes));
    JsonNode offer =
        new TestCustodians()
            .sent(
                new ShareOffer(Purpose.RECOVER, custodyFile(), share, time.instant()),
                CustodyFiles.SHARE_KEY.receiver());
    ShareOffer.parse(offer, new CustodyFileReader(CRYPTO), CustodyFiles.SHARE_KEY)
        .share()
        .destroy();
    share.commitment();
    share.destroy();
  }

  private void rehearse(String hex) {
    MasterSecret secret = secret(hex);
    Custody custody = custodyOf(secret);
    for (int index : List.of(1, 2)) {
      custody.give(
          custodians.pair(index).publicKey(),
          custodians.offer(index, Purpose.REHEARSE, custody.requireFile(), time.instant()));
    }
    secret.destroy();
  }

  private CustodyFile custodyFile() {
    return custodyOf(secret(newSecret())).requireFile();
  }

  private Custody custodyOf(MasterSecret secret) {
    Custody custody =
        CustodyFiles.custody(
            custodians.twoOfThree(), CustodyFiles.tee(), new MasterSecretHolder(), () -> {}, time);
    custody.verified(TestSecrets.verified(secret));
    return custody;
  }

  private List<SecretShare> split(String hex) {
    MasterSecret secret = secret(hex);
    List<SecretShare> shares = sharing.split(secret, 2, 3);
    secret.destroy();
    return shares;
  }

  /** Destroys the share, and returns its former value in hex. */
  private static String destroy(SecretShare share) {
    byte[] bytes = InsecureSecretAccess.bytes(share);
    String hex = HEX.formatHex(bytes);
    Arrays.fill(bytes, (byte) 0);
    share.destroy();
    return hex;
  }

  private void supersede(String hex) {
    List<MasterSecret> served = List.of(secret(hex), secret(hex + hex), secret(hex + hex));
    served.forEach(file(hex)::keep);
    file(hex).successorOf(served.get(0).hash()).orElseThrow().destroy();
    served.forEach(MasterSecret::destroy);
  }

  private void pushOut(String hex) {
    MasterSecret oldest = secret(hex);
    file(hex).keep(oldest);
    oldest.destroy();
    for (int later = 1; later <= 4; later++) {
      file(hex).keep(TestSecrets.secret(later));
    }
  }

  private void readRefused(String hex, String format) throws GeneralSecurityException, IOException {
    writePkcs12(hex, format);
    requireFailure(file(hex)::latest);
  }

  private void keepAndDeleteCandidate(String hex) {
    MasterSecret candidate = secret(hex);
    file(hex).keepCandidates(List.of(new Candidate(candidate, new byte[0])));
    file(hex).keepCandidates(List.of());
    candidate.destroy();
  }

  /** The second candidate is destroyed, so the write fails after it has copied the first. */
  private void failToKeepCandidate(String hex) {
    Candidate first = new Candidate(secret(hex), new byte[0]);
    Candidate second = new Candidate(secret(newSecret()), new byte[0]);
    second.secret().destroy();
    requireFailure(() -> file(hex).keepCandidates(List.of(first, second)));
    first.secret().destroy();
  }

  private void readOwnerKey(String hex) throws IOException {
    new OwnerKeyFile(Files.writeString(directory.resolve(hex), hex), CRYPTO)
        .read(PASSWORD::toCharArray);
  }

  /** Returns the baseline in which the JDK writes a secret, as it did for earlier releases. */
  private Scenario writtenByJdk() {
    return hex -> writePkcs12(hex, "!format-1");
  }

  private void writePkcs12(String hex, String format) throws GeneralSecurityException, IOException {
    KeyStore store = KeyStores.empty();
    KeyStore.PasswordProtection password = new KeyStore.PasswordProtection(PASSWORD.toCharArray());
    store.setEntry(format, entry("01"), password);
    store.setEntry("secret", entry(hex), password);
    try (OutputStream file = Files.newOutputStream(directory.resolve(hex + ".secrets"))) {
      store.store(file, password.getPassword());
    }
  }

  private static KeyStore.Entry entry(String hex) {
    return new KeyStore.SecretKeyEntry(withBytes(hex, bytes -> new SecretKeySpec(bytes, "AES")));
  }

  private static void requireFailure(Runnable step) {
    try {
      step.run();
    } catch (KmsException expected) {
      return;
    }
    throw new AssertionError("the step must fail");
  }

  private SealedSecretFile file(String name) {
    return new SealedSecretFile(directory.resolve(name), PASSWORD);
  }

  private String newSecret() {
    StringBuilder hex = new StringBuilder();
    random.longs(4).mapToObj(HEX::toHexDigits).forEach(hex::append);
    return hex.toString();
  }

  private static MasterSecret secret(String hex) {
    return withBytes(hex, MasterSecret::of);
  }

  private static <T> T withBytes(String hex, Function<byte[], T> use) {
    byte[] bytes = HEX.parseHex(hex);
    T result = use.apply(bytes);
    Arrays.fill(bytes, (byte) 0);
    return result;
  }
}
