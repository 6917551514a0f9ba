package io.novakms.http.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.novakms.audit.SignatureFacts;
import io.novakms.crypto.Keccak;
import io.novakms.model.AppId;
import io.novakms.model.Hex;
import io.novakms.model.Wallet;
import io.novakms.policy.Policy;
import io.novakms.signing.Authorization;
import io.novakms.signing.EthereumTransaction;
import io.novakms.signing.Signable;
import java.math.BigInteger;
import java.util.Optional;
import tools.jackson.databind.JsonNode;

/** The answer to {@link SignRequest} (protocol, section 6). */
@JsonInclude(JsonInclude.Include.NON_NULL)
record SignResponse(
    BigInteger appId,
    String key,
    String algorithm,
    String digest,
    String signature,
    String rawTransaction,
    String transactionHash,
    JsonNode authorization) {
  /** {@code signature} of {@code signed}, for {@code app}. */
  static SignResponse of(AppId app, SignRequest asked, Signable signed, byte[] signature) {
    Optional<byte[]> raw =
        signed instanceof EthereumTransaction transaction
            ? Optional.of(transaction.signed(signature))
            : Optional.empty();
    boolean isHash = asked.algorithm().isEcdsa() || signed.kind() == Signable.Kind.DIGEST;
    return new SignResponse(
        app.value(),
        asked.key(),
        asked.algorithm().word(),
        isHash ? Hex.encode(signed.input()) : null,
        Hex.encodePrefixed(signature),
        raw.map(Hex::encodePrefixed).orElse(null),
        raw.map(bytes -> Hex.encodePrefixed(Keccak.hash(bytes))).orElse(null),
        signed instanceof Authorization authorization ? authorization.signed(signature) : null);
  }

  /** Returns what the audit log may say about this signature. */
  SignatureFacts facts(Optional<Wallet> signer, Optional<Policy> policy) {
    return new SignatureFacts(
        Optional.ofNullable(digest),
        Optional.ofNullable(transactionHash),
        signer.map(Wallet::address),
        policy.map(given -> given.hash().toString()));
  }
}
