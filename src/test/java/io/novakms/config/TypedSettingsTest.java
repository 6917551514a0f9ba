package io.novakms.config;

import static io.novakms.config.TestConfigs.assertFault;
import static io.novakms.config.TestConfigs.assertRefused;
import static io.novakms.config.TestConfigs.load;
import static io.novakms.config.TestConfigs.loadOutside;
import static io.novakms.config.TestConfigs.loaded;
import static io.novakms.config.TestConfigs.of;
import static io.novakms.config.TestConfigs.with;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Settings as people type them: taken as they are meant, or refused with what is wrong. */
class TypedSettingsTest {
  private static final String CHECKSUMMED = "0x5FbDB2315678afecb367f032d93F642f64180aa3";

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "http://erigon_rpc:8545 | http://erigon_rpc:8545",
        "\"https://rpc.example.org/v3/k\" | https://rpc.example.org/v3/k",
        "'\"https://rpc.example.org/v3/k\",' | https://rpc.example.org/v3/k",
        "https://rpc.example.org/v3/k, | https://rpc.example.org/v3/k",
        "HTTPS://rpc.example.org | HTTPS://rpc.example.org"
      })
  void urlIsTakenAsMeant(String typed, String meant) {
    assertThat(TestConfigs.loadOutside("NODE_URL", typed).chain().urls())
        .containsExactly(URI.create(meant));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "localhost:8545 | it does not begin with http:// or https://",
        "https://a.example.org/k,b.example.org | entry 2 of 2 is wrong: it does not begin with",
        "https://a.example.org/k, https://b.example.org:99999 | entry 2 of 2 is wrong: its port must be",
        "https://u:p@a.example.org/k | there is user info before its host",
        "https://a.example.org/\"k | there is a quote in it",
        "https://a.example.org/k k | there is a blank in it",
        "https://a.example.org/%k | has to be percent-encoded",
        "https://a.example.org/k;https://b.example.org/k | there are two URLs in it",
        "https://a.example.org/k https://b.example.org/k | there are two URLs in it",
        "https://a.example.org,https://b.example.org,https://a.example.org/ | 1 and 3 are the same",
        "https://a.example.org/k,HTTPS://A.example.org:443/k/ | entries 1 and 2 are the same"
      })
  void mistakeInAUrlIsNamedWhileItsKeyIsHidden(String typed, String mistake) {
    assertFault("NODE_URL", typed, mistake);
    assertRefused("NODE_URL", typed).withMessageNotContainingAny("/k", "u:p");
  }

  @ParameterizedTest
  @ValueSource(strings = {"yes", "on", "1", "TRUE", "\"true\"", "Y"})
  void switchIsOnInEachOrdinaryForm(String typed) {
    assertThat(load("KMS_OPEN_WITHOUT_SNAPSHOT", typed).sync().openWithoutSnapshot()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"no", "off", "0", "False", "'false'", "n"})
  void switchIsOffInEachOrdinaryForm(String typed) {
    assertThat(load("KMS_CONSOLE", typed).http().console()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({
    "5s, 5000",
    "5, 5000",
    "1m, 60000",
    "2000ms, 2000",
    "1 min, 60000",
    "1H, 3600000",
    "2 minutes, 120000",
    "5 Seconds, 5000"
  })
  void spanMayHaveAUnit(String typed, long millis) {
    assertThat(load("KMS_NODE_TICK_SECONDS", typed).tick().interval()).hasMillis(millis);
  }

  @Test
  void numberMayBeInScientificNotationAsHelmRendersIt() {
    assertThat(load("TOMBSTONE_RETENTION_MS", "8.64e+07").store().tombstoneRetention())
        .isEqualTo(Duration.ofDays(1));
    assertThat(load("RATE_LIMIT_PER_MINUTE", "1e+06").auth().rateLimitPerMinute())
        .isEqualTo(1_000_000);
    assertFault("MAX_APP_STORAGE_BYTES", "2.09715205e+07", "it is not a whole number");
    assertFault("MAX_APP_STORAGE_BYTES", "9e+99", "a number of bytes");
  }

  @Test
  void spanInMillisecondsMayBeSaidInSeconds() {
    assertThat(load("KMS_WRITE_TIMEOUT_MS", "3s").writes().timeout())
        .isEqualTo(Duration.ofSeconds(3));
    assertFault("KMS_NODE_TICK_SECONDS", "1500ms", "not a whole number of seconds");
    assertFault("KMS_NODE_TICK_SECONDS", "5 ticks", "one of ms, s, m, h and d");
  }

  @ParameterizedTest
  @CsvSource({
    "10MB, 10485760",
    "2.097152e+07, 20971520",
    "1E7, 10000000",
    "10M, 10485760",
    "10 MiB, 10485760",
    "64k, 65536",
    "10Mi, 10485760",
    "1g, 1073741824"
  })
  void sizeMayHaveAUnit(String typed, long bytes) {
    assertThat(load("MAX_APP_STORAGE_BYTES", typed, "MAX_KV_VALUE_SIZE_BYTES", "1k").store())
        .extracting(KmsConfig.Store::maxAppBytes)
        .isEqualTo(bytes);
  }

  @ParameterizedTest
  @CsvSource({
    "KMS_METRICS_TOKEN, 0123456789 abcdef, it has a space",
    "KMS_METRICS_TOKEN, 0123456789abc, it has 13 characters",
    "MASTER_SECRET_HEX, 0x0123, 'it has 4 digits, not 64'",
    "NODE_PRIVATE_KEY, 0123, 'it has 4 digits, not 64'",
    "KMS_REGISTRY_ADDRESS, 0x5fbdb2315678afecb367f032d93f642f64180aaO, it has a character that is no",
    "KMS_CREATE_ONLY_KEYS, wallet/;keys/, there is a semicolon in it"
  })
  void mistakeIsNamedWhereTheValueIsHidden(String setting, String typed, String mistake) {
    assertFault(setting, typed, mistake);
  }

  @Test
  void sizeThatIsNoneIsRefused() {
    assertFault("MAX_APP_STORAGE_BYTES", "10 apples", "one of KB, MB and GB");
    assertFault("MAX_APP_STORAGE_BYTES", "999999999999999999GB", "allowed: a number of bytes");
  }

  @Test
  void faultyEntryOfAListIsNamed() {
    assertFault(
        "KMS_TRUSTED_PROXIES",
        "10.0.0.0/8, 10.0.0.1/8, ::1",
        "entry 2 of 3 is wrong: '10.0.0.1/8'");
    assertFault("KMS_CUSTODIANS", "anna=00,ben=01", "entry 1 of 2 is wrong: the key of anna");
    assertThat(load("KMS_TRUSTED_PROXIES", "10.0.0.0/8,,::1,").auth().trustedProxies()).hasSize(2);
  }

  @ParameterizedTest
  @ValueSource(strings = {"none", "None", "\"none\""})
  void createOnlyKeysAreOffWhereThereAreNone(String typed) {
    assertThat(load("KMS_CREATE_ONLY_KEYS", typed).writes().isCreateOnly("wallet/eth/app/main"))
        .isFalse();
  }

  @Test
  void createOnlyKeysAreOnWhereTheSettingIsBlank() {
    KmsConfig.Writes writes = load("KMS_CREATE_ONLY_KEYS", "").writes();

    assertThat(writes.isCreateOnly("wallet/eth/app/main/private_key")).isTrue();
    assertThat(writes.isCreateOnly("my/wallet/eth/app/main/private_key")).isFalse();
    assertThat(writes.isCreateOnly("wallet/eth/app")).isFalse();
  }

  @Test
  void wrongChecksumOfAnAddressIsRefused() {
    assertThat(loaded("KMS_REGISTRY_ADDRESS", CHECKSUMMED).warnings()).isEmpty();
    String mistyped = CHECKSUMMED.replaceAll("3$", "4");
    assertFault("KMS_REGISTRY_ADDRESS", mistyped, "EIP-55");
    assertThat(loaded("KMS_REGISTRY_ADDRESS", mistyped.toLowerCase(Locale.ROOT)).warnings())
        .isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"production", "PROD", "test,Production"})
  void profileThatIsAlmostProdIsReported(String profile) {
    assertThat(loaded("mp.config.profile", profile).warnings())
        .singleElement()
        .asString()
        .contains("is `prod` meant?");
    assertThat(loaded("mp.config.profile", "prod").warnings()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "NODE_URL, 'https://rpc.example.org/v3/${RPC_KEY}', RPC_KEY that it refers to is not set",
    "KMS_DATA_DIR, '${DATA}/nova-kms', DATA that it refers to is not set",
    "KMS_KEYSTORE_PASSWORD, 'pa${word}x', write \\${ for the characters",
    "KMS_DATA_DIR, '${LOOP}', lead back to themselves"
  })
  void referenceThatLeadsNowhereIsRefused(String setting, String typed, String mistake) {
    assertRefused("IN_ENCLAVE", "false", setting, typed, "LOOP", "${LOOP}")
        .withMessageContaining("- " + setting + " is '(hidden)'")
        .withMessageContaining(mistake)
        .withMessageNotContaining("word}");
  }

  @ParameterizedTest
  @CsvSource({
    "'${WORD}', horse",
    "'a${WORD}b${OTHER:c}', ahorsebc",
    "'${OTHER:${WORD}}', horse",
    "'${OTHER:a:b}', a:b",
    "'${${NAME}}', horse",
    "'pa\\${WORD}', 'pa${WORD}'",
    "'pa$${WORD}', 'pa${WORD}'",
    "'pa$$word', 'pa$$word'",
    "'pa$word$', 'pa$word$'",
    "'pa${word', 'pa${word'",
    "'back\\slash', 'back\\slash'"
  })
  void referencesMeanTheSameOnEachServer(String typed, String meant) {
    KmsConfig config =
        loadOutside(
            "KMS_KEYSTORE_PASSWORD", typed,
            "WORD", "horse",
            "NAME", "WORD");

    assertThat(config.tee().keystorePassword()).contains(new SensitiveText(meant));
  }

  @Test
  void lineEndBehindAPasswordIsNoPartOfItAndAnUmlautIsNamed() {
    assertThat(
            loadOutside("KMS_KEYSTORE_PASSWORD", "\ufeff correct horse \r\n")
                .tee()
                .keystorePassword())
        .contains(new SensitiveText(" correct horse "));
    assertRefused("IN_ENCLAVE", "false", "KMS_KEYSTORE_PASSWORD", "gr\u00fcn")
        .withMessageContaining("- KMS_KEYSTORE_PASSWORD is '(hidden)': it has a character, such as")
        .withMessageNotContaining("gr\u00fcn");
  }

  @Test
  void quotesAroundAPathAreNoPartOfIt() {
    KmsConfig config =
        loadOutside(
            "KMS_DATA_DIR", "\"/var/lib/nova-kms\"",
            "KMS_KEYSTORE_FILE", "'/var/lib/nova-kms/nova-kms.p12'\r");

    assertThat(config.dataDir()).contains(Path.of("/var/lib/nova-kms"));
    assertThat(config.tee().keystore()).isEqualTo(Path.of("/var/lib/nova-kms/nova-kms.p12"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"~/nova-kms", "~", "~kms/data", "$HOME/nova-kms", "%ProgramData%\\nova-kms"})
  void pathThatNeedsAShellIsRefused(String typed) {
    assertFault("KMS_DATA_DIR", typed, "are not expanded");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"file:///var/lib/nova-kms", "\"/var/lib/nova-kms", "/var/lib/nova-kms'", "/data,"})
  void pathThatIsNoneIsRefused(String typed) {
    assertFault(
        "KMS_DATA_DIR", typed, "it is a URL, or has a quote, a comma or a semicolon at one end");
  }

  /** Else the journal would be in a new directory of that name, wherever the server runs. */
  @ParameterizedTest
  @ValueSource(strings = {"C:\\ProgramData\\nova-kms", "d:/nova-kms", "\\\\server\\nova-kms"})
  @DisabledOnOs(OS.WINDOWS)
  void pathOfWindowsIsRefusedElsewhere(String typed) {
    assertFault("KMS_DATA_DIR", typed, "it is a Windows path");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "https://node.example.org,",
        "<https://node.example.org>",
        "https:\\\\node.example.org",
        "HTTPS:/node.example.org?",
      })
  void whatComesAlongWithACopiedUrlIsNoPartOfIt(String typed) {
    assertThat(load("NODE_INSTANCE_URL", typed).instanceUrl())
        .contains(URI.create("https://node.example.org"));
  }

  @Test
  void whatIsThereUnderAnOddNameIsGoneOnWith(@TempDir Path directory) throws Exception {
    Path odd = Files.createDirectories(directory.resolve("$HOME").resolve("data"));

    assertThat(load("KMS_DATA_DIR", odd.toString()).dataDir()).contains(odd);
  }

  /** As {@code docker --env-file} hands it on, and systemd one behind quotes. */
  @Test
  void commentBehindAValueIsNoPartOfIt() {
    KmsConfig config =
        loadOutside(
            "KMS_DATA_DIR", "/var/lib/nova-kms # its own disk",
            "KMS_KEYSTORE_FILE", "'/srv/a #1/nova-kms.p12' # copied to the safe",
            "NODE_URL", "https://a.example.org/k\t# paid until May");

    assertThat(config.dataDir()).contains(Path.of("/var/lib/nova-kms"));
    assertThat(config.tee().keystore()).isEqualTo(Path.of("/srv/a #1/nova-kms.p12"));
    assertThat(config.chain().urls()).containsExactly(URI.create("https://a.example.org/k"));
    assertThat(load("KMS_DATA_DIR", "/var/lib/nova-kms# its own disk").dataDir())
        .contains(Path.of("/var/lib/nova-kms"));
  }

  @Test
  void placeOfRelativePathsIsReported() {
    String here = Path.of("").toAbsolutePath().toString();
    Map<String, String> outside = with("IN_ENCLAVE", "false");
    LoadedConfig elsewhere = KmsConfigLoader.load(of(outside));
    assertThat(elsewhere.effective()).contains("KMS_KEYSTORE_FILE is " + here + "/nova-kms.p12");
    assertThat(elsewhere.warnings()).isEmpty();

    outside.put("com.sun.aas.installRoot", here);
    assertThatThrownBy(() -> KmsConfigLoader.load(of(outside)))
        .hasMessageContainingAll("KMS_KEYSTORE_FILE is '" + here, "an update of the server");
    outside.put("KMS_KEYSTORE_FILE", here + "/nova-kms.p12");
    assertThat(KmsConfigLoader.load(of(outside)).warnings()).isEmpty();

    assertThat(loaded().effective()).noneMatch(line -> line.contains("KMS_KEYSTORE_FILE is"));
  }

  /** What editors, shells and Windows leave around a value changes none. */
  @Property(tries = 200)
  void whatSurroundsAValueChangesNothing(@ForAll long seed) {
    Random random = new Random(seed);
    Map<String, String> clean =
        with(
            "IN_ENCLAVE", "false",
            "NODE_URL", "https://a.example.org/Key,https://b.example.org",
            "KMS_DATA_DIR", "/var/lib/nova-kms",
            "KMS_KEYSTORE_FILE", "/var/lib/nova-kms.p12",
            "KMS_NODE_TICK_SECONDS", "7",
            "MAX_APP_STORAGE_BYTES", "20000000",
            "KMS_CONSOLE", "false",
            "KMS_WRITE_CONCERN", "all",
            "KMS_TRUSTED_PROXIES", "10.0.0.0/8,::1");
    Map<String, String> typed = new HashMap<>(clean);
    typed.replaceAll((name, value) -> around(value, random));

    assertThat(KmsConfigLoader.load(of(typed)).config())
        .isEqualTo(KmsConfigLoader.load(of(clean)).config());
  }

  private static String around(String value, Random random) {
    String quote = pick(random, "", "\"", "'");
    String before = pick(random, "", " ", "\t", "\ufeff", "\u00a0");
    return before + quote + value + quote + pick(random, "", " ", "\r", "\r\n", "\u00a0", "\u200b");
  }

  private static String pick(Random random, String... choices) {
    return choices[random.nextInt(choices.length)];
  }
}
