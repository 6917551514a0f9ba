package io.novakms.http.api;

import io.novakms.grant.Grant;
import io.novakms.http.message.Fields;
import io.novakms.model.KmsException;
import io.novakms.model.WriteConcern;
import java.util.List;
import java.util.stream.Stream;

/** A value to delete: the body of {@code DELETE /kms/data} (protocol, section 6). */
record DataDeleteRequest(String key, WriteConcern writeConcern, Preconditions conditions) {
  private static final List<String> OF_OTHERS =
      Stream.concat(
              Stream.of("value", "algorithm", Preconditions.ABSENT), SignRequest.CONTENTS.stream())
          .toList();

  /**
   * Reads the body of a request.
   *
   * @throws KmsException BAD_REQUEST where the key is missing or can't be one, the concern is none,
   *     or there is what only other requests have
   */
  static DataDeleteRequest of(Fields fields) {
    // An envelope does not name its route. A relay could turn a write, or a request to sign, into a
    // deletion; the other way round, and with derivations, a field would be missing.
    for (String other : OF_OTHERS) {
      if (fields.has(other)) {
        throw KmsException.badRequest(
            "a delete request must not contain '"
                + other
                + "', which belongs to a different kind of request");
      }
    }
    Preconditions conditions = Preconditions.of(fields);
    return new DataDeleteRequest(
        fields.key("key"), fields.writeConcern("write_concern"), conditions);
  }

  /** Returns this deletion as that of a holder; see {@link Preconditions#ofHolder}. */
  DataDeleteRequest ofHolder(Grant grant) {
    return new DataDeleteRequest(key, writeConcern, conditions.ofHolder(grant.name()));
  }
}
