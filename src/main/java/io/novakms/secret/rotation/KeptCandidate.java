package io.novakms.secret.rotation;

import io.novakms.crypto.MasterSecret;
import io.novakms.message.CandidateState;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import io.novakms.tee.SealedSecrets;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A candidate with its secret. Its stored state is one line of words: the state, the time in
 * milliseconds, and the recipients.
 */
record KeptCandidate(MasterSecret secret, Candidate facts) {
  /**
   * Reads what {@link #sealed} wrote.
   *
   * @throws IllegalArgumentException if it has another form
   */
  static KeptCandidate of(SealedSecrets.Candidate sealed) {
    MasterSecret secret = sealed.secret();
    List<String> words = List.of(new String(sealed.state(), StandardCharsets.US_ASCII).split(" "));
    if (words.size() < 2 || secret.generation() == 0) {
      throw new IllegalArgumentException("a stored candidate has an unknown form");
    }
    return new KeptCandidate(
        secret,
        new Candidate(
            secret.hash(),
            secret.generation(),
            CandidateState.valueOf(words.get(0)),
            words.stream().skip(2).map(Wallet::parse).toList(),
            Instant.ofEpochMilli(Long.parseLong(words.get(1)))));
  }

  SealedSecrets.Candidate sealed() {
    String state =
        Stream.concat(
                Stream.of(facts.state().name(), Long.toString(facts.since().toEpochMilli())),
                facts.recipients().stream().map(Wallet::address))
            .collect(Collectors.joining(" "));
    return new SealedSecrets.Candidate(secret, state.getBytes(StandardCharsets.US_ASCII));
  }

  /** Returns the hash of the secret that this candidate extends by one generation. */
  SecretHash base() {
    return secret.earlierHashes().getLast();
  }

  KeptCandidate in(CandidateState state, Instant now) {
    return new KeptCandidate(secret, facts.in(state, now));
  }
}
