package io.novakms.registry;

import io.novakms.model.AppId;
import io.novakms.model.Hex;
import io.novakms.model.Wallet;
import io.novakms.registry.rpc.AbiReader;
import io.novakms.registry.rpc.CallResults;
import io.novakms.registry.rpc.ContractRead;
import io.novakms.registry.rpc.UnreadableException;
import java.math.BigInteger;
import java.time.Instant;
import java.util.Arrays;
import java.util.Optional;

/**
 * An instance as the registry has it. Its URL and key are its operator's text, unchecked: whatever
 * stands there, the rest of the record counts.
 *
 * @param id its number, never 0
 * @param appId the app it runs
 * @param versionId the version it runs
 * @param operator who registered it
 * @param url where it says that it listens
 * @param teePublicKey the key it registered, in hex without prefix, as registered
 * @param wallet its TEE's wallet
 * @param zkVerified whether its attestation was verified
 * @param status its status
 * @param registeredAt when it was registered
 */
public record Instance(
    BigInteger id,
    AppId appId,
    BigInteger versionId,
    Wallet operator,
    String url,
    String teePublicKey,
    Wallet wallet,
    boolean zkVerified,
    InstanceStatus status,
    Instant registeredAt) {
  /** The maximum number of instances in a contract's list. More are a mistake or an attack. */
  public static final int MAX_PER_LIST = 10_000;

  /** Longest URL that is any; of a longer one, one character more is kept. */
  static final int MAX_URL_CHARS = 2048;

  /**
   * Longest teePubkey that is looked at; a good one has 97 or 120 bytes. Of a longer one, as above.
   */
  static final int MAX_KEY_BYTES = 1024;

  private static final int ID = 0;
  private static final int APP_ID = 1;
  private static final int VERSION_ID = 2;
  private static final int OPERATOR = 3;
  private static final int URL = 4;
  private static final int TEE_PUBKEY = 5;
  private static final int WALLET = 6;
  private static final int ZK_VERIFIED = 7;
  private static final int STATUS = 8;
  private static final int REGISTERED_AT = 9;

  /** Seconds; beyond the year 30,000 is no date. */
  private static final int DATE_BITS = 40;

  /**
   * Decodes the struct {@code Instance} of {@code NovaAppRegistry} in the answer {@code hex}.
   *
   * @return empty where the id is 0, which means that there is no such instance
   * @throws UnreadableException where it is not this struct, or another field than URL and key has
   *     no meaning
   */
  public static Optional<Instance> translate(String hex) {
    AbiReader struct = AbiReader.of(hex).at(0);
    BigInteger id = struct.number(ID);
    if (id.signum() == 0) {
      return Optional.empty();
    }
    return Optional.of(
        new Instance(
            id,
            new AppId(struct.number(APP_ID)),
            struct.number(VERSION_ID),
            struct.wallet(OPERATOR),
            url(struct.text(URL)),
            key(struct.bytes(TEE_PUBKEY, Integer.MAX_VALUE)),
            struct.wallet(WALLET),
            struct.bool(ZK_VERIFIED),
            struct.constant(STATUS, InstanceStatus.values()),
            date(struct.number(REGISTERED_AT))));
  }

  /** Decodes the answer to {@code read}; empty for an unknown instance, even if that reverts. */
  static Optional<Instance> read(CallResults answers, ContractRead read) {
    return answers.isRefused(read) ? Optional.empty() : answers.decode(read, Instance::translate);
  }

  /** The wallet alone, for naming an instance of which another field can't be read. */
  static Wallet walletOf(String hex) {
    return AbiReader.of(hex).at(0).wallet(WALLET);
  }

  /** What is no UTF-8 becomes U+FFFD, which no URL has. */
  private static String url(String registered) {
    return registered.substring(0, Math.min(registered.length(), MAX_URL_CHARS + 1));
  }

  private static String key(byte[] registered) {
    return Hex.encode(Arrays.copyOf(registered, Math.min(registered.length, MAX_KEY_BYTES + 1)));
  }

  private static Instant date(BigInteger seconds) {
    if (seconds.bitLength() > DATE_BITS) {
      throw UnreadableException.malformed("its date is out of range");
    }
    return Instant.ofEpochSecond(seconds.longValue());
  }
}
