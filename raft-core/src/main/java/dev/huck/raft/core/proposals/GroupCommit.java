package dev.huck.raft.core.proposals;

import dev.huck.raft.api.Role;
import dev.huck.raft.core.consensus.Raft;

/**
 * Decides when waiting commands become an entry. Every entry costs each node a write, a sync and several wake-ups,
 * whatever its size. So commands that arrive while an entry is in progress go into the next one. That entry also waits
 * briefly for the clients that were just answered, as most of them send their next command at once: for as long as the
 * last entry took, but at most a tenth of a heartbeat. A single client never waits. Loop stage only.
 */
public final class GroupCommit {
    /** The next entry does not wait for this fraction of the clients. */
    private static final int STRAGGLERS = 8;

    private final Raft raft;
    /** Number of commands in progress, and when the first of them was proposed. */
    private int travelling;

    private long leftAt;
    /** How many clients the next entry waits for, and until when. */
    private int wanted;

    private long until;

    public GroupCommit(Raft raft) {
        this.raft = raft;
    }

    /** Commands are proposed. */
    public void leave(int commands, long now) {
        if (travelling == 0) {
            leftAt = now;
        }
        travelling += commands;
    }

    /** Checks whether entries were committed. Called in every turn, so that the times are accurate. */
    public void look(int waiting, long now) {
        if (travelling > 0 && !isUnderWay()) {
            wanted = waiting + travelling - travelling / STRAGGLERS;
            until = now + Math.min(now - leftAt, heartbeat() / 10);
            travelling = 0;
        }
    }

    private boolean isUnderWay() {
        return raft.last().index() > raft.commitIndex();
    }

    /**
     * Whether commands should wait for the entry in progress; for a heartbeat at most, as a longer wait means trouble.
     */
    public boolean waitsForCommit(long since, long now) {
        return leads() && isUnderWay() && now - since < heartbeat();
    }

    /** How long commands should still wait for other clients, in nanoseconds; 0 or less if not at all. */
    public long waitsForClients(int waiting, long now) {
        return leads() && !isUnderWay() && waiting < wanted ? until - now : 0;
    }

    /**
     * How many more commands may arrive before the loop has to act, because the entry is full or enough clients have
     * returned.
     *
     * @param waiting commands that already wait; if there are none, no timer ends the wait for clients
     * @param full number of commands that fill an entry
     */
    public int patience(int waiting, int full, long now) {
        if (leads() && isUnderWay()) {
            return now - leftAt < heartbeat() ? full - waiting - 1 : 0;
        }
        return waiting > 0 && waitsForClients(waiting, now) > 0 ? wanted - waiting - 1 : 0;
    }

    private long heartbeat() {
        return raft.configuration().settings().heartbeatNanos();
    }

    private boolean leads() {
        return raft.role() == Role.LEADER;
    }
}
