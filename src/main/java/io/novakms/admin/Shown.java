package io.novakms.admin;

import io.novakms.model.Wallet;
import java.lang.reflect.Array;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import javax.management.openmbean.ArrayType;
import javax.management.openmbean.CompositeData;
import javax.management.openmbean.OpenDataException;
import javax.management.openmbean.OpenType;
import javax.management.openmbean.SimpleType;

/**
 * How JMX shows a {@code T}.
 *
 * @param type the open type that clients see
 * @param value the value that they get
 */
record Shown<T>(OpenType<?> type, Function<? super T, ?> value) {
  static final Shown<Boolean> BOOLEAN = as(SimpleType.BOOLEAN);
  static final Shown<Integer> INTEGER = as(SimpleType.INTEGER);
  static final Shown<Long> LONG = as(SimpleType.LONG);
  static final Shown<String> STRING = as(SimpleType.STRING);

  static final Shown<byte[]> UTF_8 = STRING.of(text -> new String(text, StandardCharsets.UTF_8));

  /** ISO 8601 in UTC. */
  static final Shown<Instant> TIME = new Shown<>(SimpleType.STRING, Instant::toString);

  static final Shown<Duration> MILLIS = new Shown<>(SimpleType.LONG, Duration::toMillis);
  static final Shown<Duration> SECONDS =
      new Shown<>(SimpleType.DOUBLE, span -> span.toMillis() / 1000.0);
  static final Shown<Wallet> WALLET = new Shown<>(SimpleType.STRING, Wallet::address);

  /** The name of a constant in lower case. */
  static final Shown<Enum<?>> WORD =
      new Shown<>(SimpleType.STRING, constant -> constant.name().toLowerCase(Locale.ROOT));

  private static <T> Shown<T> as(SimpleType<T> type) {
    return new Shown<>(type, Function.identity());
  }

  /** How JMX shows what {@code source} finds in an {@code S}. */
  <S> Shown<S> of(Function<S, ? extends T> source) {
    return new Shown<>(type, source.andThen(value));
  }

  /** As {@link #of}; null where {@code source} finds nothing. */
  <S> Shown<S> maybe(Function<S, ? extends Optional<? extends T>> source) {
    return new Shown<>(type, all -> source.apply(all).map(value).orElse(null));
  }

  /** An array of strings or of composite data, in the order of the collection. */
  static <T> Shown<Collection<T>> all(Shown<T> element) {
    Class<?> type = element.type() instanceof SimpleType ? String.class : CompositeData.class;
    try {
      return new Shown<>(
          ArrayType.getArrayType(element.type()),
          all ->
              all.stream()
                  .map(element.value())
                  .toArray(size -> (Object[]) Array.newInstance(type, size)));
    } catch (OpenDataException e) {
      throw new IllegalStateException("an array of any open type is one", e);
    }
  }
}
