package io.novakms.http;

import io.novakms.admin.RemoteAdmin;
import io.novakms.audit.AuditLog;
import io.novakms.auth.Channels;
import io.novakms.auth.ClientAddressResolver;
import io.novakms.auth.NonceStore;
import io.novakms.auth.RateLimits;
import io.novakms.auth.ResponseSigner;
import io.novakms.config.KmsConfig;
import io.novakms.dev.EmbeddedServer;
import io.novakms.dev.capsule.ListenAddress;
import io.novakms.handover.OriginRecords;
import io.novakms.http.api.AppAdmins;
import io.novakms.http.api.AppData;
import io.novakms.http.api.AppSecrets;
import io.novakms.http.api.BackupChunks;
import io.novakms.http.api.DirectRoutes;
import io.novakms.http.api.GrantRequests;
import io.novakms.http.api.KeyGuard;
import io.novakms.http.api.KeyListing;
import io.novakms.http.api.KeyOperations;
import io.novakms.http.api.LockRequests;
import io.novakms.http.exchange.ExchangeFilter;
import io.novakms.http.exchange.MemoryBudget;
import io.novakms.http.guard.Bindings;
import io.novakms.http.guard.CallerPolicies;
import io.novakms.http.guard.GuardParts;
import io.novakms.http.guard.PersonGuard;
import io.novakms.http.guard.RequestGuard;
import io.novakms.http.warmup.OwnRequests;
import io.novakms.http.warmup.ScratchEntries;
import io.novakms.keys.Grants;
import io.novakms.keys.apps.AppIds;
import io.novakms.metrics.NodeMetrics;
import io.novakms.node.Gate;
import io.novakms.node.Maintenance;
import io.novakms.node.NodeObserver;
import io.novakms.peer.PeerHealthMonitor;
import io.novakms.registry.ChainFacts;
import io.novakms.secret.custody.Custody;
import io.novakms.sync.SyncService;
import io.novakms.sync.read.FreshReads;
import io.novakms.tee.Envelopes;
import io.novakms.testing.PersonBeans;
import io.novakms.testing.RawHttp;
import io.novakms.testing.TestNode;
import io.novakms.wiring.WarmUpGraph;
import io.novakms.wiring.server.LockWatchdog;
import io.novakms.wiring.server.ServerSupport;
import jakarta.servlet.Servlet;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.glassfish.jersey.inject.hk2.AbstractBinder;
import org.glassfish.jersey.server.ResourceConfig;
import org.glassfish.jersey.servlet.ServletContainer;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.commons.support.ReflectionSupport;

/**
 * The HTTP entry in the tests' own process: the WAR's {@code web.xml}, and JAX-RS with {@link
 * NovaKmsApplication}. To be registered as an extension of a test class; each test says which node
 * it is about. Every answer is held against {@code /openapi.json}.
 */
final class InProcessServer implements BeforeAllCallback, AfterAllCallback {
  /** Mutation testing runs each test by itself, and would spend most of its time on restarts. */
  private static final boolean IS_KEPT = Boolean.getBoolean("kms.server.kept");

  private final Optional<Class<? extends HttpServlet>> inPlaceOfRoutes;
  private EmbeddedServer server;
  private volatile TestNode node;
  private volatile MemoryBudget memory;
  private volatile LockWatchdog locks;
  private volatile OwnRequests own;
  private volatile ServerSupport support;
  private volatile boolean wasDirect;

  InProcessServer() {
    this.inPlaceOfRoutes = Optional.empty();
  }

  /** A server on which {@code other} answers in the place of JAX-RS. */
  InProcessServer(Class<? extends HttpServlet> other) {
    this.inPlaceOfRoutes = Optional.of(other);
  }

  /** Serves {@code node} from now on. */
  RawHttp serve(TestNode node) {
    return serve(node, new MemoryBudget(node.config));
  }

  /** As above, with {@code memory} for all requests. */
  RawHttp serve(TestNode node, MemoryBudget memory) {
    this.node = node;
    this.memory = memory;
    this.support = new ServerSupport();
    this.locks = node.graph.bean(LockWatchdog.class);
    URI url = server.url().resolve("/");
    this.own =
        new OwnRequests(
            node.graph.warmUp(),
            node.graph.bean(WarmUpGraph.class),
            node.graph.bean(ScratchEntries.class),
            node.config,
            node.world,
            () -> Optional.of(url));
    return new RawHttp(url, LiveAnswers.OF_THIS_BUILD);
  }

  /** Returns what the node knows about its server. */
  ServerSupport support() {
    return support;
  }

  /** Whether the last request reached its resource without JAX-RS. */
  boolean wasDirect() {
    return wasDirect;
  }

  /** What the node sends itself. */
  OwnRequests own() {
    return own;
  }

  /** What all requests under way share. */
  MemoryBudget budget() {
    return memory;
  }

  @Override
  public void beforeAll(ExtensionContext test) throws IOException {
    if (IS_KEPT && server != null) {
      return;
    }
    Servlet routes =
        inPlaceOfRoutes.isPresent()
            ? ReflectionSupport.newInstance(inPlaceOfRoutes.get())
            : new ServletContainer(application());
    Path scratch = Path.of("target", "in-process-server").toAbsolutePath();
    server =
        new EmbeddedServer(
            this::filter, routes, inPlaceOfRoutes.isEmpty(), ListenAddress.LOOPBACK, 0, scratch);
  }

