package io.novakms.secret.rotation;

import io.novakms.attestation.OriginRecord;
import io.novakms.secret.custody.CustodyFile;
import java.util.List;
import java.util.Optional;

/**
 * A candidate that every member holds.
 *
 * @param candidate its public facts
 * @param custodyFile the file that the operator must save before confirming the rotation; empty if
 *     the cluster has no custodians
 * @param origins the origin records that belong into a saved copy of that file
 */
public record Proposal(
    Candidate candidate, Optional<CustodyFile> custodyFile, List<OriginRecord> origins) {}
