package io.novakms.http.api;

import io.novakms.crypto.CiphertextHeader;
import io.novakms.crypto.StoredValues;
import io.novakms.crypto.Wipe;
import io.novakms.http.guard.AppRequest;
import io.novakms.http.guard.Work.Unit;
import io.novakms.store.DataRecord;
import java.util.Optional;

/**
 * A value as its app sees it.
 *
 * @param plain its bytes
 * @param updatedAtMs when it was written, in Unix milliseconds
 * @param version names what was written; see {@link DataRecord#valueVersion}
 */
record AppValue(byte[] plain, long updatedAtMs, String version) {
  /** Finding and decrypting an empty value takes as long as this many bytes of another. */
  private static final int OPENING_BYTES = 256;

  /**
   * What {@code record} holds for the app of {@code request}.
   *
   * @throws io.novakms.model.KmsException where there is no memory for it
   */
  static AppValue open(AppRequest request, DataRecord record, StoredValues values) {
    request.reserveTexts(record.ciphertextBytes());
    return new AppValue(
        plain(request, record, values), record.updatedAtMs(), record.valueVersion());
  }

  /** Returns whether a secret's {@code record} has a policy. It keeps no copy of the value. */
  static boolean isSecretWithPolicy(AppRequest request, DataRecord record, StoredValues values) {
    return Wipe.after(plain(request, record, values), CiphertextHeader::isSecretWithPolicy);
  }

  /** Returns the header of a secret's {@code record}; empty if the secret has no policy. */
  static Optional<CiphertextHeader> policyHeader(
      AppRequest request, DataRecord record, StoredValues values) {
    return Wipe.after(plain(request, record, values), CiphertextHeader::of);
  }

  private static byte[] plain(AppRequest request, DataRecord record, StoredValues values) {
    request.work().add(Unit.BYTE, OPENING_BYTES + record.ciphertextBytes());
    return values.open(request.secret().keys().dataKey(request.app()), record.ciphertext());
  }
}
