package io.novakms.http;

import io.novakms.auth.CallerKind;
import io.novakms.diagnostics.BuildVersion;
import io.novakms.http.console.ConsoleResource;
import java.util.List;

/** {@code GET /}: what this is and how to call it. */
public record OverviewResponse(
    String service, String version, AuthHeaders authHeaders, List<Endpoint> endpoints) {
  /** One route. */
  public record Endpoint(String method, String path, String caller, String purpose) {}

  /** Headers by kind of caller. */
  public record AuthHeaders(List<String> app, List<String> peer) {}

  private static final Endpoint CONSOLE =
      new Endpoint("GET", ConsoleResource.PATH + "/", "anyone", "the console, for a browser");

  private static final List<Endpoint> ENDPOINTS =
      List.of(
          new Endpoint("GET", "/", "anyone", "this overview"),
          new Endpoint("GET", "/health", "anyone", "200 if this node serves, else 503"),
          new Endpoint("GET", "/status", "anyone", "this node's state"),
          new Endpoint("GET", "/nonce", "anyone", "a nonce to sign, good for one request"),
          new Endpoint("GET", "/nodes", "anyone", "the nodes of the cluster"),
          new Endpoint("GET", "/identity?nonce=<nonce>", "anyone", "proof of this node's identity"),
          new Endpoint(
              "POST", "/.well-known/attestation", "anyone", "attestation of this node's image"),
          new Endpoint("GET", "/.well-known/cluster-key", "anyone", "the signer of key proofs"),
          new Endpoint(
              "GET",
              "/.well-known/secret-origin?hash=<hash>",
              "anyone",
              "which image generated a secret"),
          new Endpoint("POST", "/kms/channel", "app", "opens a post-quantum channel"),
          new Endpoint("POST", "/kms/derive", "app", "derives a key for the app"),
          new Endpoint("POST", "/kms/public-key", "app", "a signing key's address"),
          new Endpoint(
              "POST", "/kms/sign", "app", "signs with a key that never leaves the cluster"),
          new Endpoint("GET", "/kms/data", "app", "the keys of the app's values"),
          new Endpoint("GET", "/kms/data?prefix=&after=&limit=", "app", "one page of the keys"),
          new Endpoint("GET", "/kms/data?key=<key>", "app", "reads a value; works for every key"),
          new Endpoint(
              "GET", "/kms/data/<key>", "app", "reads a value; use ?key= for unusual keys"),
          new Endpoint("POST", "/kms/data", "app", "reads or lists in a channel"),
          new Endpoint("PUT", "/kms/data", "app", "writes a value"),
          new Endpoint("DELETE", "/kms/data", "app", "deletes a value"),
          new Endpoint("POST", "/kms/batch", "app", "up to 100 operations in one request"),
          new Endpoint("POST", "/kms/message-key", "app", "the key of one ciphertext"),
          new Endpoint("POST", "/kms/grants/issue", "app", "lets a key pair act for the app"),
          new Endpoint("POST", "/kms/grants/revoke", "app", "ends the grants of a name"),
          new Endpoint("POST", "/apps/<app>/channel", "app admin", "opens a post-quantum channel"),
          new Endpoint("POST", "/apps/<app>/secrets/set", "app admin", "stores a secret"),
          new Endpoint("POST", "/apps/<app>/secrets/batch", "app admin", "stores several secrets"),
          new Endpoint("POST", "/apps/<app>/secrets/delete", "app admin", "deletes a secret"),
          new Endpoint("POST", "/apps/<app>/secrets/list", "app admin", "the names of the secrets"),
          new Endpoint(
              "POST", "/apps/<app>/keys/list", "app admin", "the app's keys and their last use"),
          new Endpoint(
              "POST", "/apps/<app>/locks/list", "app admin", "the locks on the app's keys"),
          new Endpoint("POST", "/apps/<app>/locks/disable", "app admin", "disables a key"),
          new Endpoint("POST", "/apps/<app>/locks/enable", "app admin", "enables a key again"),
          new Endpoint(
              "POST", "/apps/<app>/locks/min-generation", "app admin", "retires old generations"),
          new Endpoint("POST", "/apps/<app>/locks/lift", "app admin", "lifts a wallet's locks"),
          new Endpoint(
              "POST", "/apps/<app>/grants/revoke", "app admin", "ends the grants of a name"),
          new Endpoint("POST", "/apps/<app>/public-key", "app admin", "a signing key's address"),
          new Endpoint("POST", "/admin/<operation>", "operator", "drain, backup, restore and more"),
          new Endpoint("POST", "/sync", "peer", "replication between nodes"),
          new Endpoint("GET", "/custody", "anyone", "the custody file, if custodians are set"),
          new Endpoint("GET", "/custody/copy", "anyone", "the same with its origin records"),
          new Endpoint("GET", "/custody/key", "anyone", "the key that receives shares"),
          new Endpoint("POST", "/custody/shares", "custodian", "takes a share of the secret"),
          new Endpoint("GET", "/prometheus", "operator", "metrics, if they are enabled"),
          new Endpoint("GET", "/openapi.json", "anyone", "this interface in OpenAPI 3.1"),
          CONSOLE);

  /** This node's routes; among them the console where it is switched on. */
  static OverviewResponse of(boolean console) {
    return new OverviewResponse(
        "nova-kms",
        BuildVersion.VERSION,
        new AuthHeaders(headers(CallerKind.APP), headers(CallerKind.PEER)),
        ENDPOINTS.stream().filter(route -> console || route != CONSOLE).toList());
  }

  private static List<String> headers(CallerKind kind) {
    return List.of(
        kind.signatureHeader(), kind.nonceHeader(), kind.timestampHeader(), kind.walletHeader());
  }
}
