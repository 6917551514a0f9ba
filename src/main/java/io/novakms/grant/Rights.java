package io.novakms.grant;

import io.novakms.grant.Right.Kind;
import io.novakms.model.SecretName;
import java.util.ArrayList;
import java.util.List;

/** All rights of one grant. Whatever they do not cover is refused. */
public record Rights(List<Right> all) {
  private static final int MAX_RIGHTS = 64;

  /**
   * Reads rights as people write them.
   *
   * @throws IllegalArgumentException if there are none or too many, or one is malformed. The
   *     message names its position
   */
  public static Rights parse(List<String> texts) {
    if (texts.isEmpty() || texts.size() > MAX_RIGHTS) {
      throw new IllegalArgumentException("a grant must have 1 to " + MAX_RIGHTS + " rights");
    }
    List<Right> rights = new ArrayList<>();
    for (String text : texts) {
      try {
        rights.add(Right.parse(text));
      } catch (IllegalArgumentException e) {
        throw new IllegalArgumentException(
            "right " + (rights.size() + 1) + " is invalid: " + e.getMessage(), e);
      }
    }
    return new Rights(List.copyOf(rights));
  }

  /** Returns the right that is needed to read the stored value under {@code key}. */
  public static Right toRead(String key) {
    if (key.startsWith(SecretName.KEY_PREFIX)) {
      return new Right(Kind.SECRET, key.substring(SecretName.KEY_PREFIX.length()), false);
    }
    return key.equals(AdminList.KEY)
        ? new Right(Kind.INSPECT, "", false)
        : new Right(Kind.READ, key, false);
  }

  /** Returns whether one of these rights covers {@code needed}, whose name is literal. */
  public boolean cover(Right needed) {
    for (Right right : all) {
      if (right.covers(needed.kind(), needed.name())) {
        return true;
      }
    }
    return false;
  }

  /** Returns whether {@code read} or {@code secret} covers {@code key}, so that lists show it. */
  public boolean list(String key) {
    return !key.equals(AdminList.KEY) && cover(toRead(key));
  }

  /** Returns the beginnings of the keys that a list with {@code prefix} may show. */
  public List<String> listedStarts(String prefix) {
    return all.stream()
        .filter(
            right ->
                right.kind() == Kind.SECRET
                    || right.kind() == Kind.READ && !Right.isReserved(prefix))
        .map(right -> (right.kind() == Kind.READ ? "" : SecretName.KEY_PREFIX) + right.name())
        .filter(start -> start.startsWith(prefix) || prefix.startsWith(start))
        .toList();
  }
}
