package io.novakms.journal;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * What a former process left, once it is loaded.
 *
 * @param segments lengths by number; the map is the receiver's
 * @param times the latest time in each segment that has one, in Unix milliseconds
 * @param next the number of the next segment to be made
 * @param seal where the last segment has the seal behind which it has to say that the next one
 *     follows, before that is written to; 0 where it does, or there is none
 * @param records how many records were handed on
 * @param tornBytes how many bytes of an unfinished batch were cut
 * @param incarnation the last incarnation that wrote to it; empty where none did
 * @param incarnationSegment the segment that says so; 0 where none does
 * @param isWhole whether nothing was cut since that incarnation began
 * @param wasSealed whether it ended with a seal before it was loaded
 * @param isRewritten whether it has the completion mark of a rewrite
 * @param position how far it reaches; empty if no incarnation wrote to it
 */
record LoadedSegments(
    TreeMap<Long, Long> segments,
    Map<Long, Long> times,
    long next,
    long seal,
    long records,
    long tornBytes,
    Optional<IncarnationMark> incarnation,
    long incarnationSegment,
    boolean isWhole,
    boolean wasSealed,
    boolean isRewritten,
    Optional<JournalPosition> position) {}
