package io.novakms.cli;

import io.novakms.crypto.StrictJson;
import io.novakms.devnet.DevChain;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import tools.jackson.databind.JsonNode;

/** Deployed contracts, and app 2 with the versions v1 and v2 and one instance of v1. */
abstract class WithAppOnAnvil extends OnAnvil {
  Path keys;
  String wallet;

  @BeforeEach
  void registerTheApp() {
    deploy().ok();
    change("enroll", "v1", "--new-app").ok();
    keys = directory.resolve("shop");
    wallet = shell.run("init-app", keys, "--json").json().path("wallet").asString();
    change("register", "--app=2", "--identity", keys, "--url=https://shop.example").ok();
    change("enroll", "v2", "--app=2").ok();
  }

  /** Registers an instance with new keys, and returns its wallet. */
  String register(String name, int app, Object version) {
    Path more = directory.resolve(name);
    String added = shell.run("init-app", more, "--json").json().path("wallet").asString();
    String url = "https://" + name + ".example";
    change("register", "--app", app, "--identity", more, "--version", version, "--url", url).ok();
    return added;
  }

  /** Returns what {@code registry apps} says about one app. */
  JsonNode app(int id) {
    return shell.run("registry", "apps", "--app", id, "--json").json().at("/apps/0");
  }

  /** Sends the transactions that a command without a key has printed, as the owner's wallet. */
  void sendPrinted(String printed) {
    printed
        .lines()
        .map(StrictJson::value)
        .forEach(
            unsigned ->
                chain.call(
                    "eth_sendTransaction",
                    Map.of(
                        "from", DevChain.OWNER.address(),
                        "to", unsigned.path("to").asString(),
                        "data", unsigned.path("data").asString(),
                        "gas", "0x200000")));
  }
}
