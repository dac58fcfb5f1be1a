package dev.huck.runtime.coverage;

/**
 * A rare branch of the engine. The branch reports that it was taken, so that a simulated run can prove that it has
 * tested that case. The engine never reads a mark, and without the test kit a mark does nothing.
 *
 * <p>Each mark is used at exactly one place, and the simulator must reach it. The name begins with {@code GROUP_} if
 * that takes a cluster with several groups.
 */
public enum CoverageMark {
    // ---- elections and leadership

    VOTE_IGNORED_BESIDE_LEADER("a node in contact with its leader ignores a vote request of a later term"),
    CANDIDATE_LEARNS_OF_REMOVAL("a reply to a pre-vote proves to the candidate that it was removed"),
    LEADER_LOSES_QUORUM("a leader that no quorum answers steps down"),
    STALLED_LEADER_TRANSFERS("a leader whose log or state machine makes no progress offers its leadership"),
    LEADER_DISK_HANGS("a leader steps down because its disk has completed no request for long"),
    LEADER_RESUMES_WITH_APPENDS_IN_FLIGHT("a leader continues after a pause while appends are unanswered"),
    TRANSFER_TIMES_OUT("the chosen voter does not take over leadership in time"),
    TRANSFER_REPEATS_TIMEOUT_NOW("a leader sends TimeoutNow again"),
    SUSPECT_LEADER_TRANSFERS("a leader whose state machine has become suspect offers its leadership"),
    SUSPECT_NODE_ELECTED("a node with a suspect state machine is elected"),
    LEASE_EXPIRES_DURING_READ("a read is repeated because the lease ended while it ran"),

    // ---- clocks

    OWN_CLOCK_OUTVOTED("a node believes other clocks than its own"),
    CLOCKS_DISAGREE("a node serves on a time that no majority of the clocks confirms"),
    CLOCK_JUMP_IGNORED("the clocks jump and return before a node believes them"),
    CLOCK_JUMP_BELIEVED("a node believes a jump of the clocks after its delay"),
    DEADLINES_MOVED("deadlines move with the correction of an unconfirmed time"),
    TIME_LEAD_RECORDED("a leader records that replicated time is ahead of the clocks"),

    // ---- replication and truncation

    CONFLICTING_ENTRIES_TRUNCATED("a follower truncates entries that conflict with the leader's"),
    CONFIGURATION_TRUNCATED("a truncation removes a configuration, so that the previous one is active again"),
    MATCH_INDEX_LOWERED("a follower reports fewer entries than it had acknowledged"),
    OVERSIZED_ENTRY_WAITS("an entry larger than the window waits until nothing else is in flight"),

    // ---- snapshot transfers

    SNAPSHOT_REPLACES_LOG("a received snapshot replaces the log and the state"),
    SNAPSHOT_CONFIRMS_EARLIER_TERM("the terms that come with a snapshot confirm a committed entry of an earlier term"),
    SNAPSHOT_ALREADY_COMMITTED("a follower declines a snapshot of entries that it has committed"),
    SNAPSHOT_SENT_BY_MEMBER("a member other than the leader sends a chunk of a snapshot"),
    SNAPSHOT_SOURCE_DECLINES("the chosen member has no suitable snapshot, and the leader chooses another"),
    SNAPSHOT_SOURCE_TIMES_OUT("the chosen member makes no progress, and the leader chooses another"),
    SNAPSHOT_OUTDATED_IN_TRANSFER("the log is compacted beyond a snapshot that is partly sent"),
    SNAPSHOT_UNREADABLE("a snapshot that is to be sent can't be read"),
    SNAPSHOT_NOT_STORED("a received chunk of a snapshot can't be stored"),
    SNAPSHOT_WRITTEN_FOR_PEER("a node with its state on disk writes a full snapshot for a peer"),

    // ---- startup

