package io.novakms.deploy;

import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.dataformat.yaml.YAMLFactory;

/** What becomes of the stateful set of the base on one server: a small part of kustomize. */
final class Overlay {
  private static final ObjectMapper YAML = new ObjectMapper(new YAMLFactory());
  private static final List<String> KEYS = List.of("mountPath", "containerPort", "name");

  private Overlay() {}

  /** The objects of a file of {@code server-config/kubernetes}. */
  static List<JsonNode> objects(String file) {
    try (var values =
        YAML.readerFor(JsonNode.class)
            .<JsonNode>readValues(ServerConfig.read("kubernetes/" + file))) {
      return values.readAll();
    }
  }

  /** The stateful set with what {@code patches} change, in their order. */
  static ObjectNode statefulSet(String... patches) {
    ObjectNode set = (ObjectNode) objects("base/stateful-set.yaml").get(0);
    for (String patch : patches) {
      merge(set, (ObjectNode) objects(patch + "/stateful-set.yaml").get(0));
    }
    return set;
  }

  /**
   * Fields replace fields, and null takes them away; elements of lists are matched by their keys,
   * as Kubernetes does. The list of claims has no key, so it is replaced.
   */
  private static void merge(ObjectNode target, ObjectNode patch) {
    for (Map.Entry<String, JsonNode> field : patch.properties()) {
      JsonNode old = target.get(field.getKey());
      if (field.getValue().isNull()) {
        target.remove(field.getKey());
      } else if (old instanceof ObjectNode object) {
        merge(object, (ObjectNode) field.getValue());
      } else if (old instanceof ArrayNode list && !field.getKey().equals("volumeClaimTemplates")) {
        field.getValue().forEach(element -> mergeElement(list, (ObjectNode) element));
      } else {
        target.set(field.getKey(), field.getValue());
      }
    }
  }

  private static void mergeElement(ArrayNode list, ObjectNode element) {
    String key = KEYS.stream().filter(element::has).findFirst().orElseThrow();
    for (JsonNode old : list) {
      if (element.get(key).equals(old.get(key))) {
        merge((ObjectNode) old, element);
        return;
      }
    }
    list.add(element);
  }
}
