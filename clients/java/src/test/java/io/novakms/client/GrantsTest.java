package io.novakms.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.client.NovaKmsException.GrantRefused;
import io.novakms.client.NovaKmsException.Unavailable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The fake's grants, and how a client renews the one that it holds. */
class GrantsTest implements GrantContract {
  private final FakeKms kms = new FakeKms("test");
  private final Logger log = Logger.getLogger(NovaKms.class.getName());
  private final List<String> warnings = new ArrayList<>();
  private Supplier<Grant> source = () -> GrantContract.issue(kms, "encrypt");
  private final HeldGrant held = new HeldGrant(() -> source.get(), false, kms::now);

  GrantsTest() {
    kms.rotate();
    log.setFilter(entry -> !warnings.add(entry.getMessage()));
  }

  @AfterEach
  void restore() {
    log.setFilter(null);
  }

  @Override
  public NovaKms app() {
    return kms;
  }

  @Override
  public NovaKms holding(Grant grant) {
    return kms.holding(grant);
  }

  @Test
  void fakeAgreesWithTheVectorsOfRights() {
    assertThat(Vectors.cases("grants", "invalid_rights"))
        .isNotEmpty()
        .noneMatch(right -> FakeRights.isValid(right.asString()));
    assertThat(Vectors.cases("grants", "rights"))
        .isNotEmpty()
        .allSatisfy(
            known -> {
              String right = known.path("right").asString();
              assertThat(FakeRights.isValid(right)).isTrue();
              assertThat(
                      new FakeRights(List.of(right))
                          .covers(known.path("kind").asString(), known.path("name").asString()))
                  .isEqualTo(known.path("covered").asBoolean());
            });
  }

  @Test
  void fakeEndsAGrantByRevocationAndByTime() {
    NovaKms revoked = holding(source.get());
    NovaKms later = kms.revokeGrant("job").holding(source.get());

    assertThatThrownBy(() -> revoked.encrypt(DATA)).isInstanceOf(GrantRefused.class);
    later.encrypt(DATA);
    kms.advance(Duration.ofHours(1));
    assertThatThrownBy(() -> later.encrypt(DATA)).isInstanceOf(GrantRefused.class);
  }

  @Test
  void supplierIsAskedAgainAfterHalfOfTheTimeOrARefusal() {
    Grant first = after(Duration.ZERO);

    assertThat(after(Duration.ofMinutes(29))).isSameAs(first);
    Grant second = after(Duration.ofMinutes(2));
    assertThat(second).isNotSameAs(first);
    assertThat(held.replaces(second, Deadline.in(NovaKms.DEADLINE))).isFalse();
    after(Duration.ofSeconds(1));
    assertThat(held.replaces(second, Deadline.in(NovaKms.DEADLINE))).isTrue();
  }

  @Test
  void failedSupplierOrAnotherAppsGrantKeepsTheFormerOneWithOneWarning() {
    Grant first = after(Duration.ZERO);
    source = () -> GrantContract.issue(new FakeKms(new byte[32], 7), "encrypt");
    assertThat(after(Duration.ofMinutes(31))).isSameAs(first);

    source = () -> Grant.parse("");

    assertThat(after(Duration.ofMinutes(1))).isSameAs(first);
    assertThat(warnings).singleElement().asString().contains("another app or holder");
  }

  @Test
  void callFailsIfThereHasNeverBeenAGrant() {
    source = () -> Grant.parse("");

    assertThatThrownBy(() -> after(Duration.ZERO)).isInstanceOf(Unavailable.class);
  }

  @Test
  void slowSupplierFailsACallAtItsDeadlineAndServesTheNextOne() {
    Grant grant = source.get();
    CompletableFuture<Grant> slow = new CompletableFuture<>();
    AtomicInteger runs = new AtomicInteger();
    source =
        () -> {
          runs.incrementAndGet();
          return slow.join();
        };

    assertThatThrownBy(() -> held.renewIfDue(Deadline.in(Duration.ofMillis(10))))
        .isInstanceOf(Unavailable.class)
        .hasMessageContaining("has not returned in time");
    slow.complete(grant);

    assertThat(after(Duration.ZERO)).isSameAs(grant);
    assertThat(runs).hasValue(1);
  }

  @Test
  void hungSupplierDelaysOneCallWithAValidGrantAndIsReplaced() throws InterruptedException {
    Grant first = after(Duration.ZERO);
    Supplier<Grant> working = source;
    CountDownLatch hangs = new CountDownLatch(1);
    CompletableFuture<Grant> interrupted = new CompletableFuture<>();
    source =
        () -> {
          hangs.countDown();
          try {
            new CountDownLatch(1).await();
          } catch (InterruptedException e) {
            interrupted.complete(first);
          }
          return first;
        };
    kms.advance(Duration.ofMinutes(31));
    held.renewIfDue(Deadline.in(Duration.ofMillis(10)));
    hangs.await();

    Deadline patient = Deadline.in(Duration.ofMinutes(2));
    held.renewIfDue(patient);
    assertThat(patient.left()).isGreaterThan(Duration.ofMinutes(1));
    assertThat(held.current()).isSameAs(first);

    source = working;
    assertThat(after(Duration.ofMinutes(1))).isNotSameAs(first);
    assertThat(interrupted).succeedsWithin(NovaKms.DEADLINE);
  }

  @Test
  void longGrantWarnsOnceInItsLastTenth() {
    Grant.Holder holder = Grant.Holder.of(KEYS.wallet(), KEYS.teePubkey());
    Grant month = kms.issueGrant("job", holder, List.of("encrypt"), Duration.ofDays(30));
    source = () -> month;

    after(Duration.ofDays(26));
    assertThat(warnings).isEmpty();
    after(Duration.ofDays(2));
    after(Duration.ofDays(1));
    assertThat(warnings).singleElement().asString().contains("'job'", "ends at");
  }

  @ParameterizedTest
  @ValueSource(strings = {"missing.json", ""})
  void configuredGrantIsNeverIgnored(String file) {
    ClientSettings settings = new ClientSettings(Map.of("nova-kms.client.grant-file", file)::get);
    Nodes nodes = Nodes.listed(new Node(CapsuleApi.LOCAL, KEYS.wallet(), KEYS.teePubkey()));

    assertThatIllegalStateException()
        .isThrownBy(() -> settings.capsule(CapsuleApi.LOCAL, false, NovaKms.DEADLINE))
        .withMessageContaining("GRANT_FILE");
    assertThatIllegalStateException()
        .isThrownBy(() -> settings.cluster(nodes, KEYS, new Http(Http.client())))
        .withMessageContaining("GRANT_FILE");
  }

  @Test
  void capsuleModeRefusesAGrantInCode() {
    ClientSettings settings = new ClientSettings(Map.of("nova-kms.client.via", "capsule")::get);

    assertThatIllegalStateException().isThrownBy(() -> settings.connect(Optional.of(source)));
  }

  private Grant after(Duration time) {
    kms.advance(time);
    held.renewIfDue(Deadline.in(NovaKms.DEADLINE));
    return held.current();
  }
}
