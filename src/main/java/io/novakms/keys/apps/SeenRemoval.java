package io.novakms.keys.apps;

import io.novakms.crypto.JsonMappers;
import io.novakms.model.AppId;
import io.novakms.model.Wallet;
import io.novakms.registry.Removal;
import io.novakms.registry.rpc.ChainBlock;
import io.novakms.sync.lookup.UndecidedException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * An entry of an app's record of removals, and its stored form, which later releases must be able
 * to read.
 *
 * @param soleWitness the only member that has seen it; empty once a second one has, or if that
 *     member had several providers or no other member
 */
record SeenRemoval(Removal removal, Optional<Wallet> soleWitness) {
  private static final String REMOVALS = "removals";
  private static final String WITNESS = "sole_witness";

  static byte[] encode(List<SeenRemoval> entries) {
    ObjectNode json = JsonMappers.DEFAULT.createObjectNode();
    ArrayNode list = json.putArray(REMOVALS);
    entries.forEach(entry -> entry.write(list.addObject()));
    return json.toString().getBytes(StandardCharsets.UTF_8);
  }

  /** Throws {@link UndecidedException} for a malformed record, which must not count as empty. */
  static List<SeenRemoval> decode(byte[] value) {
    try {
      JsonNode list = JsonMappers.DEFAULT.readTree(value).required(REMOVALS);
      return list.valueStream().map(SeenRemoval::read).toList();
    } catch (JacksonException | IllegalArgumentException | DateTimeException e) {
      throw new UndecidedException("this node cannot read the app's removals: try another node");
    }
  }

  private void write(ObjectNode json) {
    json.put("app", removal.app().toString())
        .put("subject", removal.subject())
        .put("since", removal.since().toString())
        .put("wallet", removal.wallet().address())
        .put("block", removal.block().number())
        .put("hash", removal.block().hash())
        .put("time", removal.block().timestamp().getEpochSecond());
    soleWitness.ifPresent(member -> json.put(WITNESS, member.address()));
  }

  private static SeenRemoval read(JsonNode json) {
    ChainBlock block =
        new ChainBlock(
            Long.parseLong(text(json, "block")),
            text(json, "hash"),
            Instant.ofEpochSecond(Long.parseLong(text(json, "time"))));
    return new SeenRemoval(
        new Removal(
            AppId.parse(text(json, "app")),
            text(json, "subject"),
            new BigInteger(text(json, "since")),
            Wallet.parse(text(json, "wallet")),
            block),
        Optional.ofNullable(json.get(WITNESS)).map(member -> Wallet.parse(member.asString(""))));
  }

  private static String text(JsonNode json, String field) {
    return json.required(field).asString("");
  }
}
