package io.novakms.message;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.novakms.crypto.StrictJson;
import io.novakms.model.KmsException;
import io.novakms.model.Wallet;
import io.novakms.testing.Edits;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/**
 * Any request of a member, and any response to it, is read or is refused with a reason. The seeds
 * were recorded in simulated clusters.
 */
class SyncExchangesFuzzTest {
  private static final Wallet PEER = Wallet.parse("0x" + "11".repeat(Wallet.BYTES));

  static Stream<byte[]> seeds() {
    try (InputStream in = SyncExchangesFuzzTest.class.getResourceAsStream("exchanges.jsonl")) {
      return new String(in.readAllBytes(), UTF_8).lines().map(line -> line.getBytes(UTF_8));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @MethodSource("seeds")
  @FuzzTest
  void isReadOrRefusedWithAReason(byte[] bytes) {
    isAccepted(bytes);
  }

  @Test
  void survivesEditsOfValidInput() {
    assertThat(seeds()).allMatch(SyncExchangesFuzzTest::isAccepted);
    assertThat(
            seeds()
                .flatMap(seed -> Edits.ofJson(StrictJson.value(new String(seed, UTF_8))).stream())
                .map(json -> json.toString().getBytes(UTF_8))
                .map(SyncExchangesFuzzTest::isAccepted)
                .distinct())
        .contains(true, false);
  }

  private static boolean isAccepted(byte[] bytes) {
    try {
      JsonNode exchange = StrictJson.value(new String(bytes, UTF_8));
      JsonNode request = exchange.path("request");
      JsonNode response = exchange.path("response");
      if (!request.isObject() || !response.isObject()) {
        return false;
      }
      SyncJson.sender(request);
      MembershipJson.digest(request);
      LedgerJson.keyRecordDigest(request);
      MembershipJson.log(response);
      MembershipJson.withoutClaims(response);
      HeldRecords.of(response);
      assertThat(read(request, response)).isNotEmpty();
      return true;
    } catch (KmsException | NotAcknowledgedException | IllegalArgumentException e) {
      assertThat(e.getMessage()).isNotBlank();
      return false;
    }
  }

  private static List<Object> read(JsonNode request, JsonNode response) {
    return switch (SyncJson.type(request)) {
      case DeltaRequest.TYPE ->
          List.of(
              DeltaRequest.of(request, PEER),
              DeltaResponse.of(response, response.path("total").asInt(0), PEER));
      case SnapshotPageRequest.TYPE ->
          List.of(SnapshotPageRequest.of(request, PEER), SnapshotPageResponse.of(response, PEER));
      case LookupRequest.TYPE ->
          List.of(LookupResponse.of(response, LookupRequest.of(request, PEER), PEER));
      case RepairRequest.TYPE ->
          List.of(RepairResponse.of(response, RepairRequest.of(request, PEER), PEER));
      case ClaimBatch.TYPE ->
          List.of(
              ClaimBatch.readResponse(
                  response, PEER, ClaimBatch.readRequest(request, PEER).size()));
      case ClaimPageRequest.TYPE ->
          List.of(ClaimPageRequest.of(request, PEER), ClaimPageResponse.of(response, PEER));
      case MembershipReport.TYPE ->
          List.of(
              MembershipReport.ofRequest(request, PEER),
              MembershipReport.ofResponse(response, PEER));
      case RotationRequest.TYPE ->
          List.of(RotationRequest.of(request), RotationResponse.of(response));
      case CallerList.TYPE -> List.of(CallerList.of(request), CallerList.of(response));
      case OutageReport.TYPE ->
          List.of(OutageReport.of(response, request.path("challenge").asString("")));
      default -> List.of(ClaimRequest.of(request, PEER), ClaimResponse.of(response, PEER));
    };
  }
}
