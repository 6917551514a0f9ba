package io.novakms.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Constructor;
import java.lang.reflect.RecordComponent;
import java.net.URI;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.StringNode;

/** A record prints all its components, unless it says otherwise: those that hold a secret do. */
class SecretRecordsTest {
  private static final String SECRET = "hunter2";

  @ParameterizedTest
  @CsvSource({
    "config.SettingReader$Entry, text",
    "config.SettingValues$Value, text",
    "config.SettingValues$Value, value",
    "http.api.DataStep$Fresh, key",
    "http.api.DataStep$Lookup, key",
    "http.api.WriteAttempt, key",
    "http.api.DeriveRequest, context",
    "http.api.SignRequest, json",
    "message.ReadRequest$OfList, after",
    "message.ReadRequest$OfList, prefix",
    "message.RecordKey, key",
    "sync.read.PagePoll$Result, keys",
    "tee.CapsuleResponse, texts",
    "tee.Envelopes$Opened, body"
  })
  void secretIsNotPrinted(String name, String secretComponent) throws ReflectiveOperationException {
    Class<?> type = Class.forName("io.novakms." + name);
    RecordComponent[] components = type.getRecordComponents();
    Constructor<?> canonical =
        type.getDeclaredConstructor(
            Arrays.stream(components).map(RecordComponent::getType).toArray(Class<?>[]::new));
    canonical.setAccessible(true);

    Object holder =
        canonical.newInstance(
            Arrays.stream(components)
                .map(one -> of(one.getType(), one.getName().equals(secretComponent) ? SECRET : "a"))
                .toArray());

    assertThat(components).extracting(RecordComponent::getName).contains(secretComponent);
    assertThat(holder.toString()).doesNotContain(SECRET);
  }

  /** A value of {@code type} that prints {@code text}, where it can. */
  private static Object of(Class<?> type, String text) {
    return Map.<Class<?>, Object>of(
            String.class,
            text,
            Object.class,
            text,
            JsonNode.class,
            StringNode.valueOf(text),
            Map.class,
            Map.of(text, text),
            List.class,
            List.of(text),
            Optional.class,
            Optional.of(text),
            URI.class,
            URI.create(text),
            boolean.class,
            false,
            int.class,
            1,
            long.class,
            1L)
        .get(type);
  }
}
