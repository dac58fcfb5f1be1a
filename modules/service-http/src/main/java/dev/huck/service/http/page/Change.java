package dev.huck.service.http.page;

import dev.huck.raft.api.Command;

/** What the page can change. */
enum Change {
    /** Another member is to lead. */
    TRANSFER("raft", "transfer"),
    /** The node is to take a snapshot. */
    SNAPSHOT("raftsnapshot", ""),
    /** Another node is to become a member. */
    ADD("raft", "add"),
    /** A member is to leave. */
    REMOVE("raft", "remove");

    private final String name;
    /** Stands before the member; empty if the command names none. */
    private final String step;

    Change(String name, String step) {
        this.name = name;
        this.step = step;
    }

    /** The command that does it. */
    Command command(String member) {
        return step.isEmpty() ? Command.of(name) : Command.of(name, step, member);
    }
}
