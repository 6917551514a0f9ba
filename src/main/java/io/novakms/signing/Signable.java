package io.novakms.signing;

import io.novakms.crypto.Eip191;
import io.novakms.crypto.MessageDigests;
import io.novakms.crypto.Sha256;
import io.novakms.crypto.SigningAlgorithm;
import io.novakms.crypto.SigningKey;
import io.novakms.model.KmsException;
import io.novakms.model.Word;
import tools.jackson.databind.JsonNode;

/**
 * A parsed request that is ready to be signed. Each implementation exposes exactly the values from
 * which its {@link #input} was computed, so a policy judges what is signed.
 */
public sealed interface Signable
    permits Signable.Message, Signable.Digest, TypedData, EthereumTransaction, Authorization {
  /** The length of a digest for secp256k1. */
  int DIGEST_BYTES = 32;

  /** What can be signed. */
  enum Kind implements Word {
    MESSAGE,
    DIGEST,
    TYPED_DATA,
    TRANSACTION,
    AUTHORIZATION;

    /** Whether {@code algorithm} signs such a thing. */
    public boolean isFor(SigningAlgorithm algorithm) {
      return switch (this) {
        case MESSAGE -> true;
        case DIGEST -> algorithm.digestBytes() > 0;
        case TYPED_DATA, TRANSACTION, AUTHORIZATION -> algorithm == SigningAlgorithm.SECP256K1;
      };
    }
  }

  /** A message, with the bytes that the caller sent. */
  @SuppressWarnings("ArrayRecordComponent")
  record Message(byte[] bytes, byte[] input) implements Signable {}

  /** A hash that the caller computed, whose meaning the node can't know. */
  @SuppressWarnings("ArrayRecordComponent")
  record Digest(byte[] input) implements Signable {
    @Override
    public byte[] signWith(SigningKey key) {
      return key.signDigest(input);
    }
  }

  /** Returns what this is. */
  default Kind kind() {
    return switch (this) {
      case Message _ -> Kind.MESSAGE;
      case Digest _ -> Kind.DIGEST;
      case TypedData _ -> Kind.TYPED_DATA;
      case EthereumTransaction _ -> Kind.TRANSACTION;
      case Authorization _ -> Kind.AUTHORIZATION;
    };
  }

  /** Returns what the algorithm signs: a digest, or a whole message for Ed25519 and ML-DSA. */
  byte[] input();

  /** Returns the signature of this by {@code key}. */
  default byte[] signWith(SigningKey key) {
    return key.sign(input());
  }

  /**
   * A message: for secp256k1 as {@code personal_sign} signs it (EIP-191), for P-256 its SHA-256,
   * for P-384 its SHA-384, and otherwise itself.
   */
  static Signable message(SigningAlgorithm algorithm, byte[] message) {
    byte[] input =
        switch (algorithm) {
          case SECP256K1 -> Eip191.hash(message);
          case P256 -> Sha256.of(message);
          case P384 -> MessageDigests.sha384(message);
          case ED25519, ML_DSA_65, ML_DSA_87 -> message;
        };
    return new Message(message, input);
  }

  /**
   * Parses the field {@code kind} of a request, which holds JSON or hex.
   *
   * @throws KmsException BAD_REQUEST, with the field's name, if something in it is unknown, missing
   *     or out of range; TOO_LARGE if a transaction is too large
   */
  static Signable parse(SigningAlgorithm algorithm, Kind kind, JsonNode json) {
    return switch (kind) {
      case DIGEST -> new Digest(Values.bytes(kind.word(), json, algorithm.digestBytes()));
      case TYPED_DATA -> TypedData.parse(json);
      case TRANSACTION -> EthereumTransaction.parse(json);
      case AUTHORIZATION -> Authorization.parse(json);
      case MESSAGE -> throw new IllegalArgumentException("a message is not JSON");
    };
  }
}
