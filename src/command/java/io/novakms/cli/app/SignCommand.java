package io.novakms.cli.app;

import io.novakms.caller.Change;
import io.novakms.caller.ClusterCaller;
import io.novakms.cli.Output;
import io.novakms.cli.keys.GenerationOption;
import io.novakms.crypto.MessageDigests;
import io.novakms.crypto.SigningAlgorithm;
import io.novakms.model.Hex;
import io.novakms.tool.ToolException;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** {@code nova-kms sign}. */
@Command(
    name = "sign",
    description = {
      "Sign with one of an app's keys.",
      "Name exactly one thing to sign. A FILE of - is standard input."
    },
    footer = {
      "  nova-kms sign treasury --message 'hello'",
      "  nova-kms sign treasury --transaction transfer.json --json",
      "  nova-kms sign release --algorithm ml-dsa-87 --file release.tar --raw > release.sig"
    })
public final class SignCommand extends AppCommand {
  @Parameters(paramLabel = "KEY", description = "The signing key's name.")
  private String key;

  @ArgGroup(multiplicity = "1")
  private Payload payload;

  @Option(
      names = "--algorithm",
      paramLabel = "NAME",
      defaultValue = "secp256k1",
      description = SigningAlgorithm.WORDS + ". Default: ${DEFAULT-VALUE}.")
  private String algorithm;

  @Option(names = "--policy", paramLabel = "FILE", description = "The key's policy, in JSON.")
  private Path policy;

  @Option(
      names = "--raw",
      description =
          "Write only the signature's bytes. OpenSSL reads those of every algorithm but secp256k1, which has Ethereum's r, s and v.")
  private boolean isRaw;

  @Mixin private GenerationOption generationOption;
  @Mixin private EmptyInput empty;

  /** What to sign. */
  static final class Payload {
    @Option(names = "--message", paramLabel = "TEXT", description = "A text.")
    private String message;

    @Option(
        names = "--file",
        paramLabel = "FILE",
        description =
            "The bytes of a file, of any size. With secp256k1 and ed25519, it must fit into a request.")
    private Path file;

    @Option(
        names = "--digest",
        paramLabel = "HEX",
        description =
            "A hash of 32 bytes, of 48 for p384, or the 64 of ML-DSA's external mu, which is"
                + " not SHA-512: use --file instead.")
    private String digest;

    @Option(names = "--typed-data", paramLabel = "FILE", description = "EIP-712 data, in JSON.")
    private Path typedData;

    @Option(names = "--transaction", paramLabel = "FILE", description = "A transaction, in JSON.")
    private Path transaction;

    @Option(
        names = "--authorization",
        paramLabel = "FILE",
        description = "An EIP-7702 authorization, in JSON.")
    private Path authorization;
  }

  @Override
  void run(ClusterCaller nodes) {
    if (isRaw && output().isJson()) {
      throw new ToolException("--raw writes bytes, and --json text. Choose one of them");
    }
    GenerationOption.Choice generation = generationOption.choice();
    ObjectNode identity =
        generation.addTo(Output.object().put("key", key).put("algorithm", algorithm));
    if (policy != null) {
      identity.set("policy", json(policy));
    }
    Optional<SigningAlgorithm> hashing =
        SigningAlgorithm.of(algorithm)
            .filter(known -> payload.file != null && MessageDigests.supports(known));
    ObjectNode request = identity.deepCopy();
    if (hashing.isEmpty()) {
      addPayload(request);
    }
    JsonNode signer = generation.checked(nodes.post("/kms/public-key", identity));
    hashing.ifPresent(known -> request.put("digest", digestOfFile(known, signer)));
    JsonNode signed =
        generation.checked(
            identity.path("policy").has("budgets")
                ? nodes.change(Change.ofApp("POST", "/kms/sign", request))
                : nodes.post("/kms/sign", request));
    if (policy != null && !(signer.has("policy_hash") && signed.has("policy_hash"))) {
      throw new ToolException("A node ignored the policy and used another key. Upgrade the nodes");
    }
    if (isRaw) {
      output().bytes(Hex.decode(signed.required("signature").asString("")));
      return;
    }
    ObjectNode result = shown(signer).without("policy");
    output().result(result.setAll(shown(signed)));
  }

  private String digestOfFile(SigningAlgorithm known, JsonNode signer) {
    byte[] publicKey = Hex.decode(signer.required("public_key").asString(""));
    return Hex.encode(
        input().read(payload.file, in -> MessageDigests.of(known, publicKey, checked(in))));
  }

  /** A pipe has no size, so this looks at the first byte. */
  private InputStream checked(InputStream in) throws IOException {
    byte[] first = in.readNBytes(1);
    empty.check(first.length == 0);
    PushbackInputStream whole = new PushbackInputStream(in);
    whole.unread(first);
    return whole;
  }

  private void addPayload(ObjectNode request) {
    if (payload.message != null) {
      empty.check(payload.message.isEmpty());
      request.put("message", payload.message);
    } else if (payload.file != null) {
      byte[] bytes = input().bytes(payload.file, MAX_INPUT_BYTES);
      empty.check(bytes.length == 0);
      request.put("message_base64", bytes);
    } else if (payload.digest != null) {
      request.put("digest", payload.digest);
    } else if (payload.typedData != null) {
      request.set("typed_data", json(payload.typedData));
    } else if (payload.transaction != null) {
      request.set("transaction", json(payload.transaction));
    } else {
      request.set("authorization", json(payload.authorization));
    }
  }

  private JsonNode json(Path file) {
    return input().json(file, MAX_INPUT_BYTES);
  }
}
