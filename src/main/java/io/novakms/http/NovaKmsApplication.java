package io.novakms.http;

import io.novakms.http.api.AdminResource;
import io.novakms.http.api.AppsResource;
import io.novakms.http.api.AttestationResource;
import io.novakms.http.api.ClusterKeyResource;
import io.novakms.http.api.CustodyResource;
import io.novakms.http.api.DataResource;
import io.novakms.http.api.GrantsResource;
import io.novakms.http.api.HealthResource;
import io.novakms.http.api.IdentityResource;
import io.novakms.http.api.KmsResource;
import io.novakms.http.api.NodesResource;
import io.novakms.http.api.NonceResource;
import io.novakms.http.api.PrometheusResource;
import io.novakms.http.api.SecretOriginResource;
import io.novakms.http.api.StatusResource;
import io.novakms.http.api.SyncResource;
import io.novakms.http.api.TrailingSlashFilter;
import io.novakms.http.console.ConsoleEnabledFilter;
import io.novakms.http.console.ConsoleResource;
import io.novakms.http.guard.PublicLimitFilter;
import io.novakms.http.guard.RouteTemplate;
import io.novakms.http.message.FaultMapper;
import io.novakms.http.message.JsonResponseFilter;
import io.novakms.http.message.WebExceptionMapper;
import jakarta.ws.rs.ApplicationPath;
import jakarta.ws.rs.core.Application;
import java.util.Map;
import java.util.Set;

/** The routes of the protocol (section 6), at the root. What is not listed here is not served. */
@ApplicationPath("/")
public class NovaKmsApplication extends Application {
  @Override
  public Set<Class<?>> getClasses() {
    return Set.of(
        OverviewResource.class,
        HealthResource.class,
        StatusResource.class,
        IdentityResource.class,
        AttestationResource.class,
        ClusterKeyResource.class,
        SecretOriginResource.class,
        NonceResource.class,
        NodesResource.class,
        KmsResource.class,
        DataResource.class,
        GrantsResource.class,
        AppsResource.class,
        AdminResource.class,
        SyncResource.class,
        CustodyResource.class,
        ConsoleResource.class,
        ConsoleEnabledFilter.class,
        PrometheusResource.class,
        RouteTemplate.class,
        PublicLimitFilter.class,
        TrailingSlashFilter.class,
        JsonResponseFilter.class,
        WebExceptionMapper.class,
        FaultMapper.class);
  }

  @Override
  public Map<String, Object> getProperties() {
    return Map.of(
        // Jersey would describe itself, with its version, in answer to any OPTIONS request.
        "jersey.config.server.wadl.disableWadl", true,
        // No route has constraints of Jakarta Validation, which would be looked for at each
        // request.
        "jersey.config.beanValidation.disable.server", true);
  }
}
