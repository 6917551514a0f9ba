package io.novakms.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.client.NovaKmsException.InvalidCiphertext;
import io.novakms.client.NovaKmsException.KeyErased;
import io.novakms.client.NovaKmsException.KeyMissing;
import io.novakms.client.NovaKmsException.NotGranted;
import io.novakms.client.NovaKmsException.Refused;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What the holder of a grant can do, in the fake and at a real node. */
interface GrantContract {
  byte[] DATA = {1, 2, 3};
  InstanceKeys KEYS = InstanceKeys.generate();

  /** Returns a client of an instance, whose app has the generations 0 and 1. */
  NovaKms app();

  /** Returns a client with {@link #KEYS} that holds {@code grant}. */
  NovaKms holding(Grant grant);

  static Grant issue(NovaKms issuer, String... rights) {
    Grant.Holder holder = Grant.Holder.of(KEYS.wallet(), KEYS.teePubkey());
    return issuer.issueGrant("job", holder, List.of(rights), Duration.ofHours(1));
  }

  private NovaKms holder(String... rights) {
    return holding(Grant.parse(issue(app(), rights).json()));
  }

  @Test
  default void holderReadsListsAndWritesOnlyItsNames() {
    app().put("orders/1", DATA);
    app().put("ordersX", DATA);
    NovaKms holder = holder("read:orders/*", "write:inbox");

    holder.put("inbox", DATA);

    assertThat(holder.get("orders/1").orElseThrow().bytes()).isEqualTo(DATA);
    assertThat(holder.keys().names()).containsExactly("orders/1");
    assertThat(holder.keys("ordersX").names()).isEmpty();
    assertThatThrownBy(() -> holder.delete("orders/1")).isInstanceOf(NotGranted.class);
    assertThatThrownBy(() -> holder.getMany(List.of("orders/1", "inbox")))
        .isInstanceOf(NotGranted.class)
        .hasMessageContaining("read:inbox");
  }

  @Test
  default void holderGetsTheAppsKeysButNoneWithCallers() {
    NovaKms holder = holder("derive:disk", "sign:agent").inGeneration(1);
    Policy callers = Policy.parse("{\"policy\":1,\"callers\":{\"min_version\":1}}");

    assertThat(holder.derive("disk", "a", 32))
        .isEqualTo(app().inGeneration(1).derive("disk", "a", 32));
    assertThat(holder.address("agent")).isEqualTo(app().inGeneration(1).address("agent"));
    assertThatThrownBy(() -> holder.derive("disk2")).isInstanceOf(NotGranted.class);
    assertThatThrownBy(() -> holder.sign("disk", ToSign.message("x")))
        .isInstanceOf(NotGranted.class);
    assertThatThrownBy(() -> holder.derive("disk", callers)).isInstanceOf(NotGranted.class);
  }

  @Test
  default void holderNeitherGrantsNorReachesReservedNames() {
    NovaKms holder = holder("read:*", "write:*", "decrypt");

    assertThatThrownBy(() -> issue(holder, "read:a")).isInstanceOf(NotGranted.class);
    assertThatThrownBy(() -> holder.secret("db")).isInstanceOf(NotGranted.class);
    assertThatThrownBy(() -> holder.setAdmins(List.of())).isInstanceOf(NotGranted.class);
    assertThatThrownBy(() -> holder.createErasableKey("a")).isInstanceOf(NotGranted.class);
    assertThatThrownBy(() -> issue(app(), "read:nova-kms/*")).isInstanceOf(Refused.class);
  }

  @Test
  default void encryptingHolderUsesTheLatestGenerationAndCannotDecrypt() {
    NovaKms holder = holder("encrypt");

    List<byte[]> sealed = holder.encryptMany(List.of(Row.of(DATA), Row.of(DATA))).toList();

    assertThat(sealed.get(0)).isNotEqualTo(sealed.get(1));
    assertThat(app().decrypt(sealed.get(1), new byte[0], 1)).isEqualTo(DATA);
    assertThatThrownBy(() -> holder.decrypt(sealed.get(0))).isInstanceOf(NotGranted.class);
    assertThatThrownBy(() -> holder.inGeneration(0).encrypt(DATA)).isInstanceOf(NotGranted.class);
  }

  @Test
  default void decryptingHolderGetsEachRowsOwnResult() {
    app().createErasableKey("gone");
    app().createErasableKey("kept");
    byte[] gone = app().withErasableKey("gone").encrypt(DATA);
    byte[] kept = app().inGeneration(0).withErasableKey("kept").encrypt(DATA);
    app().eraseKey("gone");

    RowResults moved =
        holder("decrypt")
            .reencryptMany(
                List.of(
                    Row.of(kept).withErasableKey("kept"),
                    Row.of(kept).withErasableKey("never"),
                    Row.of(kept, DATA).withErasableKey("kept")));

    assertThat(app().withErasableKey("kept").decrypt(moved.get(0), new byte[0], 1)).isEqualTo(DATA);
    assertThat(moved.failure(1)).containsInstanceOf(KeyMissing.class);
    assertThat(moved.failure(2)).containsInstanceOf(InvalidCiphertext.class);
    assertThatThrownBy(() -> holder("decrypt").withErasableKey("gone").decrypt(gone))
        .isInstanceOf(KeyErased.class);
  }
}
