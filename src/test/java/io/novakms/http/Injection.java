package io.novakms.http;

import jakarta.inject.Provider;
import java.lang.reflect.Field;
import java.util.Map;

/** Sets the fields of a filter that a container injects. */
public final class Injection {
  private Injection() {}

  /** Returns {@code filter} with these fields. They are not cached, because tests change nodes. */
  public static <T> T into(T filter, Map<String, Provider<?>> fields) {
    try {
      for (Map.Entry<String, Provider<?>> field : fields.entrySet()) {
        Field target = filter.getClass().getDeclaredField(field.getKey());
        target.setAccessible(true);
        target.set(filter, field.getValue());
      }
      return filter;
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }
}
