package io.novakms.cli.app;

import static io.novakms.cli.app.AgeConnection.require;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.novakms.caller.CallException;
import io.novakms.caller.ClusterCaller;
import io.novakms.cli.CommandException;
import io.novakms.cli.ExitCode;
import io.novakms.cli.app.AgeConnection.Stanza;
import io.novakms.crypto.CiphertextHeader;
import io.novakms.tool.Terminal;
import io.novakms.tool.ToolException;
import java.io.FileNotFoundException;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Wraps and unwraps age's file keys (c2sp.org/age-plugin). It fails like any other command, and the
 * script {@code age-plugin-nova-kms} passes the message on to age.
 */
@Command(name = "plugin", hidden = true, footer = "  nova-kms age plugin identity-v1")
final class AgePluginCommand extends AppCommand {
  private static final String TYPE = "nova-kms";

  /** The type of a post-quantum recipient's stanzas, so that decrypting also requires a channel. */
  private static final String POST_QUANTUM_TYPE = "nova-kms-pq";

  private static final String ASSOCIATED_DATA = "nova-kms/age/v1";
  private static final int WRAPPED_KEY_BYTES = 70;

  @Parameters(paramLabel = "STATE_MACHINE")
  private String stateMachine;

  @Option(
      names = "--pipe",
      paramLabel = "FILE",
      description = "Write to this pipe, because Java itself may log to standard output.")
  private Optional<Path> pipe = Optional.empty();

  private final Set<AgeRecipient> recipients = new LinkedHashSet<>();
  private final List<byte[]> fileKeys = new ArrayList<>();
  private final Map<String, List<WrappedKey>> files = new LinkedHashMap<>();
  private AgeConnection age;
  private boolean hasOtherRecipients;
  private boolean hasPostQuantumStanza;
  private boolean acceptsLabels;

  private record WrappedKey(Optional<ErasableKey> erasable, byte[] ciphertext) {}

  @Override
  protected ExitCode run() {
    age = new AgeConnection(shell().in(), pipe.map(AgePluginCommand::open).orElse(shell().out()));
    for (Stanza command : age.receiveAll()) {
      String argument = String.join(" ", command.arguments());
      switch (stateMachine + " " + command.type()) {
        case "recipient-v1 add-recipient" -> recipients.add(AgeRecipient.decode(argument));
        case "recipient-v1 add-identity" -> {
          requireIdentity(argument);
          recipients.add(AgeRecipient.OF_IDENTITY);
        }
        case "identity-v1 add-identity" -> requireIdentity(argument);
        case "recipient-v1 wrap-file-key" -> fileKeys.add(command.body());
        case "recipient-v1 extension-labels" -> acceptsLabels = true;
        case "identity-v1 recipient-stanza" -> addIfOurs(command.arguments(), command.body());
        default -> {} // The protocol requires that unknown commands are ignored.
      }
    }
    if (isForPostQuantumRecipient() && !recipients.stream().allMatch(AgeRecipient::isPostQuantum)) {
      throw new ToolException(
          "A file is post-quantum only if all of its recipients are. Print each with 'nova-kms age recipient'");
    }
    // A file for other recipients must open without a cluster.
    if (!fileKeys.isEmpty() || !files.isEmpty()) {
      callClusterOrYield();
    }
    age.finish();
    return ExitCode.OK;
  }

  private static void requireIdentity(String identity) {
    require(identity.equals(AgeCommand.IDENTITY), "the identity must be " + AgeCommand.IDENTITY);
  }

  /**
   * Sends a failure as a message if another identity might open the file, because an error stops
   * rage and older releases of age before they try it. Otherwise the failure stays an error, which
   * SOPS shows although it hides messages. SOPS makes a separate file for each recipient.
   */
  private void callClusterOrYield() {
    try {
      callClusterAndAdvise();
    } catch (RuntimeException e) {
      if (!hasOtherRecipients || ExitCode.of(e) == ExitCode.INTERNAL) {
        throw e;
      }
      age.send("msg", Terminal.shown(e.getMessage()).getBytes(UTF_8));
    }
  }

