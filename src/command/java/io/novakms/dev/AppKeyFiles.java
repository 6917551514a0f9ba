package io.novakms.dev;

import io.novakms.config.TypedText;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.InsecureSecretAccess;
import io.novakms.crypto.P384;
import io.novakms.crypto.WalletKey;
import io.novakms.model.Hex;
import io.novakms.model.Parsing;
import io.novakms.tee.TeeKeys;
import io.novakms.tool.ToolException;
import io.novakms.tool.ToolFiles;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;

/**
 * The private keys of an app's instance outside an enclave, in the two hex files that the clients
 * read.
 *
 * @param directory where the files are
 */
public record AppKeyFiles(Path directory) {
  /** Returns the file with the wallet's key. */
  public Path wallet() {
    return directory.resolve("wallet.key");
  }

  /** Returns the file with the P-384 key, as PKCS#8. */
  public Path tee() {
    return directory.resolve("tee.key");
  }

  /** Returns the file with the grant that these keys hold, unless there certainly is none. */
  public Optional<Path> grant() {
    return Optional.of(directory.resolve("grant.json"))
        .filter(file -> !Files.notExists(file, LinkOption.NOFOLLOW_LINKS));
  }

  /**
   * Creates both files, readable only by their owner.
   *
   * @throws ToolException if one exists already
   */
  public void create(TeeKeys keys) {
    ToolFiles.createForOwner(wallet(), line(InsecureSecretAccess.bytes(keys.walletKey())));
    ToolFiles.createForOwner(tee(), line(InsecureSecretAccess.pkcs8(keys.envelopeKeys())));
  }

  /**
   * Reads both keys.
   *
   * @throws ToolException if a file is missing or does not contain its key
   */
  public TeeKeys read(CryptoProviders crypto) {
    return new TeeKeys(
        read(wallet(), "a secp256k1 private key", key -> WalletKey.of(key, crypto)),
        read(tee(), "a P-384 private key as PKCS#8", new P384(crypto)::importPkcs8));
  }

  private static <T> T read(Path file, String kind, Function<byte[], T> parser) {
    String hex = TypedText.unquoted(ToolFiles.readKeyText(file));
    return Parsing.attempt(() -> parser.apply(Hex.decode(hex)))
        .orElseThrow(() -> new ToolException(file + " must contain " + kind + ", in hex"));
  }

  private static String line(byte[] key) {
    return Hex.encode(key) + "\n";
  }
}
