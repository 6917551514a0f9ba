package io.novakms.dev.capsule;

import static io.novakms.dev.capsule.CapsuleJson.utf8;

import io.novakms.caller.CallException;
import io.novakms.dev.capsule.CapsuleServer.Response;
import io.novakms.model.Hex;
import io.novakms.model.KmsException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.function.BiFunction;
import org.web3j.crypto.Credentials;
import org.web3j.crypto.ECKeyPair;
import org.web3j.crypto.Hash;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The {@code /v1/app-wallet} routes: one wallet for all instances of an app. Like the runtime
 * ({@code app_wallet.rs}), this keeps its private key and its address as two ordinary values of the
 * app, creates both if neither exists, and fails if they do not match.
 */
record CapsuleAppWallet(CapsuleIdentity instance, CapsuleKms kms) {
  private static final String PRIVATE_KEY = "wallet/eth/app/main/private_key";
  private static final String ADDRESS = "wallet/eth/app/main/address";
  private static final int KEY_BYTES = 32;

  void addTo(CapsuleServer server) {
    add(
        server,
        "GET",
        "address",
        (wallet, request) -> wallet.answer().put("instance_wallet", instance.address()));
    add(server, "POST", "sign", (wallet, request) -> wallet.sign(request).response());
    add(server, "POST", "sign-tx", (wallet, request) -> wallet.signTransaction(request).response());
  }

  private void add(
      CapsuleServer server,
      String method,
      String name,
      BiFunction<CapsuleWallet, JsonNode, ObjectNode> operation) {
    server.serve(
        method,
        "/v1/app-wallet/" + name,
        body -> {
          CapsuleWallet wallet;
          try {
            wallet = new CapsuleWallet(load());
          } catch (IllegalArgumentException | CallException | KmsException e) {
            return Response.unavailable("App wallet service unavailable: " + e.getMessage());
          }
          // The runtime reports 0 for every app.
          return Response.json(
              200, operation.apply(wallet, CapsuleServer.parse(body)).put("app_id", 0));
        });
  }

  /** Synchronized, so that no request sees only one of the two values that another is writing. */
  private synchronized Credentials load() {
    Optional<byte[]> key = kms.read(PRIVATE_KEY);
    Optional<byte[]> address = kms.read(ADDRESS);
    if (key.isEmpty() && address.isEmpty()) {
      return create();
    }
    Credentials wallet = credentials(key.orElseThrow(() -> incomplete("private key")));
    String saved = text(address.orElseThrow(() -> incomplete("address"))).strip();
    if (!wallet.getAddress().equalsIgnoreCase(saved.startsWith("0x") ? saved : "0x" + saved)) {
      throw new IllegalArgumentException(
          "app wallet unavailable: KMS address does not match local address "
              + wallet.getAddress());
    }
    return wallet;
  }

  /** The runtime picks a random key. This one follows the instance's, so that a seed fixes it. */
  private Credentials create() {
    byte[] key = Hash.sha3(utf8("app wallet of " + instance.walletPrivateKey()));
    Credentials wallet = credentials(key);
    kms.write(PRIVATE_KEY, key);
    kms.write(ADDRESS, utf8(wallet.getAddress()));
    return wallet;
  }

  /** The runtime also accepts a key that was stored as hex text. */
  private static Credentials credentials(byte[] key) {
    if (key.length != KEY_BYTES && !text(key).matches("(0x)?\\p{XDigit}{64}")) {
      throw new IllegalArgumentException("invalid KMS app wallet key length");
    }
    return Credentials.create(
        ECKeyPair.create(key.length == KEY_BYTES ? key : Hex.decode(text(key))));
  }

  private static IllegalArgumentException incomplete(String part) {
    return new IllegalArgumentException(
        "KMS app wallet is incomplete: missing " + part + " record");
  }

  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.UTF_8);
  }
}
