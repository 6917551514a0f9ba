package io.novakms.tool;

import io.novakms.config.TypedText;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.InsecureSecretAccess;
import io.novakms.crypto.JsonMappers;
import io.novakms.crypto.WalletKey;
import io.novakms.model.Hex;
import java.math.BigInteger;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.web3j.crypto.ECKeyPair;
import org.web3j.crypto.Wallet;
import org.web3j.crypto.WalletFile;
import org.web3j.crypto.exception.CipherException;
import org.web3j.utils.Numeric;
import tools.jackson.databind.DeserializationFeature;

/**
 * An account's private key in a file: encrypted as wallets and chain nodes keep it (Web3 Secret
 * Storage, version 3), or bare, in 64 hex digits. What is in it is never shown.
 */
public record OwnerKeyFile(Path path, CryptoProviders crypto) {
  /** As little as a password may have. */
  static final int LEAST_PASSWORD = 12;

  /** Half the work of the usual 2^18, for half the memory: 128 MiB. */
  private static final int SCRYPT_N = 1 << 17;

  private static final int SCRYPT_P = 1;

  /** The block size that web3j always uses. */
  private static final int SCRYPT_R = 8;

  private static final Pattern BARE = Pattern.compile("(?:0[xX])?([0-9a-fA-F]{64})");

  /**
   * Makes a key, and the file, which only its owner may read where the file system knows owners.
   *
   * @throws ToolException where the file is there already or can't be written, or the password is
   *     too short
   */
  public WalletKey create(char[] password) {
    if (password.length < LEAST_PASSWORD) {
      throw new ToolException("the password must have at least " + LEAST_PASSWORD + " characters");
    }
    WalletKey key = WalletKey.generate(crypto);
    byte[] secret = InsecureSecretAccess.bytes(key);
    try {
      ECKeyPair pair = ECKeyPair.create(new BigInteger(1, secret));
      WalletFile file =
          new ScryptMemory(SCRYPT_N, SCRYPT_R)
              .spendOn(path, () -> Wallet.create(new String(password), pair, SCRYPT_N, SCRYPT_P));
      ToolFiles.createForOwner(path, JsonMappers.DEFAULT.writeValueAsString(file) + "\n");
      return key;
    } catch (CipherException e) {
      throw new IllegalStateException("this Java can't encrypt a key", e);
    } finally {
      Arrays.fill(secret, (byte) 0);
    }
  }

  /**
   * Reads the key.
   *
   * @param password asked for where the key is encrypted
   * @throws ToolException where there is none, or the password is another; it says which
   */
  public WalletKey read(Supplier<char[]> password) {
    String text = ToolFiles.readKeyText(path);
    Matcher bare = BARE.matcher(TypedText.unquoted(text));
    byte[] secret = bare.matches() ? Hex.decode(bare.group(1)) : decrypted(text, password);
    try {
      return WalletKey.of(secret, crypto);
    } catch (IllegalArgumentException e) {
      // Without the cause, as everywhere here: it may quote what it read.
      throw none();
    } finally {
      Arrays.fill(secret, (byte) 0);
    }
  }

  private byte[] decrypted(String text, Supplier<char[]> password) {
    try {
      WalletFile file =
          JsonMappers.DEFAULT
              .readerFor(WalletFile.class)
              .without(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
              .readValue(text);
      if (file == null || file.getCrypto() == null) {
        throw none();
      }
      ECKeyPair keys =
          ScryptMemory.of(file)
              .spendOn(path, () -> Wallet.decrypt(new String(password.get()), file));
      return Numeric.toBytesPadded(keys.getPrivateKey(), WalletKey.BYTES);
    } catch (CipherException e) {
      throw new ToolException(
          path + " can't be opened: the password is wrong, or the file is damaged");
    } catch (ToolException e) {
      throw e;
    } catch (RuntimeException e) {
      throw none();
    }
  }

  private ToolException none() {
    return new ToolException(
        path
            + " must be an Ethereum key store (JSON, version 3) or a private key of 64 hex"
            + " digits; registry new-key creates one");
  }
}
