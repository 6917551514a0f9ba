package io.novakms.http.api;

import io.novakms.attestation.Attestation;
import io.novakms.attestation.AttestationVerifier;
import io.novakms.auth.AttestedCallers;
import io.novakms.http.guard.AppRequest;
import io.novakms.http.message.Fields;
import io.novakms.model.Hex;
import io.novakms.model.KmsException;
import io.novakms.policy.Policy;
import io.novakms.registry.AppCaller;

/** Enforces {@code callers.attested} with the proofs that apps add to their requests. */
record CallerImages(AttestedCallers callers) {
  /** For rate limits: verifying a document costs several times as much as an ordinary request. */
  private static final int REQUESTS_PER_PROOF = 5;

  /**
   * Verifies and remembers the request's {@code attestation}, if it has one.
   *
   * @throws KmsException if the proof is malformed or invalid
   */
  void accept(AppRequest request) {
    request.fields().object("attestation").ifPresent(proof -> accept(request, proof));
  }

  private void accept(AppRequest request, Fields proof) {
    request.refuseHolder("an attestation");
    byte[] document =
        proof.bytes("document", AttestationVerifier.MAX_BYTES, "the size of an attestation");
    String signature = proof.text("signature");
    request.countAs(REQUESTS_PER_PROOF);
    callers.prove(request.wallet(), request.caller().key(), document, signature);
  }

  /**
   * Checks that {@code caller} has proven an image that {@code policy} lists, if it lists any.
   *
   * @throws KmsException {@code attestation_required} or {@code policy_denied}
   */
  void check(Policy policy, AppCaller caller) {
    if (policy.attested().isPresent()) {
      Attestation proven = callers.require(caller.wallet(), caller.key());
      policy.checkAttested(
          Hex.encodePrefixed(Attestation.codeMeasurement(proven.measurement())),
          proven.signer().map(pcr -> "0x" + pcr.hex()).orElse(""));
    }
  }
}
