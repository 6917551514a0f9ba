package io.novakms.cli;

import io.novakms.caller.ClusterCaller;
import io.novakms.model.AppId;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The routes of one app, at whichever node answers.
 *
 * @param isOfInstance whether the caller is an instance of the app, whose routes name no app
 * @param isPinned whether the caller uses only nodes that a cluster key has certified
 */
public record AppRoutes(ClusterCaller caller, AppId app, boolean isOfInstance, boolean isPinned) {
  /** Returns the path of {@code route} under the caller's prefix. */
  public String path(String route) {
    return (isOfInstance ? "/kms/" : "/apps/" + app + "/") + route;
  }

  /** Sends a request that is safe to repeat to {@code route} under the caller's prefix. */
  public JsonNode call(String route, ObjectNode body) {
    return caller.post(path(route), body).asObject().without("bound");
  }

  /** As {@link #call(String, ObjectNode)}, for a request without fields. */
  public JsonNode call(String route) {
    return call(route, Output.object());
  }
}
