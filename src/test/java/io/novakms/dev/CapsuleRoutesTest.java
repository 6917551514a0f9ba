package io.novakms.dev;

import static io.novakms.dev.DevHttp.get;
import static io.novakms.dev.DevHttp.post;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.Eip191;
import io.novakms.model.Hex;
import java.math.BigInteger;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.security.SignatureException;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.web3j.crypto.Credentials;
import org.web3j.crypto.Hash;
import org.web3j.crypto.Sign;
import org.web3j.crypto.SignedRawTransaction;
import org.web3j.crypto.TransactionDecoder;
import org.web3j.crypto.TransactionEncoder;
import org.web3j.crypto.transaction.type.Transaction1559;
import tools.jackson.databind.JsonNode;

/**
 * Drives every route of an app's Capsule API with the requests of the platform's Python SDK ({@code
 * nova_python_sdk/capsule_runtime.py} in sparsity-xyz/nova-app-template). Each test names the place
 * that it follows in the runtime's source. That is sparsity-xyz/nova-enclave-capsule, read under
 * its former name enclaver, where {@code capsule_api.rs} is {@code api.rs}.
 */
class CapsuleRoutesTest {
  private static final String TO = "0x" + "aa".repeat(20);
  private static final String FEES =
      "'kind':'structured','chain_id':'0x14a34','nonce':'0x0','max_priority_fee_per_gas':'0x1',"
          + "'max_fee_per_gas':'0x77359400','gas_limit':'0x5208'";
  private static final String TRANSFER = FEES + ",'to':'" + TO + "','value':'0x5','data':'0x'";

  private static DevCluster cluster;
  private static URI capsule;
  private static String instance;

