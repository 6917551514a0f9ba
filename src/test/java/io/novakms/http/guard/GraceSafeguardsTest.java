package io.novakms.http.guard;

import static io.novakms.http.ErrorShape.assertOk;
import static io.novakms.testing.GuardedNode.assertStatus;
import static io.novakms.testing.TestApp.object;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.auth.CallerKind;
import io.novakms.http.guard.RequestGuard.Handler;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.registry.InstanceStatus;
import io.novakms.registry.VersionStatus;
import io.novakms.testing.GuardedNode;
import io.novakms.testing.Members;
import io.novakms.testing.TestCaller;
import io.novakms.testing.TestNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which callers a node admits while it can't read the chain. */
class GraceSafeguardsTest {
  private static final Duration LEASE = Duration.ofSeconds(60);
  private static final Duration TTL = Duration.ofSeconds(20);

  private final GuardedNode guarded =
      new GuardedNode(
          Map.of(
              "KMS_CHAIN_GRACE_SECONDS",
              "3600",
              "KMS_GATE_LEASE_SECONDS",
              "60",
              "REGISTRY_CACHE_TTL_SECONDS",
              "20"));
  private final TestNode node = guarded.node;
  private final TestCaller app = guarded.newInstance();

  @Test
  void onlyAnAppThatHadAPermissionBeforeTheOutageIsServedAndTheRegistryIsNotAsked() {
    assertOk(guarded.asApp(app));
    beginGrace();

    assertOk(guarded.asApp(app));
    assertStatus(guarded.asApp(guarded.newInstance()), 503, "before the outage");
    assertThat(node.readings).hasValue(1);
  }

  @Test
  void permissionThatExpiredBeforeTheLastReadingCountsOnlyWhileMembersConfirmIt() {
    assertOk(guarded.asApp(app));
    guarded.time.advance(TTL);
    node.heart.open();
    beginGrace();

    node.apps.recent().honorUntil(guarded.time.nanos() + 1);
    assertOk(guarded.asApp(app));
    guarded.time.advance(Duration.ofNanos(1));
    assertStatus(guarded.asApp(app), 503, "before the outage");
  }

  @ParameterizedTest
  @CsvSource({"3600, UNAVAILABLE, 200", "3600, FORBIDDEN, 403", "0, UNAVAILABLE, 503"})
  void expiredPermissionCountsDuringTheLeaseOnlyWithGraceAndWithoutARefusal(
      String grace, Kind registryError, int status) {
    GuardedNode other =
        new GuardedNode(
            Map.of("KMS_CHAIN_GRACE_SECONDS", grace, "REGISTRY_CACHE_TTL_SECONDS", "20"));
    TestCaller instance = other.newInstance();
    assertOk(other.asApp(instance));
    other.time.advance(TTL);

    other.node.registry.put(
        instance.wallet(),
        () -> {
          throw new KmsException(registryError, "no permission");
        });

    assertThat(other.asApp(instance).status()).isEqualTo(status);
  }

  @Test
  void withoutGraceASlowLookupDoesNotExtendAPermission() {
    GuardedNode other = new GuardedNode(Map.of("REGISTRY_CACHE_TTL_SECONDS", "20"));
    TestCaller instance = other.newCaller(CallerKind.APP);
    other.node.registry.put(
        instance.wallet(),
        () -> {
          other.time.advance(TTL.dividedBy(2));
          return instance.instanceOf(GuardedNode.APP);
        });
    assertOk(other.asApp(instance));

    other.time.advance(TTL.dividedBy(2));
    other.node.registry.put(
        instance.wallet(),
        () -> {
          throw new KmsException(Kind.UNAVAILABLE, "the provider is down");
        });

    assertStatus(other.asApp(instance), 503, "not known right now");
  }

  @Test
  void refusalOverrulesAnExpiredPermissionThatArrivesAfterIt() {
    node.registry.put(
        app.wallet(),
        () -> {
          // The instance is revoked and refused while this look-up is in progress.
          guarded.time.advance(TTL);
          node.registry.remove(app.wallet());
          assertStatus(guarded.asApp(app), 403, "forbidden");
          return app.instanceOf(GuardedNode.APP);
        });
    node.apps.recent().learn(Map.of(app.wallet(), Duration.ZERO));
    node.apps.recent().readNamed(0);
    assertThat(node.apps.recent().idleTimes()).containsKey(app.wallet());

    assertStatus(guarded.asApp(app), 403, "forbidden");
  }

  @Test
  void operationThatNeedsTheChainIsRefused() {
    Handler write =
        request -> {
          request.requireChain("a write");
          return object();
        };
    assertOk(guarded.asApp(app, object(), write));

    beginGrace();

    assertStatus(guarded.asApp(app, object(), write), 503, "refuses a write");
  }

  @Test
  void adminOfAnAppIsRefused() {
    TestCaller admin = guarded.newCaller(CallerKind.PERSON);
    assertOk(guarded.asAdmin(admin, object(), request -> object()));

    beginGrace();

    assertStatus(guarded.asAdmin(admin, object(), request -> object()), 503, "app's admins");
  }

  @Test
  void onlyLastKnownMembersWithAKeyAreRecognized() {
    TestCaller member = guarded.newCaller(CallerKind.PEER);
    TestCaller keyless = guarded.newCaller(CallerKind.PEER);
    node.members(
        member.member(),
        Members.member(
            keyless.wallet(),
            "",
            "http://keyless.example",
            InstanceStatus.ACTIVE,
            true,
            VersionStatus.ENROLLED));
    beginGrace();

    assertOk(guarded.asPeer(member, request -> object()));
    for (TestCaller other : List.of(keyless, guarded.newCaller(CallerKind.PEER))) {
      assertStatus(guarded.asPeer(other, request -> object()), 503, "does not know as a member");
    }
  }

  @Test
  void withoutAGracePeriodNoPeerIsAdmittedAfterTheLease() {
    GuardedNode other = new GuardedNode(Map.of());
    TestCaller peer = other.newPeer();
    other.node.heart.awaitData();
    assertOk(other.asPeer(peer, request -> object()));

    other.time.advance(other.node.config.tick().lease());

    assertStatus(other.asPeer(peer, request -> object()), 503, "not serving");
  }

  private void beginGrace() {
    guarded.time.advance(LEASE);
    node.heart.confirmOutage(LEASE);
  }
}
