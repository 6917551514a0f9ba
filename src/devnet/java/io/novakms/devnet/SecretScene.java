package io.novakms.devnet;

import static io.novakms.devnet.SceneChecks.await;
import static io.novakms.devnet.SceneChecks.require;

import io.novakms.caller.CallException;
import io.novakms.caller.ClusterCaller;
import io.novakms.caller.NodeCaller;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.StrictJson;
import io.novakms.crypto.WalletKey;
import io.novakms.model.AppId;
import io.novakms.model.Hex;
import io.novakms.model.SecretName;
import io.novakms.peer.PeerHttp;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * An app's owner sets a secret before the app has started. The app then reads it through its
 * Capsule runtime, which asks the first node, while the owner used the last one.
 */
final class SecretScene {
  private static final SecretName NAME = new SecretName("openai.key");
  private static final Duration TIMEOUT = Duration.ofSeconds(15);

  private final Devnet devnet;
  private final Duration patience;
  private final Progress out;
  private final AppHttp http;
  private final String value =
      Base64.getEncoder().encodeToString("sk-example".getBytes(StandardCharsets.UTF_8));

  /** Prepares the scene. Each step may take up to {@code patience}. */
  SecretScene(Devnet devnet, Duration patience, Progress out) {
    this.devnet = devnet;
    this.patience = patience;
    this.out = out;
    this.http = AppHttp.trusting(devnet.certificateAuthority(), TIMEOUT);
  }

  /**
   * Plays the scene.
   *
   * @throws SceneException if a step fails
   */
  void play() {
    CryptoProviders crypto = CryptoProviders.available();
    WalletKey owner = WalletKey.of(Hex.decode(DevChain.OWNER_PRIVATE_KEY), crypto);
    DevnetNode last = devnet.nodes().get(devnet.nodes().size() - 1);
    AppId app = devnet.chain().registerApp("agent", Optional.empty(), Optional.empty());

    await(() -> set(app, owner, last) == 200, patience, "the owner cannot set a secret");
    out.say(
        "the owner of app "
            + app
            + ", which has not started, sets the secret '"
            + NAME
            + "' on "
            + last.name());
    require(set(app, WalletKey.generate(crypto), last) == 403, "another wallet is not refused");
    out.say("another wallet tries the same, and is refused");

    URI runtime = devnet.addInstance(app).capsule().url();
    await(() -> value.equals(read(runtime)), patience, "the app cannot read its secret");
    out.say("app " + app + " starts, and reads the secret through its Capsule runtime");
  }

  /** Returns the HTTP status. */
  private int set(AppId app, WalletKey wallet, DevnetNode node) {
    ObjectNode request = JsonNodeFactory.instance.objectNode();
    request.put("name", NAME.text()).put("value", value).put("id", UUID.randomUUID().toString());
    try {
      new ClusterCaller(
              List.of(NodeCaller.asPerson(NodeContact.of(node).address(), wallet, http)),
              checked -> {})
          .call("POST", "/apps/" + app + "/secrets/set", Optional.of(request));
      return 200;
    } catch (CallException e) {
      return e.status();
    }
  }

  private String read(URI runtime) {
    byte[] body = ("{\"key\":\"" + NAME.key() + "\"}").getBytes(StandardCharsets.UTF_8);
    PeerHttp.Request request =
        new PeerHttp.Request(
            runtime.resolve("/v1/kms/kv/get"),
            Map.of("Content-Type", "application/json"),
            Optional.of(body));
    PeerHttp.Answer response = http.send(request, patience);
    return response.status() == 200
        ? StrictJson.object(new String(response.body(), StandardCharsets.UTF_8))
            .path("value")
            .asString()
        : "";
  }
}