    NODE_FILE_COPY_UNREADABLE("one copy of the term and vote is damaged, and is rewritten from the other"),
    LOG_TRUNCATED_AT_DAMAGE("a damaged log is truncated, and its intact entries are salvaged"),
    LOG_DAMAGED_DURING_REPAIR("a log is truncated again before its earlier repair has ended"),
    LOG_DAMAGED_BELOW_SNAPSHOT("the damaged entries are covered by a snapshot"),
    LOG_SET_ASIDE("a log whose end is unknown is set aside"),
    START_PROTECTS_COMMITTED_ENTRIES(
            "a start finds entries after the snapshot that an earlier run knew to be committed"),
    LOG_MISSING("a node that had a log starts without one"),
    LOG_RESET_TO_SNAPSHOT("a node starts with a snapshot that its log does not reach"),
    UNTRUSTED_ENTRIES_DROPPED("a node drops the entries after its last sync, because a write has failed"),
    FIRST_ENTRIES_SYNCED_AT_START("a node finds entries although its node file does not yet record a log"),
    SALVAGED_TAIL_DAMAGED("the file of salvaged entries can't be opened"),

    // ---- recovery from lost entries

    RECOVERY_ENDS_BY_CATCHING_UP("a recovering node has received all that the leader had"),
    RECOVERY_ENDS_BY_ELECTION("a recovering node is elected, because its log is the most complete"),
    RECOVERY_ACCEPTS_LOSS("a node establishes that a majority has lost power"),
    RECOVERY_HEARS_OF_LEADER("a node stops asking the voters, because one of them has a leader"),
    RECOVERY_ASKS_NEWER_CONFIGURATION("a recovering node learns of a newer configuration from an answer"),
    RECOVERY_COUNTS_ONLY_INTACT_QUORUM("a quorum of the newest configuration has lost nothing, so only its logs count"),
    RECOVERY_COUNTS_STUCK_REPAIR("a node whose repair is stuck answers that it has lost entries"),

    // ---- repair of a damaged log

    REPAIR_FETCHES_ENTRIES("a node without a leader gets lost entries from another node"),
    REPAIR_SERVED_FROM_SALVAGED_TAIL("a node that is itself under repair sends salvaged entries"),
    REPAIR_SERVED_AFTER_OWN_GAP("a node sends a salvaged entry although it has lost the entry before it"),
    REPAIR_ENDS_BY_CONTRADICTION("a later leader's entries show that the lost ones were never committed"),
    REPAIR_USES_SALVAGED_CONFIGURATION("a configuration that is only in the salvaged tail stays active"),
    REPAIR_DROPS_REPLACED_CONFIGURATION("the log has another entry at the index of the salvaged configuration"),

    // ---- membership

    JOINT_CONFIGURATION_INHERITED("a node is elected in the middle of a change of voters"),
    REMOVED_LEADER_STEPS_DOWN("a leader commits a configuration in which it does not vote"),
    CHANGE_LACKS_RESPONSIVE_QUORUM("a change is refused because too few of the resulting voters respond"),
    PLANNED_CHANGE_CANCELLED("a change that waits for new nodes is cancelled"),
    LEARNER_PROMOTED("a new member has caught up, and its promotion begins"),
    AWAITED_NODE_MOVES("a node for which a planned change waits asks to join from a new address"),
    REMOVED_MEMBER_ANNOUNCES("the leader refuses the announcement of a removed member"),
    MEMBER_READMITTED("an empty node takes the place of a lost member"),
    JOIN_OF_LOST_DIRECTORY_NOT_CONFIRMED(
            "a node does not confirm the join request of an earlier directory at its address"),
    LATE_REFUSAL_IGNORED("an admitted node ignores a refusal that was meant for an earlier start"),
    REFUSAL_ASKED_AGAIN("a joining node asks once more after a refusal"),

    // ---- identity and addresses

    MESSAGE_FOR_OTHER_STORE("a node refuses a message for a directory that was lost or has moved"),
    OLD_COPY_STOPS("a node learns that its directory is an old copy, and stops"),
    OLD_COPY_REFUSED_AFTER_RESTART(
            "a node refuses an old incarnation from an address that it has not admitted since its start"),
    DUPLICATE_CHECK_IGNORES_OTHER_REPLY("a member's reply to another request is not taken as proof of a duplicate"),
    ADDRESSES_EXCHANGED("a member has moved to another member's address, and both are updated at once"),
    REPLIES_FOLLOW_MOVED_MEMBER("the leader sends forwarded replies to an address that the configuration lacks"),
    UNLISTED_NODE_ADDRESS_RELAYED("a node without a leader passes on the address of a node that its log does not list"),
    ADDRESS_RELAYED_WITHOUT_LOG("a node without a configuration passes on the address of another node"),
    LEADER_SEEKS_SILENT_MEMBERS("a leader looks for silent members at its join addresses"),
    UNLISTED_NODE_SEEKS_LEADER("a node that its own log does not list yet announces its address"),
    REMOVED_NODE_SEEKS_LEADER("a node that was removed, and may have been added again, announces its address"),
    MOVED_LEARNER_SEEKS_LEADER("a member that does not vote has moved, and knows no leader"),

