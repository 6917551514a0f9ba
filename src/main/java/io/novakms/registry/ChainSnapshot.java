package io.novakms.registry;

import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import io.novakms.registry.rpc.ChainBlock;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * What the two contracts said at one block.
 *
 * @param block the block that all of it was read at, or, where nothing had changed since, the newer
 *     block at which that was seen
 * @param masterSecretHash the hash in {@code KMSRegistry}; empty where none is set
 * @param hashAwaits what the hash waits for until it may be built upon, in words for an operator;
 *     empty where it counts, or none is set
 * @param members the instances that {@code NovaAppRegistry} lists for {@code KMS_APP_ID}
 * @param ages the age of the record of a member whose current record the chain's node did not give;
 *     all other records are of this reading
 * @param unknown instances that are listed, and whose records the chain's node has never given, or
 *     that this node can't read, with the reason: they count as members, and nothing else is known
 *     of them
 * @param contradicted instances that are listed, and that are none of this app by their own record,
 *     with the reason
 * @param roundTrips how many HTTP requests it took
 */
public record ChainSnapshot(
    ChainBlock block,
    Optional<SecretHash> masterSecretHash,
    Optional<String> hashAwaits,
    List<Member> members,
    Map<Wallet, Duration> ages,
    Map<Wallet, String> unknown,
    Map<Wallet, String> contradicted,
    int roundTrips) {
  /** Takes copies that can't change. */
  public ChainSnapshot {
    members = List.copyOf(members);
    ages = Collections.unmodifiableMap(new LinkedHashMap<>(ages));
    unknown = Collections.unmodifiableMap(new LinkedHashMap<>(unknown));
    contradicted = Collections.unmodifiableMap(new LinkedHashMap<>(contradicted));
  }

  /** The member with this wallet. */
  public Optional<Member> member(Wallet wallet) {
    return members.stream().filter(m -> m.instance().wallet().equals(wallet)).findFirst();
  }

  /** The age of the record of the member with this wallet; zero where it is of this reading. */
  public Duration age(Wallet wallet) {
    return ages.getOrDefault(wallet, Duration.ZERO);
  }

  /** Returns a digest that is equal for snapshots with the same members and the same hash. */
  String digest() {
    Stream<List<?>> known = members.stream().map(one -> List.of(one.instance(), one.isEligible()));
    List<?> rest = List.of(masterSecretHash, new TreeSet<>(unknown.keySet()));
    return UnorderedDigest.of(Stream.concat(known, Stream.of(rest)));
  }

  /** Returns the same state as seen at {@code at}, with what its hash still {@code awaits}. */
  ChainSnapshot seenAt(ChainBlock at, Optional<String> awaits, int requests) {
    return new ChainSnapshot(
        at, masterSecretHash, awaits, members, ages, unknown, contradicted, requests);
  }
}
