package io.novakms.cli.app;

import io.novakms.caller.ClusterCaller;
import io.novakms.cli.CommandException;
import io.novakms.cli.ExitCode;
import io.novakms.cli.Output;
import io.novakms.config.TextFile;
import io.novakms.crypto.CiphertextHeader;
import io.novakms.crypto.MasterSecret;
import java.util.Base64;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code nova-kms decrypt}. */
@Command(
    name = "decrypt",
    description = {
      "Decrypt a value from standard input, a file or a prompt, and print its exact bytes.",
      "It reads the ciphertexts of 'nova-kms encrypt' and of the clients, in Base64 or binary."
    },
    footer = "  nova-kms decrypt --associated-data notes/7 < note.txt")
public final class DecryptCommand extends CipherCommand {
  /** Enough for the longest value in Base64, saved as UTF-16. */
  private static final int MAX_CIPHERTEXT_BYTES = 3 * MAX_INPUT_BYTES;

  @Option(names = "--min-generation", paramLabel = "N", description = "Refuse older ciphertexts.")
  private int minGeneration;

  @Override
  void run(ClusterCaller nodes) {
    byte[] ciphertext = decoded(input().secret(file, "Ciphertext: ", MAX_CIPHERTEXT_BYTES));
    CiphertextHeader header =
        CiphertextHeader.of(ciphertext)
            .filter(read -> read.generation() <= MasterSecret.MAX_GENERATION)
            .orElseThrow(
                () -> invalid("must be a complete result of encrypt, in Base64 or binary"));
    if (header.isErasable() != erasableKey().isPresent()) {
      throw invalid(header.isErasable() ? "needs --erasable-key NAME" : "has no erasable key");
    }
    if (header.generation() < minGeneration) {
      throw invalid("has generation " + header.generation() + ", which is below --min-generation");
    }
    String mismatch =
        "was changed, or has other associated data, another policy or erasable key, or is from"
            + " another app or cluster";
    byte[] value =
        cipher(nodes)
            .decrypt(ciphertext, associatedData, erasableKey(), Optional.empty())
            .orElseThrow(() -> invalid(mismatch));
    output().result(Output.object().put("value", value), () -> output().bytes(value));
  }

  /** A binary ciphertext is never valid Base64, because its format is a control character. */
  private static byte[] decoded(byte[] input) {
    try {
      return Base64.getDecoder().decode(TextFile.decode(input).replaceAll("\\s", ""));
    } catch (IllegalArgumentException e) {
      return input;
    }
  }

  private static CommandException invalid(String why) {
    return new CommandException(ExitCode.REFUSED, "invalid_ciphertext", "The ciphertext " + why);
  }
}