    // ---- forwarding

    COMMIT_ANNOUNCED_TO_ORIGIN("the leader tells a follower at once that the writes of its clients are committed"),
    WRITE_OF_REMOVED_FOLLOWER(
            "a follower has forwarded a write that it will not apply, because it was removed meanwhile"),
    FORWARDED_BATCH_OUT_OF_ORDER("the leader closes a link on which commands are missing"),
    FORWARDING_LINK_UNKNOWN("the leader does not know the link on which a follower has sent commands"),
    FORWARDING_TIMES_OUT("a follower gives up a link on which a command is overdue"),
    FORWARDED_TO_DEPOSED_LEADER("a node that has accepted a forwarded command loses leadership before it runs"),
    FORWARDED_COMMAND_RESENT("a command that the lost leader can't have executed is sent again"),
    FORWARDED_WRITE_FOUND_IN_LOG("the outcome of a write whose leader was lost is decided without that leader's reply"),
    FORWARDED_WRITE_ABSENT_FROM_LOG("the log shows that the lost leader has not executed a write"),
    FORWARDED_WRITE_UNKNOWN("the log does not show what became of a write whose leader was lost"),
    FORWARDED_READ_AFTER_UNRESOLVED_WRITE("a read fails because the leader may have run it without an earlier write"),
    RETURNED_READ_FOLLOWS_ANSWERED_COMMAND(
            "a read is not sent again, because a later command of its connection was executed or may have been"),
    BLOCKED_REPLY_RESENT("the leader sends the reply to a blocking command again"),
    BLOCKED_COMMAND_RESENT("a command that was blocked at a lost leader is sent to the next one"),

    // ---- clients

    SESSION_REPEATS_REPLY("a session answers a retried command without executing it again"),
    NODE_CLOSES_LEAVING_CLIENT("a node closes the connection of a client that has left a blocked command"),

    // ---- divergence

    DIVERGENCE_BISECTED("the search for the first divergent entry narrows its range"),
    DIVERGENCE_PARTNER_REBUILT("the search ends because the other state machine was rebuilt meanwhile"),
    DIVERGENCE_IGNORES_EARLIER_REPLY("a search ignores the reply to an earlier request"),
    DIVERGENCE_WITHOUT_MAJORITY("no majority of voters agrees, so no node is blamed"),
    CHECKSUMS_DIFFER("replicas with equal results find that their states differ"),
    COMPARISON_SKIPPED_IN_CATCH_UP("a replica that is catching up skips a regular comparison"),
    DIVERGED_MACHINE_REBUILT("a diverged state machine is rebuilt from an earlier snapshot"),
    DIVERGED_MACHINE_UNRECOVERABLE("a diverged state machine can't be rebuilt, and stays out of service"),

    // ---- further groups

    GROUP_FOUNDING_INTERRUPTED("a founder restarts before it has stored its group's settings"),
    GROUP_MOVED_REPLICA_LOCATED("a group's leader finds a silent replica at its node's new address"),
    GROUP_SURPLUS_LEADER_TRANSFERS("a replica that is to be removed transfers its leadership first"),
    GROUP_FOLDER_LOST("a node reports that the folder of its replica is missing");

    private final String description;

    CoverageMark(String description) {
        this.description = description;
    }

    /** Returns the case in one line. */
    public String description() {
        return description;
    }

    /** Reports that the branch was taken. */
    public void reach() {
        CoverageRecorder.add(this);
    }

    /** Reports that the branch was taken, if a condition holds. The condition must be cheap and have no effects. */
    public void reachIf(boolean condition) {
        if (condition) {
            reach();
        }
    }
}
