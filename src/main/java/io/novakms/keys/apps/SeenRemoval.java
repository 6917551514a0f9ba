package io.novakms.keys.apps;

import io.novakms.model.AppId;
import io.novakms.model.Wallet;
import io.novakms.registry.Removal;
import io.novakms.registry.rpc.ChainBlock;
import java.math.BigInteger;
import java.time.Instant;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * An entry of an app's record of removals, and its stored form, which later releases must be able
 * to read.
 *
 * @param soleWitness the only member that has seen it; empty once a second one has, or if that
 *     member had several providers or no other member
 */
record SeenRemoval(Removal removal, Optional<Wallet> soleWitness) {
  private static final String WITNESS = "sole_witness";

  void write(ObjectNode json) {
    json.put("app", removal.app().toString())
        .put("subject", removal.subject())
        .put("since", removal.since().toString())
        .put("wallet", removal.wallet().address())
        .put("block", removal.block().number())
        .put("hash", removal.block().hash())
        .put("time", removal.block().timestamp().getEpochSecond());
    soleWitness.ifPresent(member -> json.put(WITNESS, member.address()));
  }

  static SeenRemoval read(JsonNode json) {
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
