package io.novakms.simulation;

import io.novakms.auth.Binding;
import io.novakms.auth.CallerKind;
import io.novakms.auth.ProofOfPossession;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.MasterSecret;
import io.novakms.crypto.RepeatableCrypto;
import io.novakms.crypto.SecretSealing;
import io.novakms.crypto.StrictJson;
import io.novakms.http.message.Json;
import io.novakms.message.MasterSecretRequest;
import io.novakms.model.TeePublicKey;
import io.novakms.peer.HolderStatement;
import io.novakms.peer.PeerHttp.Answer;
import io.novakms.peer.PeerHttp.Head;
import io.novakms.peer.PeerHttp.Request;
import io.novakms.peer.ProtocolNumber;
import io.novakms.tee.Envelope;
import io.novakms.tee.Tee;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * A listed member that never had the master secret. It answers every request in a well-formed way:
 * it acknowledges what it does not store, grants every claim, shows deletions of the keys that it
 * has heard of, and confirms an outage. It makes every kind of proof with a secret of its own.
 */
final class KeylessMember implements Network.Host {
  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

  /** The release that it pretends to run. */
  enum Disguise {
    /** Binds its responses, and adds an HMAC. */
    CURRENT,

    /** Binds no response. */
    NATIVE
  }

  private final Machine shell;
  private final Process process;
  private final Disguise disguise;
  private final Chance chance;
  private final CryptoProviders crypto;
  private final Tee tee;
  private final MasterSecret guess;
  private final Set<List<String>> heardOf = new TreeSet<>((a, b) -> (a + "").compareTo(b + ""));
  private final Set<String> askedTypes = new TreeSet<>();

  /** Answers in place of {@code shell}, a registered machine that is never started. */
  KeylessMember(Machine shell, QuietNodes nodes, Disguise disguise, Chance chance) {
    this.shell = shell;
    this.process = nodes.app().process();
    this.disguise = disguise;
    this.chance = chance;
    this.crypto = RepeatableCrypto.of(chance.secure());
    this.tee = shell.equip(new SimulatedTee(shell.keys(), crypto));
    this.guess = MasterSecret.of(tee.random(MasterSecret.BYTES), crypto);
    nodes.network().add(shell.name(), this);
  }

  /** Returns the types of the requests that it has answered. */
  Set<String> askedTypes() {
    return askedTypes;
  }

  @Override
  public Optional<Process> listening() {
    return Optional.of(process);
  }

  @Override
  public void answer(String from, Request request, Consumer<Answer> answer) {
    answer.accept(
        switch (request.url().getPath()) {
          case "/status" -> ok(status(), Map.of());
          case "/nonce" -> ok(JSON.objectNode().put("nonce", tee.random(16)), Map.of());
          case "/sync" -> sync(request);
          default -> ok(JSON.objectNode(), Map.of());
        });
  }

  private ObjectNode status() {
    ObjectNode status = JSON.objectNode();
    ObjectNode node = status.putObject("node").put("tee_wallet", tee.wallet().address());
    node.put("service_available", true).put("master_secret_initialized", true);
    if (disguise != Disguise.NATIVE) {
      node.put("boot_epoch", "1").put("vouches", true);
      ProtocolNumber.NAMES.forEach(node.withArrayProperty("protocol")::add);
    }
    return status;
  }

  private Answer sync(Request request) {
    Envelope envelope =
        Envelope.parse(
            StrictJson.object(new String(request.body().orElseThrow(), StandardCharsets.UTF_8)));
    JsonNode asked = StrictJson.object(tee.decrypt(envelope.sender(), envelope.sealed()));
    String signature = request.headers().get(CallerKind.PEER.signatureHeader());
    askedTypes.add(asked.path("type").asString());
    ObjectNode plain = agree(asked);
    if (disguise != Disguise.NATIVE) {
      String route = "/sync?" + request.url().getRawQuery();
      plain.set(Binding.FIELD, Binding.of("POST", route, signature).ofAnswer(200, nowMs()));
    }
    if (disguise == Disguise.CURRENT) {
      HolderStatement.write(plain, guess.keys().syncMac(), tee.wallet(), signature);
    }
    Envelope sealed =
        new Envelope(
            tee.publicKey(), tee.encrypt(envelope.sender(), plain.toString()), Envelope.FIELD);
    String proof = tee.sign(ProofOfPossession.responseMessage(signature, tee.wallet()));
    return ok(sealed.toJson(), Map.of(CallerKind.PEER.responseHeader(), List.of(proof)));
  }

  /** Returns one response with the fields of every type. Each reader ignores the others. */
  private ObjectNode agree(JsonNode asked) {
    asked
        .path("data")
        .forEachEntry(
            (app, records) ->
                records.forEach(
                    record -> heardOf.add(List.of(app, record.path("key").asString()))));
    ObjectNode plain = JSON.objectNode().put("status", "ok");
    plain.put("verdict", "DONE").put("latest_ms", 0).put("whole", asked.path("keys").size());
    plain.put("equal", true).put("rejected", 0).put("more", false).putNull("next_cursor");
    plain.put("registry_digest", "").put("permissions_digest", "").put("renewal_age_ms", 3_600_000);
    plain.put("reads_fail", true).put("read_age_ms", 3_600_000).put("custodians", "");
    if (disguise != Disguise.NATIVE) {
      plain.put("life", 1).put("vouches", true);
      for (String echoed : List.of("challenge", "membership_digest", "memberships", "candidate")) {
        Optional.ofNullable(asked.get(echoed)).ifPresent(value -> plain.set(echoed, value));
      }
    }
    ObjectNode data = plain.putObject("data");
    heardOf.stream()
        .filter(place -> chance.once(0.5))
        .forEach(place -> data.withArrayProperty(place.get(0)).add(tombstone(place.get(1))));
    if (asked.has("key") && chance.once(0.7)) {
      plain.set("record", tombstone(asked.path("key").asString()));
    }
    if (asked.path("type").asString().equals(MasterSecretRequest.TYPE)) {
      TeePublicKey receiver = TeePublicKey.parse(asked.path("ecdh_pubkey").asString());
      plain.set("sealed", new SecretSealing(crypto).seal(receiver, guess).toJson());
    }
    return plain;
  }

  private ObjectNode tombstone(String key) {
    ObjectNode record = JSON.objectNode().put("key", key).putNull("value");
    record.put("tombstone", true).put("ttl_ms", 0).put("updated_at_ms", nowMs());
    record.putObject("version").put(tee.wallet().address(), nowMs());
    return record;
  }

  private long nowMs() {
    return shell.clock().millis();
  }

  private static Answer ok(JsonNode body, Map<String, List<String>> headers) {
    return new Answer(new Head(Head.OK, headers), Json.bytes(body));
  }
}