  /** A refusal for lack of a channel names a setting that post-quantum files ignore. */
  private void callClusterAndAdvise() {
    try {
      callCluster();
    } catch (CallException e) {
      if (!requiresChannel() || !e.code().equals("unsupported")) {
        throw e;
      }
      throw new CommandException(
          ExitCode.of(e),
          e.getMessage()
              + ". Post-quantum files always need a channel, so such nodes also need the recipient"
              + " from 'nova-kms age recipient --no-post-quantum'");
    }
  }

  private boolean isForPostQuantumRecipient() {
    return recipients.stream().anyMatch(AgeRecipient::isPostQuantum);
  }

  @Override
  boolean requiresChannel() {
    return hasPostQuantumStanza || isForPostQuantumRecipient();
  }

  @Override
  void run(ClusterCaller nodes) {
    AppCipher cipher = new AppCipher(nodes, Optional.empty());
    if (fileKeys.isEmpty()) {
      files.forEach((file, keys) -> unwrap(cipher, file, keys));
    } else {
      wrap(cipher);
    }
  }

  private static PrintStream open(Path pipe) {
    try {
      return new PrintStream(new FileOutputStream(pipe.toFile()), false, UTF_8);
    } catch (FileNotFoundException e) {
      throw new ToolException(
          "Java did not inherit the pipe to age. Set JAVA_HOME to a Java installation, so that no"
              + " wrapper starts it");
    }
  }

  /** The arguments are the file's index, the stanza's type, and any erasable key's name. */
  private void addIfOurs(List<String> arguments, byte[] body) {
    boolean isPostQuantum = arguments.indexOf(POST_QUANTUM_TYPE) == 1;
    if (!isPostQuantum && arguments.indexOf(TYPE) != 1) {
      hasOtherRecipients = true;
      return;
    }
    hasPostQuantumStanza |= isPostQuantum;
    boolean isValid =
        CiphertextHeader.of(body)
            .filter(header -> header.format() == 2 && body.length == WRAPPED_KEY_BYTES)
            .filter(header -> arguments.size() == (header.isErasable() ? 3 : 2))
            .isPresent();
    require(isValid, "the file's nova-kms stanza is damaged or from a newer release");
    Optional<byte[]> name = arguments.stream().skip(2).findFirst().map(AgeConnection::decode);
    List<WrappedKey> keys = files.computeIfAbsent(arguments.get(0), file -> new ArrayList<>());
    keys.add(new WrappedKey(name.map(ErasableKey::decode), body));
  }

  /** Sends no stanza unless all of them could be made. */
  private void wrap(AppCipher cipher) {
    Map<String, byte[]> stanzas = new LinkedHashMap<>();
    for (int file = 0; file < fileKeys.size(); file++) {
      for (AgeRecipient recipient : recipients) {
        Optional<ErasableKey> key = recipient.erasable();
        String type = recipient.isPostQuantum() ? POST_QUANTUM_TYPE : TYPE;
        String name =
            key.map(one -> " " + AgeConnection.encode(one.name().getBytes(UTF_8))).orElse("");
        byte[] wrapped = cipher.encrypt(fileKeys.get(file), ASSOCIATED_DATA, key);
        stanzas.put("recipient-stanza " + file + " " + type + name, wrapped);
      }
    }
    if (cipher.nodes().isDevelopment()) {
      age.send("msg", AppCipher.DEVELOPMENT_WARNING.getBytes(UTF_8));
    }
    if (acceptsLabels && isForPostQuantumRecipient()) {
      age.send("labels postquantum", new byte[0]);
    }
    stanzas.forEach(age::send);
  }

  /** Reports an unusable key only if no other stanza opens the file. */
  private void unwrap(AppCipher cipher, String file, List<WrappedKey> keys) {
    List<CommandException> unusable = new ArrayList<>();
    for (WrappedKey key : keys) {
      try {
        Optional<byte[]> fileKey =
            cipher.decrypt(key.ciphertext(), ASSOCIATED_DATA, key.erasable(), Optional.empty());
        if (fileKey.isPresent()) {
          age.send("file-key " + file, fileKey.get());
          return;
        }
      } catch (CommandException e) {
        unusable.add(e);
      }
    }
    for (CommandException failure : unusable) {
      if (failure.code() != ExitCode.NOT_FOUND) {
        throw failure;
      }
      // The erasable key may be another app's, so age must still try its other identities.
      age.send("msg", failure.getMessage().getBytes(UTF_8));
    }
  }
}
