package io.novakms.dev;

import static io.novakms.dev.DevHttp.post;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.caller.HttpTransport;
import io.novakms.caller.NodeAddress;
import io.novakms.dev.capsule.CapsuleEmulator;
import io.novakms.devnet.Capsules;
import io.novakms.model.KmsException;
import io.novakms.tee.TeeIdentity;
import io.novakms.testing.LocalServer;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** The emulator's KMS routes when no node succeeds. {@link DevClusterTest} has the other cases. */
class CapsuleKmsTest {
  private static final String PUT = "/v1/kms/kv/put";
  private static final String VALUE = "{'key':'k','value':'aGk='}";

  @AutoClose private final CapsuleEmulator capsule;
  @AutoClose private final HttpTransport transport = new HttpTransport(Optional.empty());

  CapsuleKmsTest() throws IOException {
    capsule = Capsules.start(Capsules.newIdentity());
  }

  @Test
  void answers400IfTheKmsIsNotConfigured() {
    HttpResponse<String> response = post(capsule.url(), PUT, VALUE);

    assertThat(response.statusCode()).isEqualTo(400);
    assertThat(response.body()).isEqualTo("KMS integration not configured");
  }

  @Test
  void answers503WithRetryAfterIfTheRegistryCannotBeRead() {
    capsule.useKms(
        () -> {
          throw new KmsException(KmsException.Kind.UNAVAILABLE, "no answer");
        },
        transport);

    HttpResponse<String> response = post(capsule.url(), PUT, VALUE);

    assertThat(response.statusCode()).isEqualTo(503);
    assertThat(response.headers().firstValue("Retry-After")).contains("10");
  }

  @Test
  void notFoundFromOneFrontOutweighsTheErrorsOfOtherNodes() throws IOException {
    try (LocalServer front = LocalServer.http().route("/busy", 503, "{}").start()) {
      URI base = front.url();
      NodeAddress busy = node(base + "/busy");
      NodeAddress gone = node(base + "/gone");
      capsule.useKms(() -> List.of(busy), transport);
      assertThat(post(capsule.url(), PUT, VALUE).body()).startsWith("KMS HTTP 503: ");

      capsule.useKms(() -> List.of(busy, gone, busy), transport);

      assertThat(post(capsule.url(), PUT, VALUE).body()).startsWith("KMS HTTP 404: ");
      assertThat(post(capsule.url(), "/v1/kms/kv/get", "{'key':'k'}").statusCode()).isEqualTo(404);
    }
  }

  private static NodeAddress node(String url) {
    TeeIdentity identity = Capsules.newIdentity().identity();
    return new NodeAddress(URI.create(url), identity.wallet(), identity.publicKey());
  }
}
