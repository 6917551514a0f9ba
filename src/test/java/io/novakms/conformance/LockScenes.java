package io.novakms.conformance;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Base64;
import java.util.List;
import tools.jackson.databind.node.ObjectNode;

/** Keys that the nodes refuse although they exist. */
final class LockScenes {
  private static final String GROUP = "locks";
  private static final String TEXT = "4111 1111";
  private static final String ROW = "cards/17";

  private LockScenes() {}

  static List<Scene> all() {
    return List.of(
        new Scene(
            GROUP,
            "a key is disabled",
            true,
            "Report a sealed 403 key_disabled. Every node would repeat it.",
            stage -> {
              stage.cluster().node(0).disable(stage.app(), "agent");
              derive(stage, "agent").isError("key_disabled");
              derive(stage, "other").done();
            }),
        new Scene(
            GROUP,
            "the app has a minimum generation",
            true,
            "Learn the latest generation by deriving nova-kms/version, which is never refused.",
            LockScenes::encryptsUnderAMinimum),
        new Scene(
            GROUP,
            "the app is newer than the rotation",
            false,
            "Send default_generation if the caller names no generation.",
            stage -> {
              stage.beginAsNewApp();
              derive(stage, "wallet").isError("refused");
              ObjectNode zero = NaiveClient.object().put("do", "derive_generation");
              stage
                  .ask(
                      zero.put("path", "p")
                          .put("context", "")
                          .put("length", 32)
                          .put("generation", 0))
                  .done();
            }));
  }

  private static void encryptsUnderAMinimum(Stage stage) {
    byte[] salt = new byte[ReferenceCiphertext.SALT_BYTES];
    byte[] old = new ReferenceCiphertext(2, 0).encrypt(stage, salt, TEXT, ROW);
    stage.cluster().node(0).setMinimum(stage.app(), 1);

    byte[] sealed = stage.ask(call("encrypt", TEXT.getBytes(UTF_8))).bytes("value");

    stage.ask(call("decrypt", sealed)).isValue(TEXT);
    stage.ask(call("decrypt", old)).isError("generation_retired");
  }

  private static Reply derive(Stage stage, String path) {
    return stage.ask("derive", "path", path, "context", "", "length", "32");
  }

  private static ObjectNode call(String name, byte[] value) {
    ObjectNode request = NaiveClient.object().put("do", name).put("associated_data", ROW);
    return request.put("value", Base64.getEncoder().encodeToString(value));
  }
}
