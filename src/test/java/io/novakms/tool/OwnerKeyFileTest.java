package io.novakms.tool;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.InsecureSecretAccess;
import io.novakms.crypto.WalletKey;
import io.novakms.model.Hex;
import io.novakms.testing.EncryptionStrength;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.web3j.crypto.ECKeyPair;
import org.web3j.crypto.Wallet;
import org.web3j.crypto.exception.CipherException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/** An owner's key is stored only under a strong encryption, and no error shows it. */
class OwnerKeyFileTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String PASSWORD = "twelve chars";
  private static final String KEY = "00" + "ab".repeat(31);
  private static final String NOT_A_KEY = "must be an Ethereum key store";
  private static final Supplier<char[]> NO_PROMPT = () -> fail("the password was requested");

  @TempDir private Path directory;

  @Test
  @DisabledOnOs(OS.WINDOWS)
  void newKeyIsEncryptedWithCostlyScryptInAPrivateFile() throws IOException {
    WalletKey key = keyFile().create(PASSWORD.toCharArray());

    JsonNode stored = JSON.readTree(path().toFile());
    assertThat("0x" + stored.path("address").asString()).isEqualTo(key.wallet().address());
    assertThat(stored.at("/crypto/kdfparams/n").intValue()).isGreaterThanOrEqualTo(1 << 17);
    assertThat(stored.at("/crypto/kdfparams/r").intValue()).isGreaterThanOrEqualTo(8);
    assertThat(stored.at("/crypto/cipher").asString()).isEqualTo("aes-128-ctr");
    assertThat(stored.toString()).doesNotContain(Hex.encode(InsecureSecretAccess.bytes(key)));
    assertThat(Files.getPosixFilePermissions(path()))
        .isEqualTo(PosixFilePermissions.fromString("rw-------"));
  }

  @Test
  void shortPasswordCreatesNoFile() {
    assertThatThrownBy(() -> keyFile().create(PASSWORD.substring(1).toCharArray()))
        .hasMessageContaining("at least 12 characters");
    assertThat(path()).doesNotExist();
  }

  @Test
  void bareKeyNeedsNoPassword() throws IOException {
    assertThat(read("0x" + KEY + "\n", NO_PROMPT)).isEqualTo(KEY);
  }

  @Test
  void encryptedKeyOpensOnlyWithItsPassword() throws Exception {
    String stored = cheaplyEncrypted().toString();

    assertThat(read(stored, PASSWORD::toCharArray)).isEqualTo(KEY);
    assertRefused(stored, "twelve chart"::toCharArray, "the password is wrong");
  }

  @Test
  void encryptionThatCannotFitIntoMemoryIsNotAttempted() throws Exception {
    ObjectNode stored = cheaplyEncrypted();
    stored.withObject("/crypto/kdfparams").put("n", 1 << 30);

    assertRefused(stored.toString(), NO_PROMPT, "needs 1048576 MiB");
  }

  @ParameterizedTest
  @ValueSource(strings = {"null", "{\"key\":\"%s\"}", "%s0", "key%s"})
  void otherContentIsRefusedWithoutBeingQuoted(String content) {
    assertRefused(content.replace("%s", KEY), NO_PROMPT, NOT_A_KEY);
  }

  @ParameterizedTest
  @ValueSource(strings = {"00", "ff"})
  void numberOutsideTheRangeOfKeysIsRefused(String eachByte) {
    assertRefused(eachByte.repeat(32), NO_PROMPT, NOT_A_KEY);
  }

  @Test
  void validKeyInAnOversizedFileIsRefused() {
    assertRefused(KEY + "\n".repeat(16_384), NO_PROMPT, "too long for a key");
  }

  @Test
  void eachNewKeyHasItsOwnSaltAndIv() throws IOException {
    EncryptionStrength strength = new EncryptionStrength();
    for (int i = 0; i < 2; i++) {
      Files.deleteIfExists(path());
      keyFile().create(PASSWORD.toCharArray());

      JsonNode stored = JSON.readTree(path().toFile()).path("crypto");
      strength.assertFresh(Hex.decode(stored.at("/kdfparams/salt").asString()), 32);
      strength.assertFresh(Hex.decode(stored.at("/cipherparams/iv").asString()), 16);
    }
  }

  private void assertRefused(String content, Supplier<char[]> password, String why) {
    assertThatThrownBy(() -> read(content, password))
        .isInstanceOf(ToolException.class)
        .hasMessageContaining(why)
        .hasMessageNotContaining("abababab")
        .hasNoCause();
  }

  private String read(String content, Supplier<char[]> password) throws IOException {
    Files.writeString(path(), content);
    return Hex.encode(InsecureSecretAccess.bytes(keyFile().read(password)));
  }

  private static ObjectNode cheaplyEncrypted() throws CipherException {
    return JSON.valueToTree(
        Wallet.create(PASSWORD, ECKeyPair.create(new BigInteger(KEY, 16)), 2, 1));
  }

  private OwnerKeyFile keyFile() {
    return new OwnerKeyFile(path(), CryptoProviders.available());
  }

  private Path path() {
    return directory.resolve("owner.json");
  }
}
