package io.novakms.journal;

/** A segment of a journal is missing. Unlike other damage, this ends if the file is put back. */
final class MissingSegmentException extends DamagedException {
  private static final long serialVersionUID = 1L;

  MissingSegmentException(String file, String what) {
    super(file, 0, what);
  }
}
