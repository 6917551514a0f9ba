package io.novakms.cli.app;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.novakms.tool.ToolException;
import java.util.Arrays;
import java.util.Optional;

/**
 * A recipient of the plugin, which means the calling app. Its text is in Bech32 (BIP 173) without
 * the length limit.
 *
 * @param erasable a key that is also required
 * @param isPostQuantum whether the app's key may be fetched only through a channel
 */
record AgeRecipient(Optional<ErasableKey> erasable, boolean isPostQuantum) {
  /** The recipient that the plugin's identity stands for. */
  static final AgeRecipient OF_IDENTITY = new AgeRecipient(Optional.empty(), true);

  private static final String PREFIX = "age1nova-kms";
  private static final String ALPHABET = "qpzry9x8gf2tvdw0s3jn54khce6mua7l";
  private static final int[] GENERATOR = {
    0x3b6a57b2, 0x26508e6d, 0x1ea119fa, 0x3d4233dd, 0x2a1462b3
  };
  private static final int CHECKSUM_DIGITS = 6;
  private static final char ERASABLE = 1;

  /** Precedes the data of a classic recipient. */
  private static final char POST_QUANTUM = 2;

  /** Returns the text that age takes. */
  String encode() {
    String key = erasable.map(named -> ERASABLE + named.name()).orElse("");
    return bech32((isPostQuantum ? POST_QUANTUM + key : key).getBytes(UTF_8));
  }

  /** Parses a recipient, or throws a {@link ToolException} if it is invalid. */
  static AgeRecipient decode(String recipient) {
    int[] digits = recipient.chars().skip(PREFIX.length() + 1).map(ALPHABET::indexOf).toArray();
    byte[] data = new byte[Math.max(0, digits.length - CHECKSUM_DIGITS) * 5 / 8];
    for (int bit = 0; bit < data.length * 8; bit++) {
      data[bit / 8] |= (byte) ((digits[bit / 5] >> (4 - bit % 5) & 1) << (7 - bit % 8));
    }
    boolean isPostQuantum = data.length > 0 && data[0] == POST_QUANTUM;
    byte[] key = Arrays.copyOfRange(data, isPostQuantum ? 1 : 0, data.length);
    // Encoding again checks the prefix, the alphabet, the padding and the checksum.
    if (!bech32(data).equals(recipient) || key.length > 0 && key[0] != ERASABLE) {
      throw new ToolException(
          "The recipient is mistyped or from a newer release. See 'nova-kms age recipient'");
    }
    return new AgeRecipient(
        key.length == 0
            ? Optional.empty()
            : Optional.of(ErasableKey.decode(Arrays.copyOfRange(key, 1, key.length))),
        isPostQuantum);
  }

  static String bech32(byte[] data) {
    int[] digits = new int[(data.length * 8 + 4) / 5 + CHECKSUM_DIGITS];
    for (int bit = 0; bit < data.length * 8; bit++) {
      digits[bit / 5] |= (data[bit / 8] >> (7 - bit % 8) & 1) << (4 - bit % 5);
    }
    int sum = PREFIX.chars().map(letter -> letter >> 5).reduce(1, AgeRecipient::add);
    sum = PREFIX.chars().map(letter -> letter & 31).reduce(add(sum, 0), AgeRecipient::add);
    sum = Arrays.stream(digits).reduce(sum, AgeRecipient::add) ^ 1;
    for (int i = 0; i < CHECKSUM_DIGITS; i++) {
      digits[digits.length - 1 - i] = sum >> (5 * i) & 31;
    }
    StringBuilder text = new StringBuilder(PREFIX + "1");
    Arrays.stream(digits).forEach(digit -> text.append(ALPHABET.charAt(digit)));
    return text.toString();
  }

  private static int add(int checksum, int digit) {
    int next = (checksum & 0x1ffffff) << 5 ^ digit;
    for (int i = 0; i < GENERATOR.length; i++) {
      next ^= (checksum >> (25 + i) & 1) * GENERATOR[i];
    }
    return next;
  }
}
