package io.novakms.registrar;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.InsecureSecretAccess;
import io.novakms.crypto.WalletKey;
import io.novakms.devnet.Directories;
import io.novakms.model.AppId;
import io.novakms.model.Hex;
import io.novakms.model.Wallet;
import io.novakms.testing.SavedText;
import io.novakms.tool.ClusterSettings;
import io.novakms.tool.OwnerKeyFile;
import io.novakms.tool.ToolException;
import java.io.IOException;
import java.math.BigInteger;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.lifecycle.AfterContainer;
import net.jqwik.api.lifecycle.BeforeContainer;
import org.web3j.crypto.ECKeyPair;
import tools.jackson.databind.ObjectMapper;

/**
 * The files of the registry's tool as people and editors save them again: read alike, or refused by
 * name.
 */
class SavedRegistryFilesTest {
  private static final CryptoProviders CRYPTO = CryptoProviders.available();
  private static final WalletKey KEY = WalletKey.generate(CRYPTO);
  private static final String PASSWORD = "correct horse battery";
  private static final int LITTLE_WORK = 1 << 4;
  private static final URI RPC = URI.create("https://rpc.example.org/v3/Key");
  private static final Wallet APPS = Wallet.parse("0x5fbdb2315678afecb367f032d93f642f64180aa3");
  private static final Wallet SECRETS = Wallet.parse("0xe7f1725e7734ce288f8367e1bb143e90bb3f0512");
  private static final AppId APP = AppId.parse("49");

  private static Path directory;
  private static String encrypted;

  /** What people do to a line of settings. */
  enum Typing {
    AS_IT_IS(line -> line),
    IN_QUOTES(line -> line.replaceFirst("=(.*)", "=\"$1\"")),
    WITH_A_COMMENT(line -> line + " # as agreed"),
    EXPORTED(line -> "export " + line),
    WITH_BLANKS(line -> line.replaceFirst("=", " = ")),
    WITH_A_COLON(line -> line.replaceFirst("=", ": ")),
    IN_SMALL_LETTERS(line -> line.toLowerCase(Locale.ROOT));

    private final UnaryOperator<String> change;

    Typing(UnaryOperator<String> change) {
      this.change = change;
    }
  }

  @BeforeContainer
  static void make() throws Exception {
    directory = Files.createTempDirectory("registry-files");
    ECKeyPair keys = ECKeyPair.create(new BigInteger(1, InsecureSecretAccess.bytes(KEY)));
    encrypted =
        new ObjectMapper()
            .writerWithDefaultPrettyPrinter()
            .writeValueAsString(org.web3j.crypto.Wallet.create(PASSWORD, keys, LITTLE_WORK, 1));
  }

  @AfterContainer
  static void delete() {
    Directories.delete(directory);
  }

  @Property(tries = 100)
  void keyIsReadOrItsFileRefused(
      @ForAll boolean isBare,
      @ForAll Set<SavedText.Change> changes,
      @ForAll SavedText.Encoding encoding)
      throws IOException {
    String text = isBare ? Hex.encode(InsecureSecretAccess.bytes(KEY)) + "\n" : encrypted + "\n";
    Path file = save("owner.json", text, changes, encoding);

    try {
      assertThat(new OwnerKeyFile(file, CRYPTO).read(PASSWORD::toCharArray).wallet())
          .isEqualTo(KEY.wallet());
    } catch (ToolException e) {
      assertThat(changes).contains(SavedText.Change.QUOTED_MAIL);
      assertThat(e).hasMessageStartingWith(file + " must be an Ethereum key store");
    }
  }

  @Property(tries = 100)
  void settingsOfTheClusterAreReadOrOneIsMissed(
      @ForAll Typing typing,
      @ForAll Set<SavedText.Change> changes,
      @ForAll SavedText.Encoding encoding)
      throws IOException {
    StringBuilder text = new StringBuilder();
    ClusterSettings.text(List.of(RPC), APPS, SECRETS, Optional.of(APP))
        .lines()
        .forEach(line -> text.append(typing.change.apply(line)).append('\n'));
    Path file = save("cluster.env", text.toString(), changes, encoding);

    try {
      ClusterSettings read = ClusterSettings.of(Optional.of(file), Optional.empty(), Map.of());
      assertThat(read.rpc()).isEqualTo(RPC);
      assertThat(read.appRegistry()).isEqualTo(APPS);
      assertThat(read.kmsRegistry()).isEqualTo(SECRETS);
      assertThat(read.app()).isEqualTo(APP);
    } catch (ToolException e) {
      assertThat(e).hasMessage("NODE_URL is needed: it is not in " + file);
    }
  }

  private static Path save(
      String name, String text, Set<SavedText.Change> changes, SavedText.Encoding encoding)
      throws IOException {
    return Files.write(directory.resolve(name), SavedText.of(text, changes, encoding));
  }
}
