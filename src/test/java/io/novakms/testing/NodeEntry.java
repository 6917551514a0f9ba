package io.novakms.testing;

import io.novakms.auth.Channels;
import io.novakms.auth.ClientAddressResolver;
import io.novakms.http.api.AppData;
import io.novakms.http.api.AppsResource;
import io.novakms.http.api.ClusterKeyResource;
import io.novakms.http.api.DirectRoutes;
import io.novakms.http.api.GrantsResource;
import io.novakms.http.api.IdentityResource;
import io.novakms.http.api.KeyGuard;
import io.novakms.http.api.KeyOperations;
import io.novakms.http.api.StatusResource;
import io.novakms.http.api.SyncResource;
import io.novakms.http.exchange.MemoryBudget;
import io.novakms.http.exchange.RequestClient;
import io.novakms.http.guard.Bindings;
import io.novakms.http.guard.CallerPolicies;
import io.novakms.http.guard.GuardParts;
import io.novakms.http.guard.RequestGuard;
import io.novakms.http.message.Errors;
import io.novakms.http.message.Json;
import io.novakms.keys.Grants;
import io.novakms.keys.apps.AppIds;
import io.novakms.model.KmsException;
import io.novakms.peer.PeerHttp;
import io.novakms.sync.read.FreshReads;
import io.novakms.wiring.NodeGraph;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.WebApplicationException;
import jakarta.ws.rs.core.Response;
import java.time.Clock;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The HTTP entry of one node from the routes down: the resources of JAX-RS, the guard, and all
 * below. What a server and JAX-RS do before them is left out.
 */
public final class NodeEntry {
  private static final DateTimeFormatter DATE =
      DateTimeFormatter.RFC_1123_DATE_TIME.withZone(ZoneOffset.UTC);

  private final StatusResource status;
  private final ClusterKeyResource clusterKey;
  private final IdentityResource identity;
  private final SyncResource sync;
  private final AppsResource apps;
  private final GrantsResource grants;
  private final DirectRoutes routes;
  private final Clock clock;
  private final ClientAddressResolver clients;
  private final MemoryBudget memory;

  /** The entry of {@code node}; {@code clock} dates its answers. */
  public NodeEntry(NodeGraph node, Clock clock) {
    this(node, clock, node.bean(KeyGuard.class));
  }

  /** Creates an entry with {@code keyGuard} in place of the node's own. */
  public NodeEntry(NodeGraph node, Clock clock, KeyGuard keyGuard) {
    this.clock = clock;
    this.clients = node.clients();
    this.memory = new MemoryBudget(node.config());
    RequestGuard guard = guard(node, clock);
    this.status = new StatusResource(node.observer(), node.config(), node.audit());
    this.clusterKey = new ClusterKeyResource(node.gate(), node.chainFacts(), node.signer());
    this.identity = new IdentityResource(node.signer(), node.observer());
    this.sync = new SyncResource(guard, node.sync());
    AppData data = data(node, keyGuard);
    KeyOperations keys =
        new KeyOperations(
            node.chainFacts(), node.attested(), node.ledgers(), keyGuard, node.metrics(), clock);
    PersonBeans people = new PersonBeans(node);
    this.apps =
        new AppsResource(
            people.guard(),
            guard,
            people.admins(),
            people.secrets(data),
            people.locks(data),
            people.listing(data),
            keys);
    this.grants =
        new GrantsResource(guard, people.grants(), people.locks(data), people.listing(data));
    this.routes =
        new DirectRoutes(
            guard,
            data,
            node.nonces(),
            node.bean(Channels.class),
            node.limits(),
            keys,
            node.metrics());
  }

  /** Returns the handlers of the values of {@code node}. */
  public static AppData data(NodeGraph node, KeyGuard keyGuard) {
    return new AppData(
        node.store(),
        node.values(),
        node.writes(),
        node.absent(),
        node.bean(FreshReads.class),
        node.repair(),
        node.claims(),
        node.catchUp(),
        keyGuard,
        node.config(),
        node.ticker());
  }

