package io.novakms.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.attestation.OriginRecord;
import io.novakms.attestation.OriginStatement;
import io.novakms.caller.HostileFront;
import io.novakms.cli.TestShell;
import io.novakms.config.KmsConfig;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.Hpke;
import io.novakms.crypto.MasterSecret;
import io.novakms.crypto.P384;
import io.novakms.custodian.CustodianKey;
import io.novakms.dev.capsule.AttestationAuthority;
import io.novakms.dev.capsule.CapsuleAttestation;
import io.novakms.dev.capsule.EnclaveImage;
import io.novakms.devnet.Capsules;
import io.novakms.model.Custodian;
import io.novakms.model.Hex;
import io.novakms.model.SecretHash;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Wallet;
import io.novakms.registry.MemoryRegistry;
import io.novakms.registry.ScriptedProvider;
import io.novakms.registry.Structs;
import io.novakms.registry.VersionStatus;
import io.novakms.secret.TestSecrets;
import io.novakms.secret.custody.CustodyFile;
import io.novakms.secret.custody.CustodyFileMaker;
import io.novakms.secret.custody.CustodyFiles;
import io.novakms.secret.custody.CustodyOrigins;
import io.novakms.secret.custody.Purpose;
import io.novakms.secret.custody.ShareKey;
import io.novakms.testing.Members;
import io.novakms.testing.TestCustodians;
import io.novakms.testing.TestNode;
import io.novakms.testing.TestOrigins;
import io.novakms.testing.TestSettings;
import io.novakms.testing.TlsEnd;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.Provider;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.PKCS8Generator;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.openssl.jcajce.JceOpenSSLPKCS8DecryptorProviderBuilder;
import org.bouncycastle.openssl.jcajce.JceOpenSSLPKCS8EncryptorBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.OutputEncryptor;
import org.bouncycastle.pkcs.PKCS8EncryptedPrivateKeyInfo;
import org.bouncycastle.pkcs.PKCSException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** {@code nova-kms custodian}, against a node over HTTP and a chain over JSON-RPC. */
@Tag("ci")
class CustodianCommandTest extends ServedNode {
  private static final String PASSWORD = "correct horse battery";

  private static final CryptoProviders CRYPTO = CryptoProviders.available();
  private static final EnclaveImage IMAGE = EnclaveImage.named("image");

  private static final AttestationAuthority ORIGINS = AttestationAuthority.create();

  @TempDir static Path directory;

  private static String anna;
  private static String ben;

  private final MemoryRegistry registry = new MemoryRegistry();
  @AutoClose private final ScriptedProvider rpc = ScriptedProvider.answering(registry);

  private String password = PASSWORD;
  private String answer = "yes";
  private String url;
  private Path file;

  @BeforeAll
  static void makeKeys() throws IOException {
    TestShell shell = new TestShell().with("KMS_CUSTODIAN_PASSWORD", PASSWORD);
    anna = shell.run("custodian", "new-key", "anna", keyOf("anna")).ok().out().strip();
    ben = shell.run("custodian", "new-key", "ben", keyOf("ben")).ok().out().strip();
    Files.copy(keyOf("ben"), keyOf("ben-as-made"));
    weaken(keyOf("anna"));
    weaken(keyOf("ben"));
  }

  /**
   * Encrypts the key with a thousandth of the work, as another tool might have: else to open it for
   * each test takes half a minute in all.
   */
  private static void weaken(Path file) throws IOException {
    char[] password = PASSWORD.toCharArray();
    Provider provider = new BouncyCastleProvider();
    try (PEMParser parser = new PEMParser(Files.newBufferedReader(file))) {
      PrivateKeyInfo key =
          ((PKCS8EncryptedPrivateKeyInfo) parser.readObject())
              .decryptPrivateKeyInfo(
                  new JceOpenSSLPKCS8DecryptorProviderBuilder()
                      .setProvider(provider)
                      .build(password));
      OutputEncryptor encryptor =
          new JceOpenSSLPKCS8EncryptorBuilder(PKCS8Generator.AES_256_CBC)
              .setProvider(provider)
              .setPRF(PKCS8Generator.PRF_HMACSHA256)
              .setIterationCount(600)
              .setPassword(password)
              .build();
      StringWriter written = new StringWriter();
      try (JcaPEMWriter writer = new JcaPEMWriter(written)) {
        writer.writeObject(new PKCS8Generator(key, encryptor));
      }
      Files.writeString(file, written.toString());
    } catch (OperatorCreationException | PKCSException e) {
      throw new IllegalStateException(e);
    }
  }

