package io.novakms.released;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.novakms.admin.AdminOperation;
import io.novakms.attestation.OriginRecord;
import io.novakms.audit.AuditLog;
import io.novakms.cli.setup.IdentityFile;
import io.novakms.crypto.CanonicalJson;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.SigningAlgorithm;
import io.novakms.crypto.StrictJson;
import io.novakms.grant.AdminList;
import io.novakms.http.message.Json;
import io.novakms.message.CallerList;
import io.novakms.message.ClaimBatch;
import io.novakms.message.ClaimPageRequest;
import io.novakms.message.ClaimPageResponse;
import io.novakms.message.ClaimRequest;
import io.novakms.message.ClaimResponse;
import io.novakms.message.DeltaRequest;
import io.novakms.message.DeltaResponse;
import io.novakms.message.LargeValue;
import io.novakms.message.LookupRequest;
import io.novakms.message.LookupResponse;
import io.novakms.message.MasterSecretRequest;
import io.novakms.message.MasterSecretResponse;
import io.novakms.message.MembershipJson;
import io.novakms.message.MembershipReport;
import io.novakms.message.OutageReport;
import io.novakms.message.ReadRequest;
import io.novakms.message.ReadResponse;
import io.novakms.message.RecordData;
import io.novakms.message.RecordReader;
import io.novakms.message.RejectedException;
import io.novakms.message.RepairRequest;
import io.novakms.message.RepairResponse;
import io.novakms.message.Responder;
import io.novakms.message.RotationRequest;
import io.novakms.message.RotationResponse;
import io.novakms.message.SnapshotPageRequest;
import io.novakms.message.SnapshotPageResponse;
import io.novakms.message.SnapshotRequest;
import io.novakms.message.StoredRecord;
import io.novakms.message.SyncJson;
import io.novakms.message.TransferJson;
import io.novakms.model.Wallet;
import io.novakms.peer.HolderStatement;
import io.novakms.peer.PeerStatus;
import io.novakms.policy.Policy;
import io.novakms.registry.rpc.RpcResponse;
import io.novakms.secret.custody.CustodyFileReader;
import io.novakms.signing.Signable;
import io.novakms.sync.lookup.UndecidedException;
import io.novakms.tee.Envelope;
import io.novakms.tool.OwnerKeyFile;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.commons.support.HierarchyTraversalMode;
import org.junit.platform.commons.support.ReflectionSupport;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Gives the {@link Corpus} of messages, responses and stored files to their parsers. */
@Tag("ci")
class ReleasedDocumentsTest {
  private static final Wallet PEER = Wallet.parse("0x" + "11".repeat(Wallet.BYTES));

  private final CryptoProviders crypto = CryptoProviders.available();
  @TempDir private Path directory;

  @Test
  void messagesOfPeersAreReadAsByTheRelease() throws IOException {
    Corpus.check(
        "peers",
        sample ->
            text ->
                sample.has("request")
                    ? response(StrictJson.object(text), sample.get("request"))
                    : message(sample.get("reader").asString(), StrictJson.object(text)));
  }

  @Test
  void otherDocumentsAreReadAsByTheRelease() throws IOException {
    Corpus.check("documents", sample -> text -> document(sample.get("reader").asString(), text));
  }

  private static Object message(String reader, ObjectNode json) {
    return switch (reader) {
      case "request" -> request(json);
      case "status" -> status(PeerStatus.of(json));
      case "record" -> record(json);
      case "envelope" -> Envelope.parse(json);
      case "origins" -> OriginRecord.listIn(json);
      case "additions" ->
          List.of(
              call("sync.process.ProcessStatement", "of", json),
              Responder.of(json),
              HolderStatement.state(json),
              MembershipJson.digest(json),
              MembershipJson.withoutClaims(json),
              TransferJson.isBusy(json),
              TransferJson.isWithoutRecords(json),
              RecordData.times(json).values(),
              LargeValue.in(json, json).stream().map(one -> one.name().version()).toList());
      default -> throw new AssertionError(reader);
    };
  }

  private static Object request(JsonNode json) {
    SyncJson.sender(json);
    return switch (SyncJson.type(json)) {
      case "delta" -> DeltaRequest.of(json, PEER);
      case "read" -> ReadRequest.of(json, PEER);
      case "lookup" -> LookupRequest.of(json, PEER);
      case "repair" -> RepairRequest.of(json, PEER);
      case "snapshot_page" -> SnapshotPageRequest.of(json, PEER);
      case "claim", "accept", "ledger_claim", "ledger_accept" -> ClaimRequest.of(json, PEER);
      case "claim_batch" -> ClaimBatch.readRequest(json, PEER);
      case "claim_page" -> ClaimPageRequest.of(json, PEER);
      case "membership" -> MembershipReport.ofRequest(json, PEER).toRequest();
      case "rotation" -> RotationRequest.of(json);
      case "master_secret_request" -> MasterSecretRequest.of(json);
      case "callers" -> CallerList.of(json).request();
      default -> Outcome.refused("unknown-type", "");
    };
  }

