package io.novakms.message;

import static io.novakms.testing.Refusals.assertRefusedAs;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.novakms.crypto.StrictJson;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.Wallet;
import io.novakms.testing.Members;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Comparisons and lookups between nodes in a form that they don't have. */
class MalformedMessagesTest {
  private static final Wallet PEER = Members.wallet(2);
  private static final String HASH = "00000000000000ff";

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'digest':'12'}",
        "{'digest':'" + HASH + HASH + "'}",
        "{'ranges':[0,1,2,3,4]}",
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

  private static void assertNone(String answer, RepairRequest request) {
    assertThatExceptionOfType(NotAcknowledgedException.class)
        .isThrownBy(() -> RepairResponse.of(json(answer), request, PEER));
  }

  private static ObjectNode json(String text) {
    return StrictJson.object(text.replace('\'', '"'));
  }
}
