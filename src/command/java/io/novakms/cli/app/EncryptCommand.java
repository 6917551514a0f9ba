package io.novakms.cli.app;

import io.novakms.caller.ClusterCaller;
import io.novakms.cli.Output;
import java.util.Base64;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code nova-kms encrypt}. */
@Command(
    name = "encrypt",
    description = {
      "Encrypt a value from standard input, a file or a prompt, and print it in Base64.",
      "The clients can decrypt the result. For more than 16 MiB, see 'nova-kms age'."
    },
    footer = "  printf hello | nova-kms encrypt --associated-data notes/7 > note.txt")
public final class EncryptCommand extends CipherCommand {
  @Mixin private EmptyInput empty;

  @Override
  void run(ClusterCaller nodes) {
    byte[] value = input().secret(file, "Value: ", MAX_INPUT_BYTES);
    empty.check(value.length == 0);
    byte[] ciphertext = cipher(nodes).encrypt(value, associatedData, erasableKey());
    if (nodes.isDevelopment()) {
      progress(AppCipher.DEVELOPMENT_WARNING);
    }
    String text = Base64.getEncoder().encodeToString(ciphertext);
    output().result(Output.object().put("ciphertext", text), text);
  }
}
