package io.novakms.store;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * A set of keys, sorted by their UTF-8 bytes. The keys are kept in full arrays of bounded length,
 * which take about four bytes per key. A {@code TreeSet} would take forty, more than {@link
 * RecordCost} allows for. Not thread-safe.
 */
final class KeyIndex {
  private static final int MAX_BLOCK = 256;
  private static final int MIN_BLOCK = 64;

  /** Never empty. Only a sole block may be shorter than {@link #MIN_BLOCK}. */
  private final List<String[]> blocks = new ArrayList<>(1);

  KeyIndex() {
    blocks.add(new String[0]);
  }

  /** Adds {@code key} unless it is present. */
  void add(String key) {
    int number = blockOf(key);
    String[] block = blocks.get(number);
    int at = -Arrays.binarySearch(block, key, KeyText.ORDER) - 1;
    if (at >= 0) {
      String[] longer = Arrays.copyOf(block, block.length + 1);
      System.arraycopy(block, at, longer, at + 1, block.length - at);
      longer[at] = key;
      replace(number, longer);
    }
  }

  /** Removes {@code key} if it is present. */
  void remove(String key) {
    int number = blockOf(key);
    String[] block = blocks.get(number);
    int at = Arrays.binarySearch(block, key, KeyText.ORDER);
    if (at >= 0) {
      String[] shorter = Arrays.copyOf(block, block.length - 1);
      System.arraycopy(block, at + 1, shorter, at, shorter.length - at);
      blocks.set(number, shorter);
      if (shorter.length < MIN_BLOCK && blocks.size() > 1) {
        joinWithNext(Math.max(0, number - 1));
      }
    }
  }

  /**
   * Returns the first {@code limit} keys that start with {@code prefix} and sort after {@code
   * after}. Takes O(log n + limit).
   */
  List<String> page(String prefix, Optional<String> after, int limit) {
    Optional<String> exclusive = after.filter(key -> KeyText.ORDER.compare(key, prefix) >= 0);
    String start = exclusive.orElse(prefix);
    int number = blockOf(start);
    int found = Arrays.binarySearch(blocks.get(number), start, KeyText.ORDER);
    int at = found < 0 ? -found - 1 : found + (exclusive.isPresent() ? 1 : 0);
    List<String> page = new ArrayList<>();
    for (String[] block : blocks.subList(number, blocks.size())) {
      for (; at < block.length; at++) {
        if (page.size() == limit || !block[at].startsWith(prefix)) {
          return page;
        }
        page.add(block[at]);
      }
      at = 0;
    }
    return page;
  }

  /** Returns the last block whose first key does not sort after {@code key}, or else block 0. */
  private int blockOf(String key) {
    int low = 0;
    int high = blocks.size() - 1;
    while (low < high) {
      int middle = (low + high + 1) >>> 1;
      if (KeyText.ORDER.compare(blocks.get(middle)[0], key) <= 0) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return low;
  }

  private void joinWithNext(int number) {
    String[] first = blocks.get(number);
    String[] second = blocks.remove(number + 1);
    String[] joined = Arrays.copyOf(first, first.length + second.length);
    System.arraycopy(second, 0, joined, first.length, second.length);
    replace(number, joined);
  }

  private void replace(int number, String[] block) {
    if (block.length <= MAX_BLOCK) {
      blocks.set(number, block);
    } else {
      int half = block.length / 2;
      blocks.set(number, Arrays.copyOf(block, half));
      blocks.add(number + 1, Arrays.copyOfRange(block, half, block.length));
    }
  }
}
