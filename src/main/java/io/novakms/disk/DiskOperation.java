package io.novakms.disk;

/** The kinds of operations that are measured. */
public enum DiskOperation {
  /** Opens, lists or reads something in the data directory. */
  READ("a read of"),
  /** Creates, writes, renames or deletes a file in the data directory. */
  WRITE("a write to"),
  /** Syncs the data directory, or a file in it. */
  SYNC("a sync of"),
  /** Reads or replaces a whole file beside the keystore, which includes syncs and ciphers. */
  KEYSTORE("an access to");

  private final String phrase;

  DiskOperation(String phrase) {
    this.phrase = phrase;
  }

  String on(String file) {
    return phrase + " " + file;
  }
}
