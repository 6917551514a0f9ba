package io.novakms.journal;

import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;

/** The bytes of a simulated file. Pages that were never written take no memory. */
final class FileContent {
  private static final int PAGE = 4096;
  private static final int PAGE_OVERHEAD = 72;
  private static final byte[] ZEROS = new byte[PAGE];

  private final Map<Long, byte[]> pages = new TreeMap<>();
  private long length;

  long length() {
    return length;
  }

  long heapBytes() {
    return (long) (PAGE + PAGE_OVERHEAD) * pages.size();
  }

  FileContent copy() {
    FileContent copy = new FileContent();
    pages.forEach((number, page) -> copy.pages.put(number, page.clone()));
    copy.length = length;
    return copy;
  }

  void resize(long bytes) {
    if (bytes < length) {
      pages.keySet().removeIf(number -> number * PAGE >= bytes);
      byte[] last = pages.get(bytes / PAGE);
      if (last != null) {
        Arrays.fill(last, (int) (bytes % PAGE), PAGE, (byte) 0);
      }
    }
    length = bytes;
  }

  int read(long position, byte[] target, int offset, int count) {
    int available = (int) Math.max(0, Math.min(count, length - position));
    int done = 0;
    while (done < available) {
      int within = (int) ((position + done) % PAGE);
      int piece = Math.min(available - done, PAGE - within);
      byte[] page = pages.getOrDefault((position + done) / PAGE, ZEROS);
      System.arraycopy(page, within, target, offset + done, piece);
      done += piece;
    }
    return available;
  }

  void write(long position, byte[] source, int offset, int count) {
    int done = 0;
    while (done < count) {
      int within = (int) ((position + done) % PAGE);
      int piece = Math.min(count - done, PAGE - within);
      byte[] page = pages.computeIfAbsent((position + done) / PAGE, number -> new byte[PAGE]);
      System.arraycopy(source, offset + done, page, within, piece);
      done += piece;
    }
    length = Math.max(length, position + count);
  }
}
