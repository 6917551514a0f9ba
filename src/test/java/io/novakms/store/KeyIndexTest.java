package io.novakms.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the index with a sorted set that encodes each key in UTF-8. */
class KeyIndexTest {
  /** U+FF5E sorts before the emoji in UTF-8, but after them in UTF-16. */
  private static final List<String> LETTERS = List.of("\0", "a", "/", "é", "～", "😀", "😁");

  private static final Comparator<String> BY_BYTES =
      Comparator.comparing(key -> key.getBytes(StandardCharsets.UTF_8), Arrays::compareUnsigned);

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void pagesMatchASortedSetWhileKeysComeAndGo(long seed) {
    Random random = new Random(seed);
    KeyIndex index = new KeyIndex();
    TreeSet<String> model = new TreeSet<>(BY_BYTES);
    for (int step = 0; step < 12_000; step++) {
      String key = text(random, 6);
      // The set first grows to many blocks, and then shrinks to nothing.
      if (random.nextInt(10) < (step < 6_000 ? 9 : 1)) {
        index.add(key);
        model.add(key);
      } else {
        String removed = Optional.ofNullable(model.floor(key)).orElse(key);
        index.remove(removed);
        model.remove(removed);
      }
      if (step % 100 == 0) {
        String prefix = text(random, 2);
        Optional<String> after = Optional.of(text(random, 4)).filter(any -> random.nextBoolean());
        int limit = 1 + random.nextInt(600);
        assertThat(index.page(prefix, after, limit))
            .isEqualTo(
                after.map(start -> model.tailSet(start, false)).orElse(model).stream()
                    .filter(present -> present.startsWith(prefix))
                    .limit(limit)
                    .toList());
      }
    }
    assertThat(index.page("", Optional.empty(), Integer.MAX_VALUE)).isEqualTo(List.copyOf(model));
  }

  private static String text(Random random, int maxLetters) {
    StringBuilder text = new StringBuilder();
    for (int left = random.nextInt(maxLetters + 1); left > 0; left--) {
      text.append(LETTERS.get(random.nextInt(LETTERS.size())));
    }
    return text.toString();
  }
}
