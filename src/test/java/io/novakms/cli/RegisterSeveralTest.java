package io.novakms.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** {@code registry register} with several identities, on a real EVM. */
@Tag("ci")
class RegisterSeveralTest extends WithAppOnAnvil {
  @Test
  void nodesAreRegisteredAfterOneConfirmationButMoveOnlyOneAtATime() throws IOException {
    change("enroll", "1.0").ok();
    Path a = node("a");
    Path b = node("b");

    JsonNode result =
        shell.typing("yes").run("registry", "register", "--identity", a, b, "--json").json();

    assertThat(result.findValuesAsString("url"))
        .containsExactly("https://a.example", "https://b.example");
    change("enroll", "1.1").ok();
    assertThat(change("register", "--identity", a, b, "--version=2").err())
        .contains("one node at a time", "Nothing was sent");
  }

  @Test
  void appsInstanceDoesNotBecomeAMemberThroughTheIdOfTheKms() {
    change("enroll", "1.0").ok();

    assertThat(change("register", "--app=1", "--identity", instance("temporary")).err())
        .contains("is the KMS itself", "Nothing was sent");
  }

  @Test
  void registeredWalletIsSkippedAndMovesOnlyIfAVersionIsNamed() {
    Path added = instance("added");

    JsonNode first =
        change("register", "--app=2", "--identity", keys, "--identity", added, "--json").json();
    JsonNode second =
        change("register", "--app=2", "--identity", keys, added, "--version=2", "--json").json();

    assertThat(first.path("transactions")).hasSize(1);
    assertThat(first.findValuesAsString("version_id")).containsExactly("1", "2");
    assertThat(second.path("transactions")).hasSize(2);
    assertThat(second.findValuesAsString("version_id")).containsExactly("2", "2");
  }

  @Test
  void nothingIsSentIfOneIdentityIsWrong() throws IOException {
    change("enroll", "other", "--new-app").ok();
    Path good = instance("good");
    long before = transactions();

    assertThat(refusal(good, keys)).contains("of app 2 and not of app 3");
    assertThat(refusal(good, good.resolve("identity.json"))).contains("the same wallet");
    assertThat(refusal(good, node("a"))).contains("both nodes and instances");
    assertThat(refusal(good, directory.resolve("missing"))).contains("missing");
    assertThat(change("register", "--identity", good, keys, "--url=https://a.example").err())
        .contains("a single --identity");
    assertThat(transactions()).isEqualTo(before);
  }

  private String refusal(Path first, Path second) {
    return change("register", "--app=3", "--identity", first, second).err();
  }

  private Path instance(String name) {
    shell.run("init-app", directory.resolve(name)).ok();
    return directory.resolve(name);
  }

  private Path node(String name) throws IOException {
    Path file = instance(name).resolve("identity.json");
    String url = "{\"url\": \"https://" + name + ".example\",";
    return Files.writeString(file, Files.readString(file).replace("{", url));
  }
}
