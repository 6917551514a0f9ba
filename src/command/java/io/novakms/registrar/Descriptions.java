package io.novakms.registrar;

import io.novakms.registry.Instance;
import io.novakms.registry.VersionListing;
import io.novakms.tool.Terminal;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** How the commands show the registry's records. Text from the chain has no control characters. */
final class Descriptions {
  private Descriptions() {}

  static String of(VersionListing version) {
    return "version " + version.id() + " ('" + Terminal.shown(version.name()) + "')";
  }

  static String of(Instance instance) {
    String status = instance.status() + (instance.zkVerified() ? "" : ", not verified");
    String url = Terminal.shown(instance.url());
    return "%s %s, version %s, %s %s"
        .formatted(instance.id(), status, instance.versionId(), instance.wallet(), url);
  }

  static ObjectNode json(Instance instance) {
    return JsonNodeFactory.instance
        .objectNode()
        .put("id", instance.id())
        .put("app_id", instance.appId().value())
        .put("version_id", instance.versionId())
        .put("status", instance.status().name())
        .put("verified", instance.zkVerified())
        .put("wallet", instance.wallet().address())
        .put("url", instance.url());
  }
}
