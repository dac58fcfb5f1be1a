package dev.huck.common;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.ReadContext;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/** What a replica keeps beside its state machine: the feed, and the writes that have failed. State machine thread only. */
public interface ReplicaRecords {
    /** The context of a node's read. */
    interface Source {
        /** Returns nothing for a read that runs on another thread. */
        Optional<ReplicaRecords> records();
    }

    /**
     * A write that has failed by a fault of the program, or a timer's call that has failed in any way.
     *
     * @param number counts the failures that this replica has seen, from 1
     * @param isWhole false if long arguments of the command were replaced by empty ones
     */
    record Failure(
            long number, long index, Instant time, boolean isTimer, Command command, boolean isWhole, String error) {}

    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Event(long position, byte[] content) {}

    /**
     * A named consumer of the feed.
     *
     * @param lagBytes the size of the retained events after its position
     * @param isTrimmed whether the feed has deleted events that it lacks
     */
    record Consumer(long position, long lagBytes, boolean isTrimmed) {}

    /** Returns nothing if the read does not run on a node's state machine thread. */
    static Optional<ReplicaRecords> of(ReadContext context) {
        return context instanceof Source source ? source.records() : Optional.empty();
    }

    /** Returns the newest failures, beginning with the last. */
    List<Failure> failures();

    int eventCount();

    /** Returns the retained events before a position, beginning with the newest. */
    Iterator<Event> eventsBefore(long position);

    /** Returns the names of the feed's consumers, in order. */
    List<String> consumerNames();

    Consumer consumer(String name);
}
