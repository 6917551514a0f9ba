package io.novakms.secret.custody;

import static io.novakms.secret.custody.CustodyFiles.CRYPTO;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.Eip191;
import io.novakms.model.TeePublicKey;
import io.novakms.tee.Tee;
import io.novakms.testing.Members;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

/** The key for which custodians seal their shares, and the form in which a share arrives. */
class ShareKeySafeguardsTest {
  private final Tee tee = CustodyFiles.tee();
  private final ShareKey key = new ShareKey(tee, CRYPTO);

  @Test
  void keyThatTheNodeSignedIsAccepted() {
    assertThat(verified(key.receiver().toJson(), tee.publicKey())).contains(key.receiver());
  }

  @Test
  void replacedKeyIsRejected() {
    String other = new ShareKey(tee, CRYPTO).receiver().key().toString();

    assertThat(verified(key.receiver().toJson().put("hybrid_pubkey", other), tee.publicKey()))
        .isEmpty();
  }

  @Test
  void keyIsRejectedForAnotherRegisteredKey() {
    assertThat(verified(key.receiver().toJson(), Members.KEY)).isEmpty();
  }

  @Test
  void keyIsSignedOnlyOnce() {
    assertThat(key.receiver()).isSameAs(key.receiver());
  }

  private Optional<ShareReceiver> verified(ObjectNode response, TeePublicKey registered) {
    return ShareReceiver.verified(response, tee.wallet(), registered, new Eip191(CRYPTO));
  }
}
