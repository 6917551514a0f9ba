package io.novakms.http.api;

import io.novakms.admin.AdminOperation;
import io.novakms.admin.RemoteAdmin;
import io.novakms.http.guard.PersonGuard;
import io.novakms.http.guard.PersonGuard.OperatorRequest;
import io.novakms.http.guard.RequestAudit;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.NotFoundException;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.Response;
import tools.jackson.databind.JsonNode;

/** {@code POST /admin/{operation}}: what JMX offers, for the wallets in {@code KMS_OPERATORS}. */
@ApplicationScoped
@Path("/admin/{operation}")
public class AdminResource {
  private final PersonGuard guard;
  private final RemoteAdmin admin;
  private final BackupChunks backups;

  /** Only for the container's proxy. */
  public AdminResource() {
    this(null, null, null);
  }

  /** Creates the resource behind {@code guard}. */
  @Inject
  public AdminResource(PersonGuard guard, RemoteAdmin admin, BackupChunks backups) {
    this.guard = guard;
    this.admin = admin;
    this.backups = backups;
  }

  /** Runs one operation. */
  @POST
  public Response run(@Context HttpServletRequest request, @PathParam("operation") String word) {
    AdminOperation operation = AdminOperation.of(word).orElseThrow(NotFoundException::new);
    return guard.answerOperator(
        request,
        operation.event(),
        operation.isForBackupOperators(),
        admitted -> run(operation, admitted));
  }

  private JsonNode run(AdminOperation operation, OperatorRequest request) {
    RequestAudit audit = request.audit();
    return switch (operation) {
      case STATUS -> admin.status();
      case DOWNLOAD -> backups.download(request);
      case UPLOAD -> backups.upload(request);
      default -> admin.run(operation, request.body(), audit::target, audit::detail);
    };
  }
}
