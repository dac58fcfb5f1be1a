package dev.huck.runtime.health;

/** What a node knows about the round trip to another member. Frames contain the constants' positions. */
enum LinkState {
    /** The member has answered just now. */
    CONFIRMED,
    /** The member has answered the last poll, some time ago. */
    ASSUMED,
    /** The member has missed the last poll, which may be a restart or a pause. */
    SILENT,
    /** The member has missed several polls. */
    BROKEN,
    /** The member answers, but its answer to a large probe is late. */
    LARGE_LATE,
    /** The member has missed many large probes, while it answered small requests. */
    LARGE_LOST;

    boolean carriesSmallFrames() {
        return this != SILENT && this != BROKEN;
    }
}
