package io.novakms.dev;

import io.novakms.caller.NodeAddress;
import io.novakms.crypto.InsecureSecretAccess;
import io.novakms.crypto.MasterSecret;
import io.novakms.crypto.SigningKey;
import io.novakms.crypto.WalletKey;
import io.novakms.model.Hex;
import io.novakms.tool.Safeguards;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Describes a development cluster in JSON, for test harnesses (docs/guide/develop.md). */
record DevDescription(
    NodeAddress node, URI rpc, MasterSecret secret, Path settingsFile, Path ownerKeyFile) {
  private static final String CLIENT = "NOVA_KMS_CLIENT_";

  ObjectNode json(WalletKey owner, List<DevApp> apps) {
    ObjectNode json =
        JsonNodeFactory.instance
            .objectNode()
            .put("url", node.url().toString())
            .put("rpc_url", rpc.toString())
            .put("chain_id", DevContracts.CHAIN_ID)
            .put("app_registry", DevContracts.APP_REGISTRY.address())
            .put("kms_registry", DevContracts.KMS_REGISTRY.address())
            .put("kms_app_id", DevContracts.KMS_APP.value())
            .put("master_secret_hash", Hex.encodePrefixed(secret.hash().bytes()))
            .put("cluster_key", clusterKey())
            .put("latest_generation", secret.generation())
            .put("settings_file", settingsFile.toString());
    json.putArray("nodes")
        .addObject()
        .put("name", "node-1")
        .put("url", node.url().toString())
        .put("wallet", node.wallet().address())
        .put("teePubkey", node.publicKey().hex());
    json.putObject("owner")
        .put("wallet", owner.wallet().address())
        .put("private_key", Hex.encodePrefixed(InsecureSecretAccess.bytes(owner)))
        .put("key_file", ownerKeyFile.toString());
    ArrayNode all = json.putArray("apps");
    apps.forEach(app -> describe(app, all.addObject()));
    return json.set("env", environment(apps.get(0)));
  }

  private void describe(DevApp app, ObjectNode json) {
    WalletKey wallet = app.keys().walletKey();
    json.put("app_id", app.id().value())
        .put("wallet", wallet.wallet().address())
        .put("tee_pubkey", app.keys().envelopeKeys().publicKey().hex())
        .put("wallet_private_key", Hex.encodePrefixed(InsecureSecretAccess.bytes(wallet)))
        .put("tee_private_key", Hex.encode(InsecureSecretAccess.pkcs8(app.keys().envelopeKeys())))
        .put("wallet_key_file", app.files().wallet().toString())
        .put("tee_key_file", app.files().tee().toString())
        .put("capsule_url", app.capsuleUrl().toString())
        .put("attested_measurement", app.image().codeMeasurement())
        .put("attested_signer", "0x" + app.image().pcr8())
        .set("env", environment(app));
  }

  private String clusterKey() {
    try (SigningKey key = secret.keys().clusterKey()) {
      return key.address().orElseThrow().address();
    }
  }

  private ObjectNode environment(DevApp app) {
    return JsonNodeFactory.instance
        .objectNode()
        .put(CLIENT + "VIA", "nodes")
        .put(CLIENT + "RPC_URL", rpc.toString())
        .put(CLIENT + "REGISTRY", DevContracts.APP_REGISTRY.address())
        .put(CLIENT + "KMS_APP_ID", DevContracts.KMS_APP.toString())
        .put(CLIENT + "CAPSULE_URL", app.capsuleUrl().toString())
        .put(Safeguards.DEV_PIN, clusterKey())
        // Without these two, the platform's SDK sends its requests to a public mock.
        .put("CAPSULE_RUNTIME_API_BASE_URL", app.capsuleUrl().toString())
        .put("ODYN_API_BASE_URL", app.capsuleUrl().toString())
        .put("NOVA_KMS_SETTINGS", settingsFile.toString())
        .put("NOVA_KMS_KEY_FILE", ownerKeyFile.toString())
        .put("NOVA_KMS_APP_KEYS", app.files().directory().toString());
  }
}
