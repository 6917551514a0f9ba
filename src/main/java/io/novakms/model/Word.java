package io.novakms.model;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * An enum whose constants appear in lower case in messages, metrics or the audit log. Their names
 * are therefore part of those formats, and can't change after a release.
 */
public interface Word {
  /** Returns the name of the constant. */
  String name();

  /** Returns that name in lower case. */
  default String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Returns the one of {@code constants} with this {@code word}, which may be null. */
  static <T extends Word> Optional<T> find(T[] constants, String word) {
    return Stream.of(constants).filter(constant -> constant.word().equals(word)).findFirst();
  }
}
