package io.novakms.node;

import io.novakms.peer.PeerSet;
import io.novakms.sync.SyncContext;
import io.novakms.sync.process.LossReports;
import io.novakms.sync.process.ProcessWatch;
import io.novakms.sync.repair.Repair;
import java.util.function.Supplier;

/** The ways in which a consent or a restore reaches the other members. */
public record OtherMembers(
    SyncContext context,
    Supplier<PeerSet> peers,
    ProcessWatch process,
    LossReports losses,
    Repair repair) {}