  private static Object response(JsonNode json, JsonNode request) {
    return switch (SyncJson.type(request)) {
      case "delta" -> DeltaResponse.of(json, request.get("sent").asInt(), PEER);
      case "read" -> ReadResponse.of(json, ReadRequest.of(request, PEER), PEER);
      case "lookup" -> LookupResponse.of(json, LookupRequest.of(request, PEER), PEER);
      case "repair" -> RepairResponse.of(json, RepairRequest.of(request, PEER), PEER);
      case "snapshot_request" -> SnapshotRequest.response(RecordData.ofSnapshot(json));
      case "snapshot_page" -> SnapshotPageResponse.of(json, PEER);
      case "claim_batch" -> ClaimBatch.readResponse(json, PEER, ClaimBatch.MAX_ENTRIES);
      case "claim_page" -> ClaimPageResponse.of(json, PEER);
      case "membership" -> MembershipReport.ofResponse(json, PEER).toResponse();
      case "rotation" -> RotationResponse.of(json);
      case "master_secret_request" -> MasterSecretResponse.of(json);
      case "callers" -> CallerList.of(json).response();
      case "outage" ->
          OutageReport.of(json, request.get("challenge").asString()).answering(request);
      case "usage" -> call("usage.MemberUse", "of", json);
      default -> ClaimResponse.of(json, PEER);
    };
  }

  private static Object status(PeerStatus status) {
    return List.of(
        status.wallet(),
        status.serviceAvailable(),
        status.servesPeers(),
        status.secret(),
        status.hasSecret(),
        status.holding(),
        status.bootEpoch(),
        status.details());
  }

  private static Object record(JsonNode json) {
    try {
      return StoredRecord.toJson(new RecordReader(4096).read(json));
    } catch (RejectedException e) {
      return Outcome.refused(e.rejection().name(), "");
    }
  }

  private Object document(String reader, String text) throws IOException {
    byte[] bytes = text.getBytes(UTF_8);
    return switch (reader) {
      case "policy" -> Policy.parse(StrictJson.value(text)).hash().toString();
      case "TYPED_DATA", "TRANSACTION", "AUTHORIZATION" ->
          Signable.parse(
                  SigningAlgorithm.SECP256K1, Signable.Kind.valueOf(reader), StrictJson.value(text))
              .input();
      case "RESTORE_APP", "BACKUP_AND_PRUNE" ->
          Arrays.asList(AdminOperation.valueOf(reader).arguments(StrictJson.object(text)));
      case "writers" -> written(StrictJson.object(text));
      case "batch" -> batch(bytes);
      case "rate-limit" -> call("registry.rpc.RpcCodec", "rateLimit", text);
      case "block" -> call("registry.rpc.ChainBlock", "translate", StrictJson.value(text));
      case "fees" -> call("registry.tx.Fees", "market", StrictJson.value(text));
      case "capsule" -> call("tee.CapsuleResponse", "parse", "/v1", bytes);
      case "trust-note" ->
          ((Optional<?>) call("debt.TrustNote", "parse", text)).map(note -> on(note, "text"));
      case "locks" -> locks(bytes);
      case "enrollment" ->
          call(
              "keys.apps.EnrollmentCodec",
              "encode",
              call("keys.apps.EnrollmentCodec", "decode", bytes));
      case "admins" -> AdminList.parse(bytes);
      case "custody" -> new CustodyFileReader(crypto).read(bytes).bytes();
      case "audit" -> audit(text);
      case "identity" -> on(IdentityFile.read(file(text)), "json");
      case "nodes" -> call("cli.LastKnownNodes", "read", file(text));
      case "owner-key" ->
          new OwnerKeyFile(file(text), crypto).read("correct horse battery"::toCharArray).wallet();
      case "export" -> call("registrar.AppExport", "parse", StrictJson.value(text));
      case "proof" -> call("cli.keys.PublishedKey", "parse", StrictJson.value(text));
      default -> throw new AssertionError(reader);
    };
  }

  /** The release's parser threw IllegalArgumentException, which its only caller converted. */
  private static Object locks(byte[] bytes) {
    try {
      return on(call("keys.AppLocks", "decode", bytes), "encode");
    } catch (UndecidedException e) {
      throw new IllegalArgumentException(e);
    }
  }

  private static Object written(ObjectNode json) {
    return List.of(
        json.toString(),
        json.toPrettyString(),
        new String(Json.bytes(json), UTF_8),
        AuditLog.text(json),
        call("tee.CapsuleClient", "quoted", json.toString()),
        CanonicalJson.encode(json));
  }

  private static Object batch(byte[] bytes) {
    List<?> responses = (List<?>) call("registry.rpc.RpcCodec", "read", bytes, 3);
    return responses.stream()
        .map(RpcResponse.class::cast)
        .map(one -> List.of(one, call("registry.rpc.ContractResponse", "counts", one)))
        .toList();
  }

  private static Object audit(String line) {
    return List.of(
        call("wiring.server.AuditFiles", "position", line),
        ((Optional<?>) call("cli.audit.Event", "parse", line))
            .map(event -> List.of(on(event, "time"), on(event, "seq"), on(event, "predecessor"))));
  }

  private Path file(String text) throws IOException {
    return Files.writeString(directory.resolve("file.json"), text);
  }

  /** Calls a static method that only its own package can see. */
  private static Object call(String type, String name, Object first, Object... more) {
    Object[] arguments = Stream.concat(Stream.<Object>of(first), Stream.of(more)).toArray();
    Class<?> owner = ReflectionSupport.tryToLoadClass("io.novakms." + type).toOptional().get();
    Method method =
        ReflectionSupport.findMethods(
                owner,
                one ->
                    one.getName().equals(name)
                        && one.getParameterCount() == arguments.length
                        && one.getParameterTypes()[0].isInstance(arguments[0]),
                HierarchyTraversalMode.TOP_DOWN)
            .get(0);
    return ReflectionSupport.invokeMethod(method, null, arguments);
  }

  private static Object on(Object target, String name) {
    return ReflectionSupport.invokeMethod(
        ReflectionSupport.findMethod(target.getClass(), name).orElseThrow(), target);
  }
}