  /** Returns the guard of the routes of apps and peers. */
  static RequestGuard guard(NodeGraph node, Clock clock) {
    CallerPolicies policies =
        new CallerPolicies(
            node.apps(),
            node.bean(AppIds.class),
            node.bean(Grants.class),
            node.peers(),
            node.limits(),
            node.config());
    return new RequestGuard(
        node.gate(),
        policies,
        new GuardParts(
            node.callers(),
            node.envelopes(),
            new Bindings(node.envelopes(), clock, node.config()),
            node.bean(Channels.class),
            node.signer(),
            node.nonces(),
            node.audit(),
            node.metrics()));
  }

  /** Answers a request from the address {@code client}. */
  public PeerHttp.Answer answer(String client, PeerHttp.Request request) {
    HttpServletRequest received = SimulatedRequest.of(client, request);
    try (MemoryBudget.Reservation held = memory.begin(request.url().getPath().equals("/sync"))) {
      held.attachTo(received);
      held.ofClient(RequestClient.resolve(received, clients).site());
      return answer(route(request, received));
    } catch (KmsException e) {
      return answer(Errors.answer(e));
    } catch (WebApplicationException e) {
      return answer(e.getResponse());
    }
  }

  /** Whether all memory for requests is given back. */
  public boolean isIdle() {
    return memory.taken() == 0 && memory.owners() == 0;
  }

  private Response route(PeerHttp.Request request, HttpServletRequest received) {
    String path = request.url().getPath();
    if (path.equals("/status")) {
      String query = request.url().getQuery();
      return Response.ok(
              status.status(query == null ? null : query.substring("challenge=".length())))
          .build();
    }
    if (path.equals("/.well-known/cluster-key")) {
      return Response.ok(clusterKey.clusterKey()).build();
    }
    if (path.equals("/identity")) {
      String[] values =
          request.url().getQuery().substring("nonce=".length()).split("&after_block=");
      return Response.ok(identity.identity(values[0], values.length > 1 ? values[1] : null))
          .build();
    }
    if (path.equals("/sync")) {
      return sync.sync(received);
    }
    if (path.startsWith("/apps/") && path.endsWith("/channel")) {
      return apps.openChannel(received, path.split("/")[2]);
    }
    if (path.endsWith("/secrets/set")) {
      return apps.setSecret(received, path.split("/")[2]);
    }
    if (path.endsWith("/secrets/delete")) {
      return apps.deleteSecret(received, path.split("/")[2]);
    }
    if (path.endsWith("/secrets/list")) {
      return apps.listSecrets(received, path.split("/")[2]);
    }
    if (path.endsWith("/keys/list")) {
      return apps.listKeys(received, path.split("/")[2]);
    }
    if (path.equals("/kms/grants/issue")) {
      return grants.issue(received);
    }
    if (path.equals("/kms/grants/revoke")) {
      return grants.revoke(received);
    }
    if (path.endsWith("/grants/revoke")) {
      return apps.revoke(received, path.split("/")[2]);
    }
    if (path.contains("/locks/")) {
      return locks(path.split("/")[4], received, path.split("/")[2]);
    }
    return routes.of(received).orElseThrow().method().apply(received);
  }

  private Response locks(String route, HttpServletRequest received, String app) {
    return switch (route) {
      case "disable" -> apps.disable(received, app);
      case "enable" -> apps.enable(received, app);
      case "min-generation" -> apps.setMinimum(received, app);
      case "lift" -> apps.lift(received, app);
      default -> apps.listLocks(received, app);
    };
  }

  private PeerHttp.Answer answer(Response response) {
    Map<String, List<String>> headers = new TreeMap<>(response.getStringHeaders());
    headers.put("date", List.of(DATE.format(clock.instant())));
    Object entity = response.getEntity();
    byte[] body = entity == null ? new byte[0] : Json.bytes(entity);
    return new PeerHttp.Answer(new PeerHttp.Head(response.getStatus(), headers), body);
  }
}
