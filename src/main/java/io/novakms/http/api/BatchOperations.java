package io.novakms.http.api;

import io.novakms.http.guard.AppRequest;
import io.novakms.http.guard.RequestAudit;
import io.novakms.http.message.Errors;
import io.novakms.http.message.Fields;
import io.novakms.metrics.BatchOperation;
import io.novakms.metrics.NodeMetrics;
import io.novakms.model.AppId;
import io.novakms.model.Attempt;
import io.novakms.model.KmsException;
import jakarta.ws.rs.core.Response;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Executes the operations of a batch with the handlers of the single requests. Each operation has
 * its own result and its own audit event. Thread-safe.
 */
record BatchOperations(AppData data, KeyOperations keys, NodeMetrics metrics) {
  /** The size of a result apart from the value that it returns and the fields that it echoes. */
  private static final int RESULT_BYTES = 256;

  private static final String STATUS = "status";

  /** The groups of a batch's operations, in the order in which they run. */
  private enum Phase {
    VALUES_AND_DERIVED_KEYS,
    SIGNATURES,
    PUBLIC_KEYS
  }

  private record Single(BatchOperation operation, AppRequest request) {
    Phase phase() {
      return switch (operation) {
        case DERIVE, GET, PUT, DELETE, MESSAGE_KEY -> Phase.VALUES_AND_DERIVED_KEYS;
        case SIGN -> Phase.SIGNATURES;
        case PUBLIC_KEY -> Phase.PUBLIC_KEYS;
      };
    }
  }

  /**
   * Returns {@code {app_id, results}}.
   *
   * @throws KmsException if there is no memory for the results, the app's other batches leave no
   *     room for its writes, or too many requests are waiting. Nothing has changed then
   */
  JsonNode execute(AppRequest request) {
    BatchRequest batch = BatchRequest.of(request.body());
    request.countAs(batch.cost());
    keys.images().accept(request);
    // The operations have events of their own.
    request.audit().onlyFailures();
    return inTurn(
        data, request, batch.entries().size(), batch.writes(), () -> runAll(request, batch));
  }

  /** Runs the {@code work} of a batch of any kind, or refuses it as {@link #execute} does. */
  static JsonNode inTurn(
      AppData data, AppRequest request, int operations, int writes, Supplier<JsonNode> work) {
    AppId app = request.app();
    request.allowEveryGrant();
    // Reserved first, because the result of an executed write must never be dropped.
    request.reserveTexts((long) RESULT_BYTES * operations);
    if (writes > 0) {
      request.reserveWait();
    }
    return data.batches()
        .run(app, writes, work)
        .orElseThrow(
            () ->
                request.overload(
                    "too many of your writes are in progress, so this batch was not executed",
                    data.batches().retryAfter(app)));
  }

  private JsonNode runAll(AppRequest request, BatchRequest batch) {
    ReadAllowance reads = new ReadAllowance(data.maxResponseBytes(), request::reserveTexts);
    List<Single> singles = new ArrayList<>();
    for (BatchRequest.Entry entry : batch.entries()) {
      singles.add(
          new Single(
              entry.operation(),
              request.operation(
                  entry.body(),
                  auditAction(entry.operation()),
                  entry.operation() == BatchOperation.GET ? reads : request::reserveTexts)));
    }
    // A charge begins to expire when it is made, so no signature waits for a value's transfer.
    // The usage of a budget includes the batch's own charges.
    Map<Phase, Iterator<Attempt<JsonNode>>> attempts = new EnumMap<>(Phase.class);
    for (Phase phase : Phase.values()) {
      List<Single> due = singles.stream().filter(single -> single.phase() == phase).toList();
      attempts.put(phase, run(phase, request, due).iterator());
    }

    ObjectNode response = request.response();
    ArrayNode results = response.putArray("results");
    int worst = 0;
    for (Single single : singles) {
      ObjectNode result = result(attempts.get(single.phase()).next(), single.request().audit());
      int status = result.get(STATUS).intValue(0);
      metrics.batches().countOperation(single.operation(), status);
      worst = Math.max(worst, status);
      results.add(result);
    }
    metrics.batches().countBatch();
    metrics.requests().countIfFailed(worst);
    metrics.appLoads().addBatch(request.app(), batch.cost(), worst);
    return response;
  }

  private List<Attempt<JsonNode>> run(Phase phase, AppRequest request, List<Single> singles) {
    if (phase == Phase.SIGNATURES) {
      // Together, so that the charges of one key share one write of its ledger.
      return keys.signAll(request, singles.stream().map(Single::request).toList());
    }
    return data.steps().runAll(request, singles, this::firstStep);
  }

  private DataStep firstStep(Single single) {
    AppRequest request = single.request();
    return switch (single.operation()) {
      case DERIVE -> new DataStep.Done(keys.derive(request));
      case PUBLIC_KEY ->
          request.fields().flag("usage")
              ? new DataStep.Alone(() -> keys.publicKey(request))
              : new DataStep.Done(keys.publicKey(request));
      case SIGN -> throw new IllegalArgumentException("signatures have a phase of their own");
      case MESSAGE_KEY -> new MessageKeys(data, keys).begin(request);
      case PUT -> data.beginWrite(request);
      case DELETE -> data.beginDelete(request);
      case GET -> {
        Fields fields = request.fields();
        yield data.beginRead(request, fields.text("key"), ReadMode.of(fields));
      }
    };
  }

  private static String auditAction(BatchOperation operation) {
    return switch (operation) {
      case DERIVE, PUBLIC_KEY, SIGN, MESSAGE_KEY -> operation.word();
      case GET -> "data.read";
      case PUT -> "data.write";
      case DELETE -> "data.delete";
    };
  }

  /** Returns the result of one operation, and completes its event. */
  static ObjectNode result(Attempt<JsonNode> attempt, RequestAudit audit) {
    ObjectNode result = JsonNodeFactory.instance.objectNode();
    try {
      ObjectNode response = (ObjectNode) attempt.get();
      audit.handled();
      return result.put(STATUS, Response.Status.OK.getStatusCode()).setAll(response);
    } catch (RuntimeException e) {
      audit.failed(e);
      return result.put(STATUS, Errors.answer(e).getStatus()).setAll(Errors.bodyInEnvelope(e));
    }
  }
}
