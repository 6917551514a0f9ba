package io.novakms.testing;

import io.novakms.config.KmsConfig;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.Hpke;
import io.novakms.crypto.HybridKeyPair;
import io.novakms.crypto.P384;
import io.novakms.crypto.P384KeyPair;
import io.novakms.custodian.CustodianKey;
import io.novakms.model.Custodian;
import io.novakms.model.TeePublicKey;
import io.novakms.secret.custody.CustodyFile;
import io.novakms.secret.custody.CustodyFileReader;
import io.novakms.secret.custody.Purpose;
import io.novakms.secret.custody.ShareOffer;
import io.novakms.secret.custody.ShareReceiver;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Custodians with keys of their own: anna, ben and carla. */
public final class TestCustodians {
  private static final CryptoProviders CRYPTO = CryptoProviders.available();
  private static final List<String> NAMES = List.of("anna", "ben", "carla");

  private final List<P384KeyPair> pairs =
      Stream.generate(new P384(CRYPTO)::generate).limit(NAMES.size()).toList();

  private final List<Optional<HybridKeyPair>> hybridKeys;

  /** Creates custodians with former keys. */
  public TestCustodians() {
    this(0);
  }

  /** Creates custodians of whom the first {@code hybrid} have hybrid keys. */
  public TestCustodians(int hybrid) {
    hybridKeys =
        IntStream.range(0, NAMES.size())
            .mapToObj(
                i ->
                    i < hybrid
                        ? Optional.of(new Hpke(CRYPTO).generate())
                        : Optional.<HybridKeyPair>empty())
            .toList();
  }

  /** Returns a {@code KMS_CUSTODIANS} of five hybrid keys, which has almost 12 kB. */
  public static String fiveHybridKeys() {
    return IntStream.rangeClosed(1, 5)
        .mapToObj(i -> new TestCustodians(1).key(1).named("custodian-" + i).toString())
        .collect(Collectors.joining(","));
  }

  /** Returns the public keys in a custody file, in the form of {@code KMS_CUSTODIANS}. */
  public static String keysIn(String custodyFile) {
    return new CustodyFileReader(CRYPTO)
        .read(custodyFile.getBytes(StandardCharsets.UTF_8)).entries().stream()
            .map(entry -> entry.custodian().toString())
            .collect(Collectors.joining(","));
  }

  /** Who they are. */
  public List<Custodian> all() {
    return NAMES.stream().map(name -> key(NAMES.indexOf(name) + 1).named(name)).toList();
  }

  /** The settings of a node whose secret any two of them make. */
  public KmsConfig.Custody twoOfThree() {
    return new KmsConfig.Custody(all(), 2);
  }

  /** The same as an operator writes it. */
  public Map<String, String> asSettings() {
    return Map.of(
        "KMS_CUSTODIANS",
        all().stream().map(Custodian::toString).collect(Collectors.joining(",")),
        "KMS_CUSTODY_THRESHOLD",
        "2");
  }

  /** The custodian with this index in a custody file, from 1. */
  public CustodianKey key(int index) {
    return new CustodianKey(pairs.get(index - 1), hybridKeys.get(index - 1), CRYPTO);
  }

  /** The keys of the custodian with this index. */
  public P384KeyPair pair(int index) {
    return pairs.get(index - 1);
  }

  /** What the custodian with this index sends. */
  public ShareOffer offer(int index, Purpose purpose, CustodyFile file, Instant at) {
    return new ShareOffer(purpose, file, key(index).open(file), at);
  }

  /** Returns {@code offer} as its custodian sends it to {@code receiver}. */
  public ObjectNode sent(ShareOffer offer, ShareReceiver receiver) {
    return key(offer.share().index()).hybridForm(offer, receiver);
  }

  /** {@code body} in an envelope of the custodian with this index. */
  public ObjectNode seal(int index, TeePublicKey node, JsonNode body) {
    return seal(pair(index), node, body);
  }

  /** {@code body} in an envelope of {@code sender}. */
  public static ObjectNode seal(P384KeyPair sender, TeePublicKey node, JsonNode body) {
    return new CustodianKey(sender, Optional.empty(), CRYPTO).seal(node, body);
  }

  /** What is in an envelope that {@code node} sealed for the custodian with this index. */
  public ObjectNode open(int index, TeePublicKey node, JsonNode envelope) {
    return (ObjectNode) key(index).open(node, envelope);
  }
}
