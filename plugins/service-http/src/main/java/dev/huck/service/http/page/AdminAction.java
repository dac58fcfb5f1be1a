package dev.huck.service.http.page;

import dev.huck.raft.api.Command;

/** The administrative actions that the status page offers. */
enum AdminAction {
    /** Transfers leadership to another member. */
    TRANSFER("raft", "transfer"),
    /** Makes the node take a snapshot. */
    SNAPSHOT("raftsnapshot", ""),
    /** Adds a node to the cluster. */
    ADD("raft", "add"),
    /** Removes a member from the cluster. */
    REMOVE("raft", "remove");

    private final String name;
    /** The subcommand that precedes the member's address; empty if the command takes no member. */
    private final String subcommand;

    AdminAction(String name, String subcommand) {
        this.name = name;
        this.subcommand = subcommand;
    }

    /** Returns the command that performs this action. */
    Command command(String member) {
        return subcommand.isEmpty() ? Command.of(name) : Command.of(name, subcommand, member);
    }
}