  @Override
  public void afterAll(ExtensionContext test) {
    if (!IS_KEPT) {
      server.close();
    }
  }

  private Object filter(Class<?> type) {
    if (type == RequestContextFilter.class) {
      return Injection.into(
          new RequestContextFilter(),
          Map.of(
              "routes",
              this::routes,
              "metrics",
              () -> node.metrics,
              "clients",
              () -> node.clients,
              "own",
              () -> own));
    }
    return type == ExchangeFilter.class
        ? Injection.into(
            new ExchangeFilter(),
            Map.of(
                "config",
                () -> node.config,
                "budget",
                () -> memory,
                "clients",
                () -> node.clients,
                "callers",
                () -> node.authentication,
                "limited",
                () -> node.limits,
                "metrics",
                () -> node.metrics,
                "locks",
                () -> locks,
                "world",
                () -> node.world))
        : ReflectionSupport.newInstance(type);
  }

  private ResourceConfig application() {
    return ResourceConfig.forApplication(new NovaKmsApplication())
        .register(
            new AbstractBinder() {
              @Override
              protected void configure() {
                bindFactory(() -> node.config).to(KmsConfig.class);
                bindFactory(() -> node.custody).to(Custody.class);
                bindFactory(() -> node.graph.origins()).to(OriginRecords.class);
                bindFactory(() -> node.envelopes).to(Envelopes.class);
                bindFactory(() -> node.audit).to(AuditLog.class);
                bindFactory(() -> node.heart.gate()).to(Gate.class);
                bindFactory(() -> node.observer).to(NodeObserver.class);
                bindFactory(() -> node.maintenance).to(Maintenance.class);
                bindFactory(() -> support).to(ServerSupport.class);
                bindFactory(() -> node.health).to(PeerHealthMonitor.class);
                bindFactory(() -> node.nonces).to(NonceStore.class);
                bindFactory(InProcessServer.this::channels).to(Channels.class);
                bindFactory(() -> node.limits).to(RateLimits.class);
                bindFactory(() -> node.clients).to(ClientAddressResolver.class);
                bindFactory(() -> node.metrics).to(NodeMetrics.class);
                bindFactory(() -> node.sync).to(SyncService.class);
                bindFactory(InProcessServer.this::guard).to(RequestGuard.class);
                bindFactory(InProcessServer.this::bindings).to(Bindings.class);
                bindFactory(InProcessServer.this::data).to(AppData.class);
                bindFactory(() -> persons().guard()).to(PersonGuard.class);
                bindFactory(() -> persons().admins()).to(AppAdmins.class);
                bindFactory(() -> persons().secrets(data())).to(AppSecrets.class);
                bindFactory(() -> persons().locks(data())).to(LockRequests.class);
                bindFactory(() -> persons().listing(data())).to(KeyListing.class);
                bindFactory(() -> persons().grants()).to(GrantRequests.class);
                bindFactory(() -> persons().admin()).to(RemoteAdmin.class);
                bindFactory(() -> persons().chunks()).to(BackupChunks.class);
                bindFactory(InProcessServer.this::keys).to(KeyOperations.class);
                bindFactory(() -> node.graph.chainFacts()).to(ChainFacts.class);
                bindFactory(() -> node.signer).to(ResponseSigner.class);
              }
            });
  }

  DirectRoutes routes() {
    return new DirectRoutes(
        guard(), data(), node.nonces, channels(), node.limits, keys(), node.metrics) {
      @Override
      public Optional<Route> of(HttpServletRequest request) {
        Optional<Route> route = super.of(request).filter(any -> inPlaceOfRoutes.isEmpty());
        wasDirect = route.isPresent();
        return route;
      }
    };
  }

  private KeyOperations keys() {
    return new KeyOperations(
        node.graph.chainFacts(),
        node.graph.attested(),
        node.graph.ledgers(),
        node.graph.bean(KeyGuard.class),
        node.metrics,
        node.clock);
  }

  private PersonBeans persons() {
    return new PersonBeans(node.graph);
  }

  private AppData data() {
    return new AppData(
        node.store,
        node.values,
        node.writes,
        node.absent,
        node.graph.bean(FreshReads.class),
        node.repair,
        node.graph.claims(),
        node.graph.catchUp(),
        node.graph.bean(KeyGuard.class),
        node.config,
        node.graph.ticker());
  }

  private Channels channels() {
    return node.graph.bean(Channels.class);
  }

  private Bindings bindings() {
    return new Bindings(node.envelopes, node.clock, node.config);
  }

  private RequestGuard guard() {
    return new RequestGuard(
        node.heart.gate(),
        new CallerPolicies(
            node.apps,
            node.graph.bean(AppIds.class),
            node.graph.bean(Grants.class),
            node.peers,
            node.limits,
            node.config),
        new GuardParts(
            node.authentication,
            node.envelopes,
            bindings(),
            channels(),
            node.signer,
            node.nonces,
            node.audit,
            node.metrics));
  }
}
