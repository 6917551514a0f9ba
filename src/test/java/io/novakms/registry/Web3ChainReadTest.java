package io.novakms.registry;

import static io.novakms.registry.MemoryRegistry.KMS;
import static io.novakms.registry.ScriptedProvider.result;
import static io.novakms.registry.Structs.firstWallets;
import static io.novakms.registry.Structs.wallet;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.novakms.model.AppId;
import io.novakms.model.SecretHash;
import io.novakms.registry.Structs.InstanceFields;
import io.novakms.registry.rpc.ChainBlock;
import io.novakms.registry.rpc.ChainException;
import io.novakms.registry.rpc.ContractRead;
import io.novakms.testing.LocalServer;
import java.math.BigInteger;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Readings of a newer registry: how many requests they take, and what spoils what. */
class Web3ChainReadTest extends OnMemoryRegistry {
  /** The blocks that the calls of {@code batch} ask for. */
  private static Set<String> blocks(JsonNode batch) {
    return StreamSupport.stream(batch.spliterator(), false)
        .map(
            call ->
                call.path("method").asString().equals("eth_call")
                    ? call.path("params").path(1)
                    : call.path("params").path(0))
        .map(block -> block.isObject() ? block.path("blockHash").asString() : block.asString())
        .collect(Collectors.toSet());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 10, 200})
  void firstReadingTakesThreeRequestsHoweverManyPeers(int peers) {
    registry.withPeers(peers);

    ChainSnapshot snapshot = chain.read();

    assertThat(wallets(snapshot)).containsExactlyElementsOf(firstWallets(peers));
    assertThat(snapshot.contradicted()).isEmpty();
    assertThat(snapshot.roundTrips()).isEqualTo(3);
    assertThat(node.requests()).isEqualTo(3);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 10, 200})
  void readingTakesOneRequestWhereNothingChangedThoughBlocksKeepComing(int peers) {
    registry.withPeers(peers);
    ChainSnapshot first = chain.read();

    for (int tick = 1; tick <= 3; tick++) {
      registry.head++;
      node.forget();
      ChainSnapshot next = chain.read();

      assertThat(node.requests()).isEqualTo(1);
      assertThat(next.roundTrips()).isEqualTo(1);
      assertThat(next.block().number()).isEqualTo(100 + tick);
      assertThat(next.members()).isSameAs(first.members());
      assertThat(next.masterSecretHash()).isEqualTo(first.masterSecretHash());
    }
  }

  @Test
  void contractThatVanishesUnderARunningNodeSuggestsAReset() {
    chain.read();
    registry.head++;
    registry.answer(registry.kms.masterSecretHash(), "0x");
    registry.methods.put("eth_getCode", ScriptedProvider.result("0x"));

    assertReadFails("no contract at KMS_REGISTRY_ADDRESS", "may have been reset");
  }

  @Test
  void snapshotHoldsWhatTheContractsSay() {
    registry.withPeers(1);
    registry.version(1, VersionStatus.DEPRECATED);
    registry.answer(registry.kms.masterSecretHash(), "0x" + "ab".repeat(32));

    ChainSnapshot snapshot = chain.read();

    assertThat(snapshot.masterSecretHash()).contains(new SecretHash("ab".repeat(32)));
    assertThat(snapshot.block())
        .isEqualTo(
            new ChainBlock(
                100, "0x" + "0".repeat(62) + "64", Instant.ofEpochSecond(1_767_225_700L)));
    Member member = snapshot.member(wallet(1)).orElseThrow();
    assertThat(member.versionStatus()).isEqualTo(VersionStatus.DEPRECATED);
    assertThat(member.instance())
        .isEqualTo(Instance.translate(Structs.instance(1, wallet(1)).encoded()).orElseThrow());
  }

  @Test
  void hashOfZeroMeansThatNoneIsSet() {
    assertThat(chain.read().masterSecretHash()).isEmpty();
  }

  @Test
  void clusterWithoutMembersIsRead() {
    ChainSnapshot snapshot = chain.read();

    assertThat(snapshot.members()).isEmpty();
    assertThat(snapshot.roundTrips()).isLessThanOrEqualTo(3);
  }

  @Test
  void changedHashTakesTwoRequests() {
    registry.withPeers(10);
    chain.read();
    registry.answer(registry.kms.masterSecretHash(), "0x" + "ab".repeat(32));

    ChainSnapshot snapshot = chain.read();

    assertThat(snapshot.roundTrips()).isEqualTo(2);
    assertThat(snapshot.masterSecretHash()).isPresent();
    assertThat(snapshot.members()).hasSize(10);
  }

  @Test
  void newPeerOnAKnownVersionTakesTwoRequests() {
    registry.withPeers(10);
    chain.read();
    registry.withPeers(11);

    ChainSnapshot snapshot = chain.read();

    assertThat(wallets(snapshot)).containsExactlyElementsOf(firstWallets(11));
    assertThat(snapshot.roundTrips()).isEqualTo(2);
  }

  @Test
  void newPeerOnANewVersionTakesThreeRequests() {
    registry.withPeers(10);
    chain.read();
    registry.withPeers(11);
    registry.instance(
        Structs.instance(11, wallet(11)).with(fields -> fields.version = BigInteger.TWO));
    registry.version(2, VersionStatus.DEPRECATED);

    ChainSnapshot snapshot = chain.read();

    assertThat(snapshot.member(wallet(11)).orElseThrow().versionStatus())
        .isEqualTo(VersionStatus.DEPRECATED);
    assertThat(snapshot.roundTrips()).isEqualTo(3);
  }

  @Test
  void peerThatLeftIsGone() {
    registry.withPeers(3);
    chain.read();
    registry.list(wallet(1), wallet(3));

    ChainSnapshot snapshot = chain.read();

    assertThat(wallets(snapshot)).containsExactly(wallet(1), wallet(3));
    assertThat(snapshot.contradicted()).isEmpty();
    assertThat(chain.read().roundTrips()).isEqualTo(1);
  }

  @Test
  void versionThatChangesItsStatusIsNoticed() {
    registry.withPeers(2);
    chain.read();
    registry.version(1, VersionStatus.REVOKED);

    assertThat(chain.read().members())
        .hasSize(2)
        .allMatch(member -> member.versionStatus() == VersionStatus.REVOKED);
  }

  @Test
  void walletListedTwiceIsOneMember() {
    registry.withPeers(1);
    registry.list(wallet(1), wallet(1));

    assertThat(chain.read().members()).hasSize(1);
  }

  @Test
  void roundsTwoAndThreeAskEverythingAtOneBlock() {
    registry.withPeers(10);

    ChainSnapshot snapshot = chain.read();

    String hash = "0x" + "0".repeat(62) + "64";
    assertThat(blocks(node.batches().get(0))).containsExactly("latest");
    // The hash of the master secret is looked at two blocks deeper, too.
    assertThat(blocks(node.batches().get(1))).containsExactlyInAnyOrder("0x64", hash, "0x62");
    assertThat(blocks(node.batches().get(2))).containsExactlyInAnyOrder("0x64", hash);
    assertThat(snapshot.block().number()).isEqualTo(100);
  }

  @Test
  void confirmationsPutTheReadingBehindTheHead() {
    registry.withPeers(3);
    reconnect(settings -> settings.confirmations = 6);

    ChainSnapshot snapshot = chain.read();

    assertThat(snapshot.block().number()).isEqualTo(94);
    String head = "0x" + "0".repeat(62) + "64";
    String hash = "0x" + "0".repeat(62) + "5e";
    assertThat(blocks(node.batches().get(1))).containsExactlyInAnyOrder("0x64", head, "0x5e");
    assertThat(blocks(node.batches().get(2))).containsExactlyInAnyOrder("0x5e", hash);
    assertThat(chain.read().roundTrips()).isEqualTo(1);
  }

  @Test
  void youngChainIsReadAtItsFirstBlock() {
    registry.head = 3;
    reconnect(settings -> settings.confirmations = 6);

    assertThat(chain.read().block().number()).isZero();
  }

  @Test
  void answersInAnyOrderGiveTheSameSnapshot() {
    registry.withPeers(20);
    ChainSnapshot inOrder = chain.read();
    reconnect(settings -> {});
    node.change(
        answers -> {
          List<JsonNode> shuffled = new ArrayList<>();
          answers.forEach(shuffled::add);
          Collections.shuffle(shuffled, new Random(3));
          return ScriptedProvider.JSON.createArrayNode().addAll(shuffled);
        });

    assertThat(chain.read()).isEqualTo(inOrder);
  }

  /** Every way in which the record of wallet 5 can be bad, and what is said of it. */
  static Stream<Named<BadRecord>> contradictions() {
    return Stream.of(
        bad("a revert", "no instance", MemoryRegistry::revert),
        bad("id zero", "no instance", changed(fields -> fields.id = BigInteger.ZERO)),
        bad("another app", "another app", changed(fields -> fields.app = BigInteger.TWO)));
  }

  /**
   * Every way in which a node may say nothing about it, or what this one does not understand, and
   * what is said of that.
   */
  static Stream<Named<BadRecord>> unknownRecords() {
    String good = Structs.instance(5, wallet(5)).encoded();
    return Stream.of(
        bad("another wallet", "another wallet", changed(fields -> fields.wallet = wallet(6))),
        bad("status unknown", "status", changed(fields -> fields.status = BigInteger.TEN)),
        bad("version unknown", "version", changed(fields -> fields.version = BigInteger.TEN)),
        bad("empty", "empty", answered(result("0x"))),
        bad("not hex", "hex", answered(result("0xzz"))),
        bad("text", "hex", answered(result("try again later"))),
        bad("null", "empty", answered(ScriptedProvider.nullResult())),
        bad("cut off in a word", "early", answered(result(good.substring(0, 300)))),
        bad("cut off between words", "early", answered(result(good.substring(0, 2 + 64 * 5)))),
        bad("an error", "-32000", answered(failure())),
        bad("a limit", "429", answered(limited())));
  }

  private static ObjectNode limited() {
    return ScriptedProvider.error(429, "words of the other side", "");
  }

  private record BadRecord(String reported, BiConsumer<MemoryRegistry, ContractRead> spoil) {}

  private static Named<BadRecord> bad(
      String name, String reported, BiConsumer<MemoryRegistry, ContractRead> spoil) {
    return Named.of(name, new BadRecord(reported, spoil));
  }

  private static BiConsumer<MemoryRegistry, ContractRead> changed(Consumer<InstanceFields> change) {
    return answered(result(Structs.instance(5, wallet(5)).with(change).encoded()));
  }

  private static BiConsumer<MemoryRegistry, ContractRead> answered(ObjectNode answer) {
    return (registry, read) -> registry.answer(read, answer);
  }

  private static ObjectNode failure() {
    return ScriptedProvider.error(-32000, "words of the other side", "");
  }

  @ParameterizedTest
  @MethodSource("contradictions")
  void instanceThatIsNoneByItsOwnRecordHarmsNoOther(BadRecord bad) {
    registry.withPeers(10);
    bad.spoil.accept(registry, registry.apps.getInstanceByWallet(wallet(5)));

    ChainSnapshot snapshot = chain.read();

    assertThat(wallets(snapshot)).hasSize(9).doesNotContain(wallet(5));
    assertThat(snapshot.contradicted()).containsOnlyKeys(wallet(5));
    assertThat(snapshot.contradicted().get(wallet(5)))
        .contains(bad.reported)
        .doesNotContain("other side");
    assertThat(snapshot.roundTrips()).isLessThanOrEqualTo(3);
  }

  @ParameterizedTest
  @MethodSource("unknownRecords")
  void recordThatIsNotUnderstoodIsUnknownAndCountsAsAMember(BadRecord bad) {
    registry.withPeers(10);
    bad.spoil.accept(registry, registry.apps.getInstanceByWallet(wallet(5)));

    ChainSnapshot snapshot = chain.read();

    assertThat(wallets(snapshot)).hasSize(9).doesNotContain(wallet(5));
    assertThat(snapshot.contradicted()).isEmpty();
    assertThat(snapshot.unknown()).containsOnlyKeys(wallet(5));
    assertThat(snapshot.unknown().get(wallet(5)))
        .contains(bad.reported)
        .doesNotContain("other side");
  }

  @Test
  void badRecordThatStaysBadCostsNoMoreRequests() {
    registry.withPeers(10);
    registry.revert(registry.apps.getInstanceByWallet(wallet(5)));
    chain.read();

    ChainSnapshot again = chain.read();

    assertThat(again.roundTrips()).isEqualTo(1);
    assertThat(again.contradicted()).containsOnlyKeys(wallet(5));
  }

  @Test
  void badRecordThatIsMendedIsNoticed() {
    registry.withPeers(10);
    registry.revert(registry.apps.getInstanceByWallet(wallet(5)));
    chain.read();
    registry.withPeers(10);

    assertThat(wallets(chain.read())).containsExactlyElementsOf(firstWallets(10));
  }

  @Test
  void errorThatPassesIsForgotten() {
    registry.withPeers(10);
    registry.answer(registry.apps.getInstanceByWallet(wallet(5)), failure());
    assertThat(chain.read().unknown()).containsOnlyKeys(wallet(5));
    // The same error again is no proof that nothing has changed.
    assertThat(chain.read().roundTrips()).isGreaterThan(1);
    registry.withPeers(10);

    assertThat(chain.read().unknown()).isEmpty();
    assertThat(chain.read().roundTrips()).isEqualTo(1);
  }

  @Test
  void versionThatCannotBeReadHarmsOnlyItsOwn() {
    registry.withPeers(4);
    registry.instance(
        Structs.instance(3, wallet(3)).with(fields -> fields.version = BigInteger.TWO));
    registry.answer(registry.apps.getVersion(KMS, BigInteger.TWO), Structs.version(9, 0));

    ChainSnapshot snapshot = chain.read();

    assertThat(wallets(snapshot)).containsExactly(wallet(1), wallet(2), wallet(4));
    assertThat(snapshot.unknown().get(wallet(3))).contains("version");
  }

  @Test
  void answerThatIsMissingHarmsOnlyItsOwn() {
    registry.withPeers(4);
    registry.bundles = false;
    ContractRead read = registry.apps.getInstanceByWallet(wallet(2));
    node.changeEach((call, proper) -> call.toString().contains(read.data()) ? null : proper);

    ChainSnapshot snapshot = chain.read();

    assertThat(wallets(snapshot)).containsExactly(wallet(1), wallet(3), wallet(4));
    assertThat(snapshot.unknown().get(wallet(2))).contains("no answer");
  }

  @Test
  void withoutTheHashThereIsNoSnapshot() {
    registry.answer(registry.kms.masterSecretHash(), failure());

    assertReadFails("KMS_REGISTRY_ADDRESS");
  }

  @Test
  void wrongAddressOfKmsRegistryIsReported() {
    registry.answer(registry.kms.masterSecretHash(), "0x");

    assertReadFails("KMS_REGISTRY_ADDRESS");
  }

  @Test
  void withoutTheListThereIsNoSnapshot() {
    registry.answer(registry.apps.getActiveInstances(KMS), failure());

    assertReadFails("NOVA_APP_REGISTRY_ADDRESS");
  }

  @Test
  void wrongAddressOfNovaAppRegistryIsReported() {
    registry.answer(registry.apps.getActiveInstances(KMS), "0x");
    registry.answer(registry.apps.getApp(KMS), "0x");

    assertReadFails("NOVA_APP_REGISTRY_ADDRESS");
  }

  @Test
  void listThatIsTooLongIsRefused() {
    registry.answer(
        registry.apps.getActiveInstances(KMS),
        Structs.wallets(Collections.nCopies(Instance.MAX_PER_LIST + 1, wallet(1))));

    assertReadFails("10000");
  }

  @ParameterizedTest
  @ValueSource(strings = {"latest", "0x64"})
  void withoutTheBlockThereIsNoSnapshot(String missing) {
    node.changeEach(
        (call, proper) ->
            call.at("/params/0").asString("").equals(missing)
                ? ScriptedProvider.nullResult()
                : proper);

    assertReadFails("block");
  }

  @Test
  void chainThatIsReorganisedMeanwhileGivesNoSnapshot() {
    registry.withPeers(2);
    node.misbehave(
        (exchange, batch) -> {
          registry.fork = Integer.toString(node.requests());
          LocalServer.send(exchange, 200, node.properAnswer(batch).toString());
        });

    assertReadFails("reorganised");
  }

  @Test
  void failedReadingLeavesTheLastOneAsItWas() {
    registry.withPeers(3);
    ChainSnapshot before = chain.read();
    node.reply(500, "");
    assertReadFails("HTTP status 500");
    node.behave();

    ChainSnapshot after = chain.read();

    assertThat(after.roundTrips()).isEqualTo(1);
    assertThat(after.members()).isSameAs(before.members());
  }

  @Test
  void appIdOfAnySizeIsAskedFor() {
    AppId large = new AppId(BigInteger.TWO.pow(256).subtract(BigInteger.ONE));
    reconnect(settings -> settings.kmsAppId = large);
    registry.answer(registry.apps.getActiveInstances(large), Structs.wallets(List.of(wallet(1))));
    registry.instance(Structs.instance(1, wallet(1)).with(fields -> fields.app = large.value()));
    registry.answer(registry.apps.getVersion(large, BigInteger.ONE), Structs.version(1, 0));

    assertThat(wallets(chain.read())).containsExactly(wallet(1));
  }

  @Test
  void chainIdIsAskedForOnce() {
    node.reply(200, "[{\"id\":1,\"result\":\"0x7a69\"}]");

    assertThat(chain.chainId()).isEqualTo(31337);
    assertThat(chain.chainId()).isEqualTo(31337);
    assertThat(node.requests()).isEqualTo(1);
  }

  @Test
  void chainIdThatIsNoNumberIsReported() {
    node.reply(200, "[{\"id\":1,\"result\":\"seven\"}]");

    assertThatExceptionOfType(ChainException.class).isThrownBy(chain::chainId);
  }

  @Test
  void recordThatIsUnknownKeepsItsFormerValueAndItsAge() {
    registry.withPeers(3);
    try (Web3Chain aging =
        ChainSettings.at(node.url()).open(null, Clock.systemUTC(), ticker, pause -> {})) {
      List<Member> before = aging.read().members();
      registry.answer(registry.apps.getInstanceByWallet(wallet(2)), limited());
      ticker.advance(Duration.ofSeconds(15));
      assertThat(aging.read().ages()).containsExactly(Map.entry(wallet(2), ofSeconds(15)));
      ticker.advance(Duration.ofSeconds(15));

      ChainSnapshot snapshot = aging.read();

      assertThat(snapshot.members()).isEqualTo(before);
      assertThat(snapshot.unknown()).isEmpty();
      assertThat(snapshot.ages()).containsExactly(Map.entry(wallet(2), ofSeconds(30)));
      registry.withPeers(3);
      assertThat(aging.read().ages()).isEmpty();
    }
  }

  @Test
  void versionThatIsUnknownKeepsItsFormerValueToo() {
    registry.withPeers(2);
    chain.read();
    registry.answer(registry.apps.getVersion(KMS, BigInteger.ONE), limited());
    ticker.advance(ofSeconds(15));

    ChainSnapshot snapshot = chain.read();

    assertThat(wallets(snapshot)).containsExactlyElementsOf(firstWallets(2));
    assertThat(snapshot.ages()).containsOnlyKeys(wallet(1), wallet(2));
  }

  @Test
  void memberThatLeftIsGoneThoughItsRecordIsUnknown() {
    registry.withPeers(3);
    chain.read();
    registry.answer(registry.apps.getInstanceByWallet(wallet(2)), limited());
    registry.list(wallet(1), wallet(3));

    ChainSnapshot snapshot = chain.read();

    assertThat(wallets(snapshot)).containsExactly(wallet(1), wallet(3));
    assertThat(snapshot.unknown()).isEmpty();
  }

  @Test
  void providerThatKnowsNoHashesIsReadByHeight() {
    registry.withPeers(3);
    ObjectNode refusal = ScriptedProvider.error(-32602, "invalid type: map", "");
    node.changeEach(
        (call, proper) -> call.toString().contains("blockHash") ? refusal.deepCopy() : proper);
    assertThat(wallets(chain.read())).hasSize(3);
    registry.withPeers(4);
    node.forget();

    assertThat(wallets(chain.read())).hasSize(4);
    assertThat(node.requests()).isEqualTo(2);
  }
}
