package io.novakms.journal;

/**
 * A journal is whole, but may hold records of a damaged one whose loss no operator has accepted. It
 * is treated like that damaged journal.
 */
final class SalvagedJournalException extends DamagedException {
  private static final long serialVersionUID = 1L;

  SalvagedJournalException(String file) {
    super(file, 0, "it has the remains of a damaged journal");
  }
}