  @BeforeAll
  static void start() {
    cluster = new DevSetup().withApps(3).start();
    capsule = cluster.apps().get(0).capsuleUrl();
    instance = cluster.apps().get(0).keys().walletKey().wallet().address();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  /** {@code handle_eth_address} and {@code handle_random}. */
  @Test
  void reportsTheWalletAndRandomBytes() {
    assertThat(ok(get(capsule, "/v1/eth/address")).path("address").asString()).isEqualTo(instance);
    assertThat(ok(get(capsule, "/v1/random")).path("random_bytes").asString())
        .matches("0x[0-9a-f]{64}");
  }

  /** {@code handle_encryption_*} and {@code handle_attestation}. */
  @Test
  void encryptsDecryptsAndAttestsItsKey() {
    JsonNode key = ok(get(capsule, "/v1/encryption/public_key"));
    String client = "'client_public_key':" + key.get("public_key_der");

    JsonNode sealed = call("/v1/encryption/encrypt", "{'plaintext':'hi'," + client + "}");
    String envelope =
        "{'nonce':'0x%s','encrypted_data':'0x%s',%s}"
            .formatted(
                sealed.get("nonce").asString(), sealed.get("encrypted_data").asString(), client);

    assertThat(call("/v1/encryption/decrypt", envelope).path("plaintext").asString())
        .isEqualTo("hi");
    String request = "{'nonce':'','public_key':" + key.get("public_key_pem") + "}";
    assertThat(post(capsule, "/v1/attestation", request).body()).contains(instance);
  }

  /** {@code handle_eth_sign}: the nonce is the signed hash, and the key is the wallet's, in DER. */
  @Test
  void signsAMessageWithAnAttestationOnlyIfAsked() {
    JsonNode plain = call("/v1/eth/sign", "{'message':'hi','include_attestation':false}");
    JsonNode attested = call("/v1/eth/sign", "{'message':'hi','include_attestation':true}");

    assertThat(signer("hi", plain)).isEqualTo(instance);
    assertThat(plain.get("attestation").isNull()).isTrue();
    String point = ok(get(capsule, "/v1/eth/address")).get("public_key").asString().substring(2);
    assertThat(Hex.encode(document(attested)))
        .contains(Hex.encode(Sign.getEthereumMessageHash("hi".getBytes(UTF_8))))
        .contains("2b8104000a034200" + point);
    assertThat(new String(document(attested), ISO_8859_1)).contains(instance);
  }

  /** {@code handle_eth_sign_tx}: the nonce of the attestation is the transaction's hash. */
  @Test
  void signsATransactionAsWeb3jDoes() throws SignatureException {
    JsonNode response =
        call("/v1/eth/sign-tx", "{'include_attestation':true,'payload':{" + TRANSFER + "}}");

    String raw = response.get("raw_transaction").asString();
    Credentials key =
        Credentials.create(cluster.description().at("/apps/0/wallet_private_key").asString());
    assertThat(decoded(response).getFrom()).isEqualTo(instance);
    assertThat(decoded(response).getValue()).isEqualTo(5);
    assertThat(Hex.decode(raw)).isEqualTo(TransactionEncoder.signMessage(decoded(response), key));
    assertThat(response.get("transaction_hash").asString()).isEqualTo(Hash.sha3(raw));
    assertThat(Hex.encode(document(response))).contains(Hash.sha3(raw).substring(2));
  }

  /** {@code parse_scalar_hex} in {@code eth_tx.rs}. */
  @Test
  void numberWithoutAPrefixIsHex() {
    assertThat(decoded(signed(FEES + ",'to':'" + TO + "','value':'1000'")).getValue())
        .isEqualTo(4096);
  }

  /** {@code StructuredTxPayload}. */
  @ParameterizedTest
  @ValueSource(strings = {"", ",'to':null"})
  void recipientValueAndDataAreOptional(String recipient) throws SignatureException {
    SignedRawTransaction creation = decoded(signed(FEES + recipient));

    assertThat(creation.getTo()).isEqualTo("0x");
    assertThat(creation.getValue()).isEqualTo(BigInteger.ZERO);
    assertThat(creation.getData()).isEmpty();
    assertThat(creation.getFrom()).isEqualTo(instance);
  }

  /** {@code AccessListInput}, and {@code from_raw_payload} in {@code eth_tx.rs}. */
  @Test
  void rawPayloadGivesTheSameTransactionAsItsFields() throws SignatureException {
    String slot = "0x" + "00".repeat(31) + "01";
    JsonNode structured =
        signed(
            TRANSFER
                + ",'access_list':[{'address':'%s','storage_keys':['%s']}]".formatted(TO, slot));
    String unsigned = Hex.encodePrefixed(TransactionEncoder.encode(decoded(structured)));

    assertThat(decoded(structured).getFrom()).isEqualTo(instance);
    assertThat(((Transaction1559) decoded(structured).getTransaction()).getAccessList())
        .singleElement()
        .satisfies(entry -> assertThat(entry.getStorageKeys()).isEqualTo(List.of(slot)));
    assertThat(signed("'kind':'raw_rlp','raw_payload':'" + unsigned + "'")).isEqualTo(structured);
  }

  /** {@code handle_eth_sign}, {@code eth_tx.rs}, {@code nova_kms.rs} and {@code s3.rs}. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "eth/sign | {'message':''} | Message cannot be empty",
        "eth/sign-tx | {'payload':{'kind':'structured','chain_id':'0x0'}} | chain_id cannot be zero",
        "eth/sign-tx | {'payload':{" + FEES + ",'to':''}} | address must be 20 bytes, found 0",
        "eth/sign-tx | {'payload':{'kind':'raw_rlp','raw_payload':'0x'}} | raw payload is empty",
        "eth/sign-tx | {'payload':{'kind':'raw_rlp','raw_payload':'0x01c0'}}"
            + " | raw payload must start with 0x02",
        "eth/sign-tx | {'payload':{'kind':'raw_rlp','raw_payload':'0x02c0'}}"
            + " | expected 9 fields in EIP-1559 payload, found 0",
        "eth/sign-tx | {'payload':{'kind':'raw_rlp','raw_payload':'0x02c90180808080808080c000'}}"
            + " | raw payload has bytes after its RLP list",
        "eth/sign-tx | {'payload':{'kind':'raw_rlp','raw_payload':'0x02c90180808080808080c0ff'}}"
            + " | raw payload is not valid RLP",
        "app-wallet/sign-tx | {'payload':{'chainId':1}} | missing field `kind`",
        "kms/derive | {'path':' '} | KMS derive path cannot be empty",
        "kms/derive | {'path':'wallet/eth/app/x'}"
            + " | KMS derive path is reserved and cannot be requested by app",
        "kms/kv/get | {'key':''} | KMS KV key cannot be empty",
        "kms/kv/put | {'key':'k','value':''} | KMS KV value cannot be empty",
        "kms/kv/delete | {'key':''} | KMS KV key cannot be empty",
        "s3/get | {'key':'a/../b'} | Invalid key: path traversal or absolute path not allowed",
        "s3/list | {'prefix':'/'} | Invalid key: path traversal or absolute path not allowed",
        "s3/put | {'key':'k','value':'aGk'} | Invalid base64 value"
      })
  void refusesInTheWordsOfTheRuntime(String route, String request, String message) {
    HttpResponse<String> response = post(capsule, "/v1/" + route, request);

    assertThat(response.statusCode()).isEqualTo(400);
    assertThat(response.body()).isEqualTo(message);
  }

  /** {@code handle_derive} and {@code handle_kv_*} in {@code nova_kms.rs}. */
  @Test
  void derivesAndStores() {
    JsonNode derived = call("/v1/kms/derive", "{'path':'p','context':'','length':16}");
    call("/v1/kms/kv/put", "{'key':'k','value':'aGk=','ttl_ms':0}");

    assertThat(Base64.getDecoder().decode(derived.get("key").asString())).hasSize(16);
    assertThat(call("/v1/kms/kv/get", "{'key':'k'}").path("value").asString()).isEqualTo("aGk=");
    assertThat(call("/v1/kms/kv/delete", "{'key':'k'}").path("success").asBoolean()).isTrue();
  }

  /** {@code resolve_app_wallet_material} and {@code write_app_wallet_record}. */
  @Test
  void appWalletIsStoredAtTheNodeAndSigns() throws SignatureException {
    JsonNode wallet = ok(get(capsule, "/v1/app-wallet/address"));
    String address = wallet.get("address").asString();

    assertThat(wallet.get("instance_wallet").asString()).isEqualTo(instance).isNotEqualTo(address);
    assertThat(wallet.get("app_id").intValue()).isZero();
    assertThat(stored("address")).asString(UTF_8).isEqualTo(address);
    assertThat(Credentials.create(Hex.encode(stored("private_key"))).getAddress())
        .isEqualTo(address);
    assertThat(signer("hi", call("/v1/app-wallet/sign", "{'message':'hi'}"))).isEqualTo(address);
    JsonNode transaction =
        call("/v1/app-wallet/sign-tx", "{'include_attestation':true,'payload':{" + TRANSFER + "}}");
    assertThat(decoded(transaction).getFrom()).isEqualTo(address);
    assertThat(transaction.has("attestation")).isFalse();
  }

  /** {@code resolve_app_wallet_material} and {@code decode_kms_private_key_hex}. */
  @Test
  void appWalletIsNeverReplacedAndMayBeImported() {
    URI other = cluster.apps().get(1).capsuleUrl();
    String key = "0x" + "11".repeat(32);
    String address = Credentials.create(key).getAddress();

    store(other, "address", TO);
    HttpResponse<String> incomplete = get(other, "/v1/app-wallet/address");
    assertThat(incomplete.statusCode()).isEqualTo(503);
    assertThat(incomplete.headers().firstValue("Retry-After")).contains("10");
    assertThat(incomplete.body()).startsWith("App wallet service unavailable: ");

    ok(post(other, "/v1/kms/kv/delete", "{'key':'wallet/eth/app/main/address'}"));
    store(other, "private_key", key);
    store(other, "address", address);
    assertThat(ok(get(other, "/v1/app-wallet/address")).get("address").asString())
        .isEqualTo(address);
  }

  /** {@code handle_get}, {@code handle_put} and {@code handle_delete} in {@code s3.rs}. */
  @Test
  void objectsBelongToOneApp() {
    call("/v1/s3/put", "{'key':'state.json','value':'e30=','content_type':'application/json'}");
    call("/v1/s3/put", "{'key':'State.json','value':''}");

    assertThat(call("/v1/s3/get", "{'key':'state.json'}"))
        .hasToString("{\"value\":\"e30=\",\"content_type\":\"application/json\"}");
    assertThat(call("/v1/s3/get", "{'key':'State.json'}")).hasToString("{\"value\":\"\"}");
    URI other = cluster.apps().get(1).capsuleUrl();
    assertThat(post(other, "/v1/s3/get", "{'key':'state.json'}").statusCode()).isEqualTo(404);
    for (int i = 0; i < 2; i++) {
      assertThat(call("/v1/s3/delete", "{'key':'state.json'}")).hasToString("{\"success\":true}");
    }
    assertThat(post(capsule, "/v1/s3/get", "{'key':'state.json'}").statusCode()).isEqualTo(404);
  }

  /** {@code handle_list} in {@code s3.rs}. */
  @Test
  void listsObjectsInPages() {
    URI app = cluster.apps().get(2).capsuleUrl();
    for (String key : List.of("d/3", "e", "d/1", "c", "d/2")) {
      ok(post(app, "/v1/s3/put", "{'key':'" + key + "','value':''}"));
    }

    JsonNode first = ok(post(app, "/v1/s3/list", "{'prefix':'d/','max_keys':2}"));
    String next = "{'prefix':'d/','continuation_token':" + first.get("continuation_token") + "}";

    assertThat(first.get("keys")).hasToString("[\"d/1\",\"d/2\"]");
    assertThat(first.get("is_truncated").asBoolean()).isTrue();
    assertThat(ok(post(app, "/v1/s3/list", next)))
        .hasToString("{\"keys\":[\"d/3\"],\"continuation_token\":null,\"is_truncated\":false}");
    assertThat(ok(post(app, "/v1/s3/list", "{}")).get("keys")).hasSize(5);
  }

  @Test
  void dataDirectoryKeepsTheObjectsAndTheAppWallet(@TempDir Path directory) {
    DevSetup options = new DevSetup().withData(directory);
    JsonNode wallet;
    try (DevCluster first = options.start()) {
      URI url = first.apps().get(0).capsuleUrl();
      ok(post(url, "/v1/s3/put", "{'key':'kept','value':'aGk='}"));
      wallet = ok(get(url, "/v1/app-wallet/address"));
    }

    try (DevCluster second = options.start()) {
      URI url = second.apps().get(0).capsuleUrl();
      assertThat(post(url, "/v1/s3/get", "{'key':'kept'}").body()).contains("aGk=");
      assertThat(ok(get(url, "/v1/app-wallet/address"))).isEqualTo(wallet);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"/v1/s3/head", "/v1/s3/get/more", "/v1/app-wallet/proof", "/"})
  void otherRoutesSayThatTheyAreNotEmulated(String path) {
    HttpResponse<String> response = post(capsule, path, "{}");

    assertThat(response.statusCode()).isEqualTo(501);
    assertThat(response.body()).contains(path, "not emulated");
  }

  private static JsonNode signed(String fields) {
    return call("/v1/eth/sign-tx", "{'payload':{" + fields + "}}");
  }

  private static SignedRawTransaction decoded(JsonNode response) {
    return (SignedRawTransaction)
        TransactionDecoder.decode(response.get("raw_transaction").asString());
  }

  private static byte[] document(JsonNode response) {
    return Base64.getDecoder().decode(response.get("attestation").asString());
  }

  private static String signer(String message, JsonNode response) {
    return new Eip191(CryptoProviders.available())
        .recover(message, response.get("signature").asString())
        .address();
  }

  private static byte[] stored(String part) {
    JsonNode found = call("/v1/kms/kv/get", "{'key':'wallet/eth/app/main/" + part + "'}");
    return Base64.getDecoder().decode(found.get("value").asString());
  }

  private static void store(URI app, String part, String text) {
    String value = Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
    String request = "{'key':'wallet/eth/app/main/%s','value':'%s'}".formatted(part, value);
    ok(post(app, "/v1/kms/kv/put", request));
  }

  private static JsonNode call(String path, String request) {
    return ok(post(capsule, path, request));
  }

  private static JsonNode ok(HttpResponse<String> response) {
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    return DevHttp.json(response);
  }
}