  @BeforeEach
  void oneRegisteredNodeWithAFile() throws IOException {
    KmsConfig config =
        TestSettings.with(
            Map.of(
                "KMS_ATTESTATION_ROOT",
                ORIGINS.root(),
                "KMS_CUSTODIANS",
                anna + "," + ben,
                "KMS_CUSTODY_THRESHOLD",
                "2",
                "NOVA_APP_REGISTRY_ADDRESS",
                registry.apps.address().address(),
                "KMS_REGISTRY_ADDRESS",
                registry.kms.address().address()));
    // The command reads the real clock.
    serve(new TestNode(config, Clock.systemUTC(), time, Runnable::run));
    node.members();
    url = http.base().toString();
    node.custody.verified(node.secret);
    file = directory.resolve("custody.json");
    Files.write(file, node.custody.requireFile().bytes());
    registry.answer(registry.kms.masterSecretHash(), node.secret.hash().toString());
    register(node.tee.wallet(), node.tee.publicKey());
  }

  @Test
  void newKeyPrintsItsSettingAndIsForItsOwnerAlone() throws IOException {
    assertThat(anna).matches("anna=pq1\\.[A-Za-z0-9_-]{2355}");
    assertThat(Files.readString(Path.of(path("anna.pem"))))
        .startsWith("-----BEGIN ENCRYPTED PRIVATE KEY-----\n");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(keyOf("anna"))))
        .isEqualTo("rw-------");
  }

  @Test
  void rehearsalTakesAPipedPasswordAndPrintsJson() {
    TestShell shell = new TestShell().piping(PASSWORD + "\n");
    String line = "custodian give " + file + " --rehearse --yes --json --password-file - --node ";
    line += http.base() + " --rpc " + rpc.url() + " --key ";

    JsonNode first = shell.run((Object[]) (line + keyOf("anna")).split(" ")).json();
    JsonNode second = shell.run((Object[]) (line + keyOf("ben")).split(" ")).json();

    assertThat(first.path("result").asString()).contains("1 of 2 shares");
    assertThat(second.path("result").asString()).startsWith("the shares make the master secret");
    assertThat(shell.run("custodian", "look", file).ok().out()).contains("threshold  2 of 2");
    assertThat(shell.run("custodian", "attest", "--node", http.base()).status()).isEqualTo(1);
  }

  @Test
  void keyFileThatIsThereStaysAsItIs() throws IOException {
    byte[] before = Files.readAllBytes(keyOf("anna"));

    assertThat(run(2, "new-key", "anna", path("anna.pem"))).contains("already exists");
    assertThat(Files.readAllBytes(keyOf("anna"))).isEqualTo(before);
  }

  @Test
  void shortPasswordIsRefused() {
    password = "short";

    assertThat(run(2, "new-key", "carla", path("carla.pem"))).contains("at least 12 characters");
    assertThat(Path.of(path("carla.pem"))).doesNotExist();
  }

  @Test
  void badNameMakesNoKey() {
    assertThat(run(2, "new-key", "a b", path("bad.pem"))).contains("a custodian's name must be");
    assertThat(Path.of(path("bad.pem"))).doesNotExist();
  }

  @Test
  void lookShowsWhoAndWhichClusterAndWhetherTheSignerIsRegistered() {
    assertThat(run(0, "look", file.toString()))
        .contains(
            "chain      31337, KMS app 1",
            "threshold  2 of 2 shares",
            "share 1    anna (a hybrid key)",
            "fingerprint " + Custodian.parse(anna).fingerprint(),
            "signed by  " + node.tee.wallet())
        .doesNotContain("registry vouches");

    assertThat(run(0, "look", file.toString(), "--rpc", rpc.url().toString()))
        .contains("(matches the chain)", "(a node that the registry vouches for)");

    registry.list();
    assertThat(run(0, "look", file.toString(), "--rpc", rpc.url().toString()))
        .contains("(NOT a node that the registry vouches for now");
  }

  @Test
  void checkOpensTheOwnShare() {
    assertThat(run(0, "check", file.toString(), "--key", path("ben-as-made.pem")))
        .contains("share 2    of ben opens, and is right");
  }

  @Test
  void wrongPasswordOpensNothing() {
    password = "wrong horse battery";

    assertThat(run(2, "check", file.toString(), "--key", path("ben.pem")))
        .contains("the password is wrong");
  }

  @Test
  void optionsAndUrlsAreTakenAsTheyAreTyped() {
    String shouted = rpc.url().toString().replace("http", "HTTP");
    run(0, "look", file.toString(), "--rpc=" + shouted);
    run(0, "check", file.toString(), "--key=" + path("anna.pem"));
    run(0, "check", file.toString(), "\u2013key", path("anna.pem"));
    node.custody.missing(node.secret.hash());
    url = url.replace("http", "HTTP") + "/";
    give(0, "anna");

    assertThat(run(2, "look", file.toString(), "--rpc", "localhost:8545"))
        .contains("'--rpc': it does not begin with http://");
  }

  @Test
  void alteredFileIsRefused() throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    bytes[bytes.length / 2] ^= 1;
    Files.write(file, bytes);

    assertThat(run(2, "look", file.toString())).contains("the custody file: ");
  }

  @Test
  void twoCustodiansRecoverANode() {
    node.custody.missing(node.secret.hash());

    assertThat(give(0, "anna"))
        .contains(
            "node       " + node.tee.wallet() + ", instance 5",
            "(as registered)",
            "giver      anna, share 1",
            "purpose    recover",
            "the share is right; 1 of 2 shares were given");
    assertThat(give(0, "ben")).contains("the node has the master secret again");
  }

  @Test
  void twoCustodiansRehearse() {
    Instant start = Instant.now();
    give(0, "anna", "--rehearse");

    assertThat(give(0, "ben", "--rehearse"))
        .contains("purpose    rehearse", "the shares make the master secret")
        .contains("warning    without --measurement", "it may have kept the share")
        .doesNotContain("nothing was kept");
    assertThat(node.custody.rehearsedAt().orElseThrow()).isBetween(start, Instant.now());
  }

  @Test
  void onlyTheNamedImageIsBelievedToKeepNothing() {
    String[] options = {
      "--rehearse", "--root", generatedBy(IMAGE, IMAGE), "--measurement", IMAGE.measurement() + ""
    };
    give(0, "anna", options);

    assertThat(give(0, "ben", options))
        .contains("the shares make the master secret; nothing was kept")
        .doesNotContain("warning", "NOT PROVEN");
  }

  @Test
  void strictCustodianGivesNothingForASecretWithoutARecord() {
    String[] options = {
      "--root", nodeRuns(IMAGE).root(), "--measurement", IMAGE.measurement() + ""
    };
    String line =
        "custodian give "
            + file
            + " --rehearse --yes --node "
            + url
            + " --rpc "
            + rpc.url()
            + " --key "
            + keyOf("anna")
            + " "
            + String.join(" ", options);
    TestShell strict =
        new TestShell().with("KMS_TRUST", "strict").with("KMS_CUSTODIAN_PASSWORD", PASSWORD);

    TestShell.Result refused = strict.run((Object[]) line.split(" "));

    assertThat(refused.status()).isEqualTo(2);
    assertThat(refused.out()).contains("origin     NOT PROVEN: there is no origin record");
    assertThat(node.custody.shares(Purpose.REHEARSE)).isZero();
    strict.run((Object[]) (line + " --allow-unproven-origin").split(" ")).ok();
    assertThat(node.custody.shares(Purpose.REHEARSE)).isOne();
  }

  @Test
  void originCountsOnlyForAnImageThatWasNamed() {
    EnclaveImage first = EnclaveImage.named("first");
    String root = generatedBy(first, IMAGE);
    String running = IMAGE.measurement().toString();

    assertNothingIsSent(
        "which you did not name",
        "--root",
        root,
        "--measurement",
        running,
        "--origin-measurement",
        running);
    assertThat(
            give(
                0,
                "anna",
                "--root",
                root,
                "--measurement",
                running,
                "--origin-measurement",
                first.measurement().toString()))
        .contains("origin     generation 0 was generated by the image " + first.measurement());
  }

  @Test
  void firstShareBringsBackTheOriginRecordsOfAllGenerations() throws IOException {
    CustodyFile custody = node.custody.requireFile();
    List<OriginRecord> records = recordsOfAllGenerations(custody);
    Files.write(file, CustodyOrigins.copyOf(custody, records));
    node.custody.missing(node.secret.hash());

    assertThat(give(0, "anna")).contains("1 of 2 shares were given");

    assertThat(CustodyOrigins.pages(records)).hasSizeGreaterThan(2);
    assertThat(node.graph.origins().from(node.secret.hash())).isEqualTo(records);
    assertThat(Files.size(file)).as("the limit of release 1.4.0").isLessThan(384 * 1024);
  }

  @Test
  void lookPrintsTheSettingsThatANodeNeedsForTheFile() {
    assertThat(run(0, "look", file.toString()).lines())
        .contains(
            "KMS_CUSTODIANS=" + anna + "," + ben,
            "KMS_CUSTODY_THRESHOLD=2",
            "KMS_REGISTRY_ADDRESS=" + registry.kms.address().address());
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 2, 3})
  void nodeStartsWithTheSettingsThatLookPrintsWhateverTheKindOfKeys(int hybrid) throws IOException {
    CustodyFile made = fileFor(new TestCustodians(hybrid).all(), TestSecrets.secret(1));
    Files.writeString(file, made.toJson().toString());
    Map<String, String> printed = new HashMap<>(Map.of("KMS_DATA_DIR", "none"));
    run(0, "look", file.toString())
        .lines()
        .filter(line -> line.matches("[A-Z_]+=.*"))
        .forEach(line -> printed.put(line.split("=")[0], line.split("=", 2)[1]));

    KmsConfig config = TestSettings.shipped(printed);

    assertThat(config.secret().requiresHybrid()).isEqualTo(hybrid == 3);
  }

  /** Adds the record of the secret to the custody file, and returns the attestations' root. */
  private String generatedBy(EnclaveImage generator, EnclaveImage running) {
    AttestationAuthority authority = nodeRuns(running);
    CustodyFile custody = node.custody.requireFile();
    OriginRecord origin =
        TestOrigins.record(
            authority,
            generator,
            new OriginStatement(
                custody.cluster().chainId(),
                custody.cluster().kmsRegistry(),
                node.secret.hash(),
                0,
                Optional.empty()));
    try {
      Files.write(file, CustodyOrigins.copyOf(custody, List.of(origin)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return authority.root();
  }

  @Test
  void responseToAnEarlierShareIsNotBelieved() {
    try (TlsEnd front = new TlsEnd(http.base())) {
      url = front.url().toString();
      front.copiesAnswers();
      give(0, "anna", "--rehearse");
      front.does((real, asked) -> isShare(asked) ? front.kept() : real.ask(asked));

      assertThat(give(3, "anna", "--rehearse")).contains("belongs to another request");
    }
  }

  @Test
  void behindAHostileFrontEveryReportIsTrue() {
    HostileFront hostile = new HostileFront(1);
    Set<Integer> seen = new HashSet<>();
    try (TlsEnd front = new TlsEnd(http.base())) {
      url = front.url().toString();
      front.does((real, asked) -> isShare(asked) ? hostile.answer(real, asked) : real.ask(asked));
      for (int i = 0; i < 30; i++) {
        node.custody.destroy();
        List<String> line = giving("anna");
        // This node has its secret, so it refuses a share that is not for a rehearsal.
        line.addAll(i % 3 == 0 ? List.of() : List.of("--rehearse"));
        TestShell.Result result = run(line);
        int status = result.status();
        String printed = result.out() + result.err();
        seen.add(status);

        if (status == 3) {
          assertThat(printed).contains("the share was sent, and the node may have accepted it");
        } else {
          assertThat(status).as(printed).isEqualTo(i % 3 == 0 ? 1 : 0);
          assertThat(node.custody.shares(Purpose.REHEARSE)).as(printed).isEqualTo(1 - status);
        }
      }
    }
    assertThat(seen).containsExactlyInAnyOrder(0, 1, 3);
  }

  @ParameterizedTest
  @CsvSource({"404, has no hybrid key", "503, with status 503", "200, did not sign its key"})
  void frontThatWithholdsOrReplacesTheHybridKeyGetsNoShare(int status, String why) {
    String other = new ShareKey(CustodyFiles.tee(), CRYPTO).receiver().toJson().toString();
    try (TlsEnd front = frontThatAnswersForTheKey(status, other)) {
      url = front.url().toString();

      assertNothingIsSent(why);
    }
  }

  @Test
  void formerFileRecoversANodeOnlyThroughTheHybridForm() throws IOException {
    List<Custodian> former =
        Stream.of(anna, ben)
            .map(Custodian::parse)
            .map(one -> new Custodian(one.name(), one.publicKey()))
            .toList();
    Files.write(file, fileFor(former, node.secret.secret()).bytes());
    node.custody.missing(node.secret.hash());

    assertThat(run(0, "check", file.toString(), "--key", path("ben.pem")))
        .contains("does not use your hybrid key");
    String direct = url;
    try (TlsEnd front = frontThatAnswersForTheKey(404, "{}")) {
      url = front.url().toString();
      assertNothingIsSent("has no hybrid key");
    }
    url = direct;

    assertThat(give(0, "anna")).contains("sealing    hybrid");
    assertThat(give(0, "ben")).contains("sealing    hybrid", "has the master secret again");
  }

  @Test
  void largestFileRecoversANodeWithAllGenerationsAndOriginRecords() throws IOException {
    List<Custodian> all = new ArrayList<>(List.of(Custodian.parse(anna), Custodian.parse(ben)));
    while (all.size() < CustodyFile.MAX_ENTRIES) {
      CustodianKey key =
          new CustodianKey(
              new P384(CRYPTO).generate(), Optional.of(new Hpke(CRYPTO).generate()), CRYPTO);
      all.add(key.named("c".repeat(62) + all.size()));
    }
    MasterSecret secret = MasterSecret.of(Hex.decode("5e".repeat(64 * MasterSecret.BYTES)));
    CustodyFile largest = fileFor(all, secret);
    List<OriginRecord> records = recordsOfAllGenerations(largest);
    Files.write(file, CustodyOrigins.copyOf(largest, records));
    registry.answer(registry.kms.masterSecretHash(), secret.hash().toString());
    node.custody.missing(secret.hash());

    give(0, "anna");

    assertThat(give(0, "ben")).contains("generation 63", "the node has the master secret again");
    assertThat(node.graph.origins().from(secret.hash())).isEqualTo(records);
    assertThat(largest.bytes()).hasSizeLessThan(CustodyFile.MAX_BYTES);
  }

  @Test
  void keyThatIsAlreadyHybridIsNotExtended() {
    assertThat(run(2, "new-key", "anna", path("again.pem"), "--extend", path("anna.pem")))
        .contains("already has a hybrid key");
    assertThat(keyOf("again")).doesNotExist();
  }

  private static List<OriginRecord> recordsOfAllGenerations(CustodyFile custody) {
    List<OriginRecord> records = new ArrayList<>();
    Optional<SecretHash> hash = Optional.of(custody.cluster().secretHash());
    for (int generation = MasterSecret.MAX_GENERATION; generation >= 0; generation--) {
      Optional<SecretHash> previous =
          Optional.of(generation).filter(n -> n > 0).map(n -> TestSecrets.secret(100 + n).hash());
      OriginStatement statement =
          new OriginStatement(
              custody.cluster().chainId(),
              custody.cluster().kmsRegistry(),
              hash.orElseThrow(),
              generation,
              previous);
      records.add(TestOrigins.record(ORIGINS, IMAGE, statement));
      hash = previous;
    }
    return records;
  }

  private CustodyFile fileFor(List<Custodian> custodians, MasterSecret secret) {
    BigInteger chainId = node.custody.requireFile().cluster().chainId();
    return new CustodyFileMaker(
            new KmsConfig.Custody(custodians, 2),
            node.config.chain(),
            () -> chainId,
            node.tee,
            CRYPTO,
            time)
        .make(secret);
  }

  private TlsEnd frontThatAnswersForTheKey(int status, String body) {
    TlsEnd front = new TlsEnd(http.base());
    front.does(
        (real, asked) ->
            asked.target().equals("/custody/key")
                ? real.ask(asked).saying(status, body)
                : real.ask(asked));
    return front;
  }

  private static boolean isShare(TlsEnd.Asked asked) {
    return asked.target().equals("/custody/shares");
  }

  @Test
  void refusalOfTheNodeIsReported() {
    assertThat(give(1, "anna")).contains("refused    share_not_wanted: this node has");
  }

  @Test
  void nodeThatTheRegistryDoesNotKnowGetsNothing() {
    registry.list();

    assertNothingIsSent("the registry does not vouch for " + node.tee.wallet());
  }

  @Test
  void nodeWhoseAttestationIsNotVerifiedGetsNothing() {
    registry.instance(
        Structs.unverified(Structs.instance(5, node.tee.wallet(), node.tee.publicKey())));

    assertNothingIsSent("the registry does not vouch for " + node.tee.wallet());
  }

  @Test
  void nodeWithAnotherKeyThanTheRegisteredOneGetsNothing() {
    register(node.tee.wallet(), TeePublicKey.parse(Structs.TEE_PUBLIC_KEY));

    assertNothingIsSent("teePubkey is not the one that the registry has");
  }

  @Test
  void nothingIsSentWhereTheChainIsAnotherOrHasAnotherHash() {
    registry.answer(registry.kms.masterSecretHash(), "0x" + "12".repeat(32));
    assertNothingIsSent("hash on the chain differs from this file's");

    registry.chainId = 1;
    assertNothingIsSent("the provider serves chain 1, but the custody file is for chain 31337");
  }

  @Test
  void fileFromBeforeARotationIsCalledOutdated() {
    MasterSecret rotated = node.secret.secret().rotated(filled());
    registry.answer(registry.kms.masterSecretHash(), rotated.hash().toString());

    assertThat(run(0, "look", file.toString(), "--rpc", rpc.url().toString()))
        .contains("generation 0", "warning ", "is outdated", "of the secret " + rotated.hash());
    assertNothingIsSent("is outdated");
  }

  @Test
  void nothingIsSentWhileTheChainHasNoHash() {
    registry.answer(registry.kms.masterSecretHash(), "0x" + "00".repeat(32));

    assertNothingIsSent("the chain has no master secret hash");
  }

  @Test
  void fileOfACandidateRecoversANodeAfterTheCommit() throws IOException {
    MasterSecret rotated = node.secret.secret().rotated(filled());
    Files.write(file, node.custody.fileForCandidate(rotated).orElseThrow().bytes());
    assertThat(run(0, "check", file.toString(), "--key", path("ben.pem"))).contains("is right");
    assertNothingIsSent("a rotation that was not committed");
    registry.answer(registry.kms.masterSecretHash(), rotated.hash().toString());
    node.custody.missing(rotated.hash());

    assertThat(give(0, "anna")).contains("generation 1");
    assertThat(give(0, "ben")).contains("the node has the master secret again");

    assertThat(TestSecrets.verified(node.holder).secret()).isEqualTo(rotated);
  }

  private static byte[] filled() {
    return Hex.decode("5e".repeat(MasterSecret.BYTES));
  }

  @Test
  void nothingIsSentUnlessTheCustodianAgrees() {
    answer = "no";

    assertNothingIsSent("not confirmed");
  }

  @Test
  void attestShowsWhatANodeProves() {
    assertThat(run(1, "attest", "--node", url))
        .contains("image      NOT PROVEN: the node is not in an enclave");

    AttestationAuthority root = nodeRuns(IMAGE.signedBy("release"));
    assertThat(run(0, "attest", "--node", url, "--root", root.root()))
        .contains(
            "node       " + node.tee.wallet(),
            "teePubkey  " + node.tee.publicKey().hex(),
            "image      " + IMAGE.measurement(),
            "signed, PCR 8 " + IMAGE.signedBy("release").pcr8());

    assertThat(run(2, "attest", "--node", url)).contains("does not come from an AWS Nitro enclave");
  }

  @Test
  void shareGoesOnlyToTheImageThatWasNamed() {
    String measurement = IMAGE.measurement().toString();
    String root = nodeRuns(EnclaveImage.named("other")).root();
    assertNothingIsSent(
        "does not prove that it runs the image", "--root", root, "--measurement", measurement);

    root = nodeRuns(IMAGE).root();
    assertThat(give(0, "anna", "--root", root, "--measurement", measurement))
        .contains("image      " + measurement, "1 of 2 shares were given");
  }

  @ParameterizedTest
  @EnumSource
  void imageMustBeNamedOnceAVersionWasEnrolledWithOne(VersionStatus status) {
    String root = nodeRuns(IMAGE).root();
    enrollSecondVersion(status);
    password = "it is not asked for";

    assertNothingIsSent("version 2 of the KMS was enrolled as an enclave image", "--root", root);
    assertThat(give(2, "anna", "--rehearse")).contains("--measurement must name");

    password = PASSWORD;
    assertThat(give(0, "anna", "--root", root, "--measurement", IMAGE.measurement().toString()))
        .contains("1 of 2 shares were given");
  }

  @Test
  void custodianOfAClusterThatHasLeftEnclavesSaysNone() {
    enrollSecondVersion(VersionStatus.REVOKED);
    assertNothingIsSent("--moved-to requires", "--measurement", "none", "--moved-to", path("env"));

    assertThat(give(0, "anna", "--measurement", "none"))
        .contains("your share goes to any program", "1 of 2 shares were given");
  }

  @Test
  void versionThatCannotBeReadIsNotTakenForOneWithoutAnImage() {
    enrollSecondVersion(VersionStatus.ENROLLED);
    registry.revert(registry.apps.getVersion(Members.KMS, BigInteger.TWO));

    assertNothingIsSent("the versions of the KMS can't be read");
  }

  /** The node stays on version 1, which has no measurement. */
  private void enrollSecondVersion(VersionStatus status) {
    registry.answer(registry.apps.getApp(Members.KMS), Structs.newerApp(1, 2, 0, Wallet.NOBODY));
    registry.answer(
        registry.apps.getVersion(Members.KMS, BigInteger.TWO),
        Structs.version(2, status.ordinal(), Hex.decode(IMAGE.codeMeasurement())));
  }

  @Test
  void nodeOutsideAnEnclaveGetsNoShareWhereAnImageWasNamed() {
    assertNothingIsSent(
        "does not prove that it runs the image", "--measurement", IMAGE.measurement().toString());
  }

  /** Such a document is genuine: it is of an enclave that the node has no part in. */
  @Test
  void proofOfAnotherEnclaveIsNone() {
    AttestationAuthority authority = AttestationAuthority.create();
    node.tee.attestation =
        new CapsuleAttestation(
            authority, IMAGE, Capsules.newIdentity().identity(), Clock.systemUTC());

    assertNothingIsSent("whose keys are not the node", "--root", authority.root());
  }

  @Test
  void whatIsMissingOnTheCommandLineIsReported() {
    assertThat(run(2)).contains("Usage:");
    assertThat(run(2, "give", file.toString())).contains("Missing required options", "--node");
    assertThat(run(2, "look", file.toString(), "--explode"))
        .contains("Unknown option: '--explode'");
    assertThat(run(2, "check", file.toString(), "--key"))
        .contains("Missing required parameter for option '--key'");
    assertThat(run(2, "look", directory.resolve("none").toString())).contains("does not exist");
  }

  /** Checks that a node which lost its secret gets no share, and that the tool says {@code why}. */
  private void assertNothingIsSent(String why, String... more) {
    node.custody.missing(node.secret.hash());
    assertThat(give(2, "anna", more)).contains(why);
    assertThat(node.custody.shares(Purpose.RECOVER)).isZero();
  }

  private String give(int status, String name, String... more) {
    List<String> line = giving(name);
    line.addAll(List.of(more));
    return run(status, line.toArray(String[]::new));
  }

  private List<String> giving(String name) {
    List<String> line = new ArrayList<>(List.of("give", file.toString(), "--node", url));
    line.addAll(List.of("--key", path(name + ".pem"), "--rpc", rpc.url().toString()));
    return line;
  }

  /** Runs the command, which has to end with {@code status}; returns what it printed. */
  private String run(int status, String... line) {
    TestShell.Result result = run(List.of(line));
    String printed = result.out() + result.err();
    assertThat(result.status()).as(printed).isEqualTo(status);
    return printed;
  }

  private TestShell.Result run(List<String> line) {
    return new TestShell()
        .with("KMS_CUSTODIAN_PASSWORD", password)
        .typing(answer)
        .run(Stream.concat(Stream.of("custodian"), line.stream()).toArray());
  }

  private void register(Wallet wallet, TeePublicKey key) {
    registry.list(wallet);
    registry.instance(Structs.instance(5, wallet, key));
  }

  private static Path keyOf(String name) {
    return directory.resolve(name + ".pem");
  }

  private static String path(String name) {
    return directory.resolve(name).toString();
  }
}
