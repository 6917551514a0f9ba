package io.novakms.released;

import io.novakms.model.Hex;
import io.novakms.model.KmsException;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.platform.commons.support.ReflectionSupport;
import tools.jackson.databind.JsonNode;

/**
 * The product's reaction to one document of the {@link Corpus}.
 *
 * @param refusal the status or the kind of exception; empty if the document was accepted
 * @param values the result's values in their order, each as {@code /path=value}
 * @param message the text of the refusal, which is shown but not compared
 */
public record Outcome(String refusal, List<String> values, String message) {
  /** Returns the outcome of a refusal with the given status or kind. */
  public static Outcome refused(String kind, String message) {
    return new Outcome(kind, List.of(), message);
  }

  static Outcome of(Corpus.Reader reader, String text) {
    try {
      Object result = reader.read(text);
      if (result instanceof Outcome outcome) {
        return outcome;
      }
      List<String> values = new ArrayList<>();
      flatten("", result, values);
      return new Outcome("", values, "");
    } catch (KmsException e) {
      return refused(e.kind().name(), e.getMessage());
    } catch (IOException | RuntimeException e) {
      return refused(e.getClass().getSimpleName().replace("Exception", ""), e.getMessage());
    }
  }

  /** Returns the digests of the names in the result. */
  Stream<String> properties() {
    return values.stream().map(Outcome::property);
  }

  /** Returns the refusal, or a digest of the values and the order of the known properties. */
  String token(Set<String> known) {
    return refusal.isEmpty() ? "#" + Corpus.digest(among(known).toString()) : refusal;
  }

  /** Returns the refusal, {@code =}, or a digest of the difference from {@code valid}. */
  String token(Outcome valid, Set<String> known) {
    List<String> added = new ArrayList<>(among(known));
    List<String> removed = new ArrayList<>(valid.among(known));
    removed.removeIf(added::remove);
    String difference =
        added.isEmpty() && removed.isEmpty()
            ? "="
            : "#" + Corpus.digest(added.toString() + removed.isEmpty());
    return refusal.isEmpty() ? difference : refusal;
  }

  private List<String> among(Set<String> known) {
    return values.stream().filter(value -> known.contains(property(value))).toList();
  }

  private static String property(String value) {
    return Corpus.digest(value.substring(0, value.indexOf('=')).replaceAll("/[0-9]+\\b", ""));
  }

  /** Prefers an object's JSON to its components, because only the JSON must stay as it is. */
  private static void flatten(String path, Object value, List<String> to) {
    if (value instanceof JsonNode json && json.isObject() && !json.isEmpty()) {
      json.properties().forEach(one -> flatten(path + "/" + one.getKey(), one.getValue(), to));
    } else if (value instanceof JsonNode json && json.isEmpty()) {
      to.add(path + "=" + json);
    } else if (value instanceof Optional<?> optional) {
      flatten(path, optional.orElse(null), to);
    } else if (value instanceof Map<?, ?> map) {
      Map<String, Object> sorted = new TreeMap<>();
      map.forEach((key, one) -> sorted.put(key.toString(), one));
      flatten(
          path,
          sorted.entrySet().stream().map(one -> List.of(one.getKey(), one.getValue())).toList(),
          to);
    } else if (value instanceof Set<?> set) {
      to.add(path + "=" + set.stream().map(Object::toString).sorted().toList());
    } else if (value instanceof Iterable<?> items) {
      int index = 0;
      for (Object item : items) {
        flatten(path + "/" + index++, item, to);
      }
    } else if (value instanceof Record record) {
      ReflectionSupport.findMethod(record.getClass(), "toJson")
          .ifPresentOrElse(
              json -> flatten(path, ReflectionSupport.invokeMethod(json, record), to),
              () -> flattenComponents(path, record, to));
    } else {
      to.add(path + "=" + (value instanceof byte[] bytes ? Hex.encode(bytes) : value));
    }
  }

  private static void flattenComponents(String path, Record record, List<String> to) {
    for (RecordComponent component : record.getClass().getRecordComponents()) {
      Object value = ReflectionSupport.invokeMethod(component.getAccessor(), record);
      flatten(path + "/" + component.getName(), value, to);
    }
  }

  @Override
  public String toString() {
    return refusal.isEmpty() ? values.toString() : refusal + " " + message;
  }
}
