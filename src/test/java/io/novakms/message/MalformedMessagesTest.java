package io.novakms.message;

import static io.novakms.testing.Refusals.assertRefusedAs;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.novakms.crypto.StrictJson;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.Wallet;
import io.novakms.testing.Members;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.ObjectNode;

/** Comparisons, lookups and claims between nodes in a form that they don't have. */
class MalformedMessagesTest {
  private static final Wallet PEER = Members.wallet(2);
  private static final String HASH = "00000000000000ff";

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'digest':'12'}",
        "{'digest':'" + HASH + HASH + "'}",
        "{'ranges':[256]}",
        "{'ranges':[-1]}",
        "{'ranges':['1']}",
        "{'ranges':[1.5]}",
        "{'buckets':[65536],'held':['" + HASH + "']}",
        "{'buckets':[1]}",
        "{'buckets':[1],'held':['00ff']}",
        "{'buckets':[1],'held':['" + HASH + "','" + HASH + "']}"
      })
  void comparisonIsRefused(String request) {
    assertRefusedAs(Kind.BAD_REQUEST, () -> RepairRequest.of(json(request), PEER));
  }

  @Test
  void comparisonOfMoreThan64RangesIsRefused() {
    List<Integer> ranges = IntStream.range(0, 65).boxed().toList();

    assertThat(RepairRequest.of(json("{'ranges':" + ranges.subList(0, 64) + "}"), PEER).ranges())
        .hasSize(64);
    comparisonIsRefused("{'ranges':" + ranges + "}");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{}",
        "{'keys':[]}",
        "{'keys':['k']}",
        "{'keys':[{'app_id':7,'key':'k'}]}",
        "{'keys':[{'app_id':'7'}]}",
        "{'keys':[{'app_id':'-7','key':'k'}]}"
      })
  void lookupIsRefused(String request) {
    assertRefusedAs(Kind.BAD_REQUEST, () -> LookupRequest.of(json(request), PEER));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'status':'error'}",
        "{'status':'ok'}",
        "{'status':'ok','equal':null}",
        "{'status':'ok','equal':false,'ranges':'" + HASH + "'}",
        "{'status':'ok','equal':false,'buckets':['" + HASH + "']}"
      })
  void answerIsNoneToADigest(String answer) {
    assertNone(answer, RepairRequest.ofDigest(7, Optional.empty()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"{'status':'ok'}", "{'status':'ok','buckets':['" + HASH + "']}"})
  void answerIsNoneToRanges(String answer) {
    assertNone(answer, RepairRequest.ofRanges(List.of(3)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'status':'ok'}",
        "{'status':'ok','data':{},'wanted':'','whole':2}",
        "{'status':'ok','data':{},'wanted':'12','whole':1}",
        "{'status':'ok','data':{},'whole':1}"
      })
  void answerIsNoneToBuckets(String answer) {
    assertNone(answer, RepairRequest.ofBuckets(List.of(3), List.of(Hashes.of(1))));
  }

  @Test
  void answerWithoutACountIsNoneToRecords() {
    assertNone("{'status':'ok'}", RepairRequest.ofRecords(new RecordData(json("{}")), List.of()));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'status':'error'}",
        "{'status':'ok'}",
        "{'status':'ok','whole':2}",
        "{'status':'ok','whole':-1}",
        "{'status':'ok','whole':'1'}"
      })
  void answerIsNoneToALookup(String answer) {
    LookupRequest request = LookupRequest.of(json("{'keys':[{'app_id':'7','key':'k'}]}"), PEER);

    assertThatExceptionOfType(NotAcknowledgedException.class)
        .isThrownBy(() -> LookupResponse.of(json(answer), request, PEER));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'life':0}",
        "{'key':7}",
        "{'app_id':'x'}",
        "{'promise':'" + HASH + "'}",
        "{'promise':'5-ff'}",
        "{'promise':'x-" + HASH + "'}",
        "{'type':'accept'}"
      })
  void claimIsRefused(String fault) {
    ObjectNode claim = json("{'type':'claim','life':1,'app_id':'7','key':'k'}");
    assertThat(ClaimRequest.of(claim, PEER).recordKey().key()).isEqualTo("k");

    assertRefusedAs(Kind.BAD_REQUEST, () -> ClaimRequest.of(claim.setAll(json(fault)), PEER));
  }

  @Test
  void ballotHasNoTimeBeforeThatOfNone() {
    assertThatExceptionOfType(IllegalArgumentException.class).isThrownBy(() -> new Ballot(-1, 0));
  }

  @Test
  void proposalWithMoreRecentWritesThanAreKeptIsRefused() {
    ObjectNode accept =
        json("{'type':'accept','life':1,'app_id':'7','key':'k','ballot':'5-" + HASH + "'}");
    for (int i = 0; i < RecentWrites.MOST; i++) {
      accept.withObjectProperty("writes").putArray("id " + i);
    }
    assertThat(ClaimRequest.of(accept, PEER).proposal()).isPresent();

    accept.withObjectProperty("writes").putArray("one more");

    assertRefusedAs(Kind.BAD_REQUEST, () -> ClaimRequest.of(accept, PEER));
  }

  @ParameterizedTest
  @ValueSource(strings = {"{}", "{'life':1,'after':{'key':'k'}}"})
  void requestForClaimsIsRefused(String request) {
    assertRefusedAs(Kind.BAD_REQUEST, () -> ClaimPageRequest.of(json(request), PEER));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'status':'ok','verdict':'DONE'}",
        "{'status':'ok','life':1,'verdict':'PERHAPS'}",
        "{'status':'ok','life':1,'verdict':'DONE','accepted':{'ballot':'none'}}"
      })
  void answerIsNoneToAClaim(String answer) {
    assertThatExceptionOfType(NotAcknowledgedException.class)
        .isThrownBy(() -> ClaimResponse.of(json(answer), PEER));
  }

  @Test
  void claimWithoutAKeyIsNoneInAPageOrAnAcknowledgement() {
    assertThatExceptionOfType(NotAcknowledgedException.class)
        .isThrownBy(() -> ClaimPageResponse.of(json("{'status':'ok','claims':[{}]}"), PEER));
    assertThatExceptionOfType(NotAcknowledgedException.class)
        .isThrownBy(() -> UncountedWrites.of(json("{'claimed':[{}]}")));
  }

  @Test
  void memberWithAnOpenProposalConfirmsNoMiss() {
    LookupRequest request = LookupRequest.of(json("{'keys':[{'app_id':'7','key':'k'}]}"), PEER);
    ObjectNode answer = json("{'status':'ok','life':1,'vouches':true,'whole':1,'data':{}}");
    assertThat(LookupResponse.of(answer, request, PEER).memory().isCaughtUp()).isTrue();

    LookupResponse.claim(answer);

    assertThat(LookupResponse.isClaimed(answer)).isTrue();
    assertThat(LookupResponse.of(answer, request, PEER).memory().isCaughtUp()).isFalse();
  }

  private static void assertNone(String answer, RepairRequest request) {
    assertThatExceptionOfType(NotAcknowledgedException.class)
        .isThrownBy(() -> RepairResponse.of(json(answer), request, PEER));
  }

  private static ObjectNode json(String text) {
    return StrictJson.object(text.replace('\'', '"'));
  }
}
