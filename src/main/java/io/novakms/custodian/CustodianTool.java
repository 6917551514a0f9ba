package io.novakms.custodian;

import io.novakms.attestation.AttestationVerifier;
import io.novakms.config.TypedPath;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.P384KeyPair;
import io.novakms.model.Custodian;
import io.novakms.model.KmsException;
import io.novakms.model.Measurement;
import io.novakms.secret.custody.CustodianKey;
import io.novakms.secret.custody.CustodyEntry;
import io.novakms.secret.custody.CustodyFile;
import io.novakms.secret.custody.CustodyFileReader;
import io.novakms.secret.custody.Purpose;
import io.novakms.tool.Arguments;
import io.novakms.tool.NodeClient;
import io.novakms.tool.ProcessTerminal;
import io.novakms.tool.Terminal;
import io.novakms.tool.ToolException;
import io.novakms.tool.ToolFiles;
import java.net.URI;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Optional;
import java.util.Set;
import java.util.logging.LogManager;

/**
 * The custodian's tool. It runs by itself, out of an unpacked WAR:
 *
 * <pre>
 * java -cp 'WEB-INF/classes:WEB-INF/lib/*' io.novakms.custodian.CustodianTool COMMAND
 * </pre>
 *
 * <p>Exit status: 0 where it is done, 1 where a node refused or found the shares to be wrong, 2
 * where it was not done; then it says why, and no share was sent unless it says so.
 */
public final class CustodianTool {
  private static final String USAGE =
      """
      usage: CustodianTool COMMAND
        new-key NAME KEYFILE         make a key; prints what to put into KMS_CUSTODIANS
        look FILE [--rpc URL]        show a custody file, and what the chain says of it
        check FILE --key KEYFILE     open the own share, and compare it with the file
        attest --node URL [--measurement HEX]
                                     have a node prove which image runs in its enclave
        give FILE --key KEYFILE --node URL --rpc URL [--measurement HEX] [--rehearse] [--yes]
                                     give the own share to a node that lost the secret;
                                     --rehearse: to one that has it; --yes: do not ask
      With --measurement only a node will do that proves to run this image: PCR 0, 1 and 2.
      --root SHA256 names the root certificate of emulated enclaves, in place of AWS's.
      The password of KEYFILE is read from KMS_CUSTODIAN_PASSWORD, or asked for.""";

  private static final String NODE = "--node";
  private static final String RPC = "--rpc";
  private static final String MEASUREMENT = "--measurement";
  private static final String ROOT = "--root";
  private static final Set<String> WITH_VALUE = Set.of("--key", NODE, RPC, MEASUREMENT, ROOT);

  private static final int DONE = 0;
  private static final int REFUSED = 1;
  private static final int NOT_DONE = 2;

  private final Terminal terminal;
  private final Clock clock;
  private final CryptoProviders crypto = CryptoProviders.available();

  /** A tool that talks to the custodian by {@code terminal}. */
  public CustodianTool(Terminal terminal, Clock clock) {
    this.terminal = terminal;
    this.clock = clock;
  }

  /** Runs one command. */
  public static void main(String[] args) {
    // The custodian is to see what the tool says, and not what its libraries do.
    LogManager.getLogManager().reset();
    System.setProperty("slf4j.internal.verbosity", "ERROR");
    System.exit(
        new CustodianTool(
                new ProcessTerminal("KMS_CUSTODIAN_PASSWORD", "Give the share?"), Clock.systemUTC())
            .run(args));
  }

  /** Runs the command in {@code args}, and returns the exit status. */
  public int run(String... args) {
    try {
      Arguments arguments = Arguments.parse(WITH_VALUE, Set.of("--rehearse", "--yes"), args);
      return switch (arguments.word(0).orElse("")) {
        case "new-key" -> newKey(arguments);
        case "look" -> look(arguments);
        case "check" -> check(arguments);
        case "attest" -> attest(arguments);
        case "give" -> give(arguments);
        default -> throw new ToolException("a command is needed" + System.lineSeparator() + USAGE);
      };
    } catch (ToolException | KmsException e) {
      terminal.err().println(e.getMessage());
      return NOT_DONE;
    }
  }

  private int newKey(Arguments arguments) {
    String name = arguments.word(1, "NAME");
    Path file = arguments.path(2, "KEYFILE");
    if (!Custodian.isName(name)) {
      throw new ToolException("a custodian's name is " + Custodian.NAMES);
    }
    P384KeyPair keys = new KeyFile(file, crypto).create(terminal.newPassword());
    terminal.out().println(new Custodian(name, keys.publicKey()));
    return DONE;
  }

  private int look(Arguments arguments) {
    CustodyFile file = file(arguments);
    Optional<Registry> registry =
        arguments.value(RPC).map(given -> Registry.read(file.cluster(), arguments.url(RPC)));
    new Report(terminal.out()).file(file, registry);
    return DONE;
  }

  private int check(Arguments arguments) {
    CustodyFile file = file(arguments);
    CustodianKey key = key(arguments);
    CustodyEntry entry = key.entryIn(file);
    key.open(file).destroy();
    new Report(terminal.out())
        .line("share " + entry.index(), "of " + entry.custodian().name() + " opens, and is right");
    return DONE;
  }

  private int attest(Arguments arguments) {
    NodeClient node = new NodeClient(arguments.url(NODE), Optional.empty());
    Report report = new Report(terminal.out());
    NodeClient.ReportedIdentity reported = node.status();
    report.line("node", reported.wallet());
    report.line("teePubkey", reported.key().hex());
    return proof(arguments, report).show(node, reported).isPresent() ? DONE : REFUSED;
  }

  private ImageProof proof(Arguments arguments, Report report) {
    AttestationVerifier verifier =
        arguments.value(ROOT, AttestationVerifier::new).orElseGet(AttestationVerifier::new);
    Optional<Measurement> wanted = arguments.value(MEASUREMENT, Measurement::parse);
    return new ImageProof(verifier, wanted, crypto.random(), report);
  }

  private int give(Arguments arguments) {
    CustodyFile file = file(arguments);
    NodeClient node = new NodeClient(arguments.url(NODE), Optional.empty());
    URI rpc = arguments.url(RPC);
    CustodianKey key = key(arguments);
    Purpose purpose = arguments.has("--rehearse") ? Purpose.REHEARSE : Purpose.RECOVER;
    Report report = new Report(terminal.out());
    ShareDelivery giving =
        new ShareDelivery(
            file,
            key,
            node,
            Registry.read(file.cluster(), rpc),
            proof(arguments, report),
            report,
            clock);
    return giving.give(purpose, () -> arguments.has("--yes") || terminal.agrees()) ? DONE : REFUSED;
  }

  private CustodyFile file(Arguments arguments) {
    Path path = arguments.path(1, "FILE");
    byte[] bytes = ToolFiles.read(path, CustodyFileReader.MAX_COPY_BYTES, "a custody file");
    return new CustodyFileReader(crypto).read(bytes);
  }

  private CustodianKey key(Arguments arguments) {
    KeyFile file = new KeyFile(arguments.required("--key", TypedPath::parse), crypto);
    return new CustodianKey(file.read(terminal.password()), crypto);
  }
}
