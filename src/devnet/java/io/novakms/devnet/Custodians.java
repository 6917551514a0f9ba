package io.novakms.devnet;

import io.novakms.cli.Main;
import io.novakms.cli.Shell;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.Eip191;
import io.novakms.crypto.InsecureSecretAccess;
import io.novakms.crypto.SecretShare;
import io.novakms.crypto.StrictJson;
import io.novakms.custodian.CustodianKey;
import io.novakms.custodian.PrivateKeys;
import io.novakms.devnet.DisasterStage.Given;
import io.novakms.secret.custody.CustodyFile;
import io.novakms.secret.custody.CustodyFileReader;
import io.novakms.secret.custody.Purpose;
import io.novakms.secret.custody.ShareOffer;
import io.novakms.secret.custody.ShareReceiver;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/**
 * Three custodians of the local network, of whom two are enough. Each has a key file, and uses
 * {@code nova-kms custodian}.
 */
final class Custodians {
  private static final List<String> NAMES = List.of("anna", "ben", "carla");

  /** Of their key files. */
  static final String PASSWORD = "devnet only, and no secret";

  private static final int OK = 200;

  private final Path directory;
  private final Path trusted;
  private final URI rpc;
  private final String images;
  private final HttpClient http;

  /** Custodians of {@code devnet}, with keys yet to be made, in {@code directory}. */
  Custodians(Path directory, Devnet devnet) {
    CertificateAuthority authority = devnet.certificateAuthority();
    this.directory = directory;
    this.trusted = authority.file();
    this.rpc = devnet.chain().rpc().url();
    this.images = devnet.imagesRoot();
    this.http = HttpClient.newBuilder().sslContext(authority.trustingContext()).build();
    Directories.make(directory);
  }

  List<String> names() {
    return NAMES;
  }

  /** Makes their keys; returns what {@code KMS_CUSTODIANS} has to be. */
  String makeKeys() {
    return makeKeys(name -> List.of());
  }

  /** Makes keys for nodes before release 1.11.0. */
  String makeFormerKeys() {
    return NAMES.stream()
        .map(name -> FormerCustodianKey.create(name, key(name), PASSWORD))
        .collect(Collectors.joining(","));
  }

  /** Adds a hybrid key to each former key. */
  String extendKeys() {
    return makeKeys(
        name -> {
          try {
            Path former = Files.move(key(name), key(name + "-former"));
            return List.of("--extend", former.toString());
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
  }

  private String makeKeys(Function<String, List<String>> options) {
    List<String> lines = new ArrayList<>();
    for (String name : NAMES) {
      List<String> words = new ArrayList<>(List.of("new-key", name, key(name).toString()));
      words.addAll(options.apply(name));
      Given made = tool(words.toArray(String[]::new));
      if (!made.taken()) {
        throw new DevnetException("nova-kms custodian made no key: " + made.reported());
      }
      lines.add(made.reported().lines().findFirst().orElseThrow());
    }
    return String.join(",", lines);
  }

  /** Fetches the custody file of a node. */
  void fetchFile(URI node) {
    HttpResponse<byte[]> answer =
        send(HttpRequest.newBuilder(URI.create(node + "/custody")).build());
    if (answer.statusCode() != OK) {
      throw new SceneException("GET /custody was answered " + answer.statusCode());
    }
    try {
      Files.write(file(), answer.body());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Gives the share of {@code name} to a node. */
  Given give(String name, URI node) {
    return give(name, node, file());
  }

  /** Gives the share that {@code name} has in {@code file} to a node. */
  Given give(String name, URI node, Path file) {
    return tool(
        "give",
        file.toString(),
        "--yes",
        "--key",
        key(name).toString(),
        "--node",
        node.toString(),
        "--rpc",
        rpc.toString(),
        "--root",
        images);
  }

  /** Sends the share of {@code name} with one bit changed, past the tool, which would not. */
  Given forge(String name, DevnetNode node) {
    CryptoProviders crypto = CryptoProviders.available();
    try {
      CustodyFile file = new CustodyFileReader(crypto).read(Files.readAllBytes(file()));
      CustodianKey key = PrivateKeys.of(decrypted(key(name)), crypto).custodian(crypto);
      SecretShare share = key.open(file);
      byte[] bytes = InsecureSecretAccess.bytes(share);
      bytes[0] ^= 1;
      SecretShare forged = SecretShare.of(share.index(), bytes);
      ShareOffer offer = new ShareOffer(Purpose.RECOVER, file, forged, Instant.now());
      URI route = URI.create(node.url() + ShareReceiver.ROUTE);
      String announced =
          new String(send(HttpRequest.newBuilder(route).build()).body(), StandardCharsets.UTF_8);
      ShareReceiver receiver =
          ShareReceiver.verified(
                  StrictJson.object(announced),
                  node.wallet(),
                  node.teePublicKey(),
                  new Eip191(crypto))
              .orElseThrow(() -> new DevnetException("the node has no signed key for shares"));
      String envelope = key.seal(node.teePublicKey(), key.hybridForm(offer, receiver)).toString();
      HttpResponse<byte[]> answer =
          send(
              HttpRequest.newBuilder(URI.create(node.url() + "/custody/shares"))
                  .header("Content-Type", "application/json")
                  .POST(BodyPublishers.ofString(envelope))
                  .build());
      return new Given(
          answer.statusCode() == OK, new String(answer.body(), StandardCharsets.UTF_8));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("a key file that the tool wrote does not open", e);
    }
  }

  /** The key file of {@code name}. */
  Path key(String name) {
    return directory.resolve(name + ".pem");
  }

  /** The custody file that they keep. */
  Path file() {
    return directory.resolve("custody.json");
  }

  /** Runs {@code nova-kms custodian}, which trusts the local network's authority. */
  private Given tool(String... arguments) {
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(printed, true, StandardCharsets.UTF_8);
    Map<String, String> environment =
        Map.of("KMS_CUSTODIAN_PASSWORD", PASSWORD, "KMS_CA_FILE", trusted.toString());
    int status =
        Main.run(
            new Shell(InputStream.nullInputStream(), out, out, environment, Optional::empty),
            Stream.concat(Stream.of("custodian"), Stream.of(arguments)).toArray(String[]::new));
    return new Given(status == 0, printed.toString(StandardCharsets.UTF_8).strip());
  }

  private HttpResponse<byte[]> send(HttpRequest request) {
    try {
      return http.send(request, BodyHandlers.ofByteArray());
    } catch (IOException e) {
      throw new SceneException("a node does not answer: " + e.getMessage(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new SceneException("interrupted", e);
    }
  }

  private static byte[] decrypted(Path pem) throws IOException, GeneralSecurityException {
    String text =
        Files.readString(pem, StandardCharsets.US_ASCII).replaceAll("-----[A-Z ]+-----", "");
    EncryptedPrivateKeyInfo key =
        new EncryptedPrivateKeyInfo(Base64.getMimeDecoder().decode(text.strip()));
    // Its word for PBES2 names the algorithm with both of its parts.
    String algorithm = key.getAlgParameters().toString();
    Cipher cipher = Cipher.getInstance(algorithm);
    cipher.init(
        Cipher.DECRYPT_MODE,
        SecretKeyFactory.getInstance(algorithm).generateSecret(new PBEKeySpec(password())),
        key.getAlgParameters());
    return key.getKeySpec(cipher).getEncoded();
  }

  private static char[] password() {
    return PASSWORD.toCharArray();
  }
}
