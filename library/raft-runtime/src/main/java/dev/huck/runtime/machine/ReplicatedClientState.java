package dev.huck.runtime.machine;

import dev.huck.btree.TreeFactory;
import dev.huck.raft.api.Snapshot;
import dev.huck.runtime.blocking.state.BlockedCommand;
import dev.huck.runtime.blocking.state.BlockedCommandTable;
import dev.huck.runtime.feed.state.ReplicatedFeed;
import dev.huck.runtime.group.directory.GroupDirectory;
import dev.huck.runtime.group.directory.GroupDirectoryCodec;
import dev.huck.runtime.program.SchemaTable;
import dev.huck.runtime.pubsub.state.SubscriberCountTable;
import dev.huck.runtime.session.SessionTable;
import dev.huck.runtime.session.SessionTableSnapshot;
import dev.huck.runtime.user.AclUserTable;
import dev.huck.runtime.user.AppliedAclUserTable;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state about clients: ACL users, sessions, blocked commands, subscriber counts, groups, schemas and the feed. In a snapshot, it
 * precedes the application's state.
 *
 * @param subscriberCounts the numbers of pub/sub subscribers
 * @param groups the other groups; empty except in the default group
 * @param restoreHold whether a restored cluster waits for its release
 * @param schemas the schemas of the members' programs
 * @param time how far replicated time is ahead of the clocks, and whether they have confirmed it
 * @param feed the emitted events and their consumers
 * @param choice which state counts where replicas differ
 */
public record ReplicatedClientState(
        SessionTable sessions,
        BlockedCommandTable blockedCommands,
        AppliedAclUserTable users,
        SubscriberCountTable subscriberCounts,
        AppliedGroupDirectory groups,
        RestoreHold restoreHold,
        SchemaTable schemas,
        AppliedTime time,
        ReplicatedFeed feed,
        AppliedStateChoice choice) {
    /** A section without content, which releases up to 1.0.0 wrote. */
    private static final byte TIMERS_FORMAT = 'T';

    /** Creates an empty state. */
    public ReplicatedClientState() {
        this(TreeFactory.HEAP);
    }

    ReplicatedClientState(TreeFactory trees) {
        this(new SessionTable(), new BlockedCommandTable(), trees);
    }

    /** Creates a state without ACL users or subscribers. */
    public ReplicatedClientState(SessionTable sessions, BlockedCommandTable blockedCommands) {
        this(sessions, blockedCommands, TreeFactory.HEAP);
    }

    private ReplicatedClientState(SessionTable sessions, BlockedCommandTable blockedCommands, TreeFactory trees) {
        this(
                sessions,
                blockedCommands,
                new AppliedAclUserTable(AclUserTable.EMPTY),
                new SubscriberCountTable(),
                new AppliedGroupDirectory(GroupDirectory.EMPTY),
                new RestoreHold(false),
                new SchemaTable(),
                new AppliedTime(AppliedTime.Captured.INITIAL),
                new ReplicatedFeed(trees),
                new AppliedStateChoice(StateChoice.NONE));
    }

    /** An immutable copy of the replicated client state, for a snapshot. */
    public record ClientStateSnapshot(
            SessionTableSnapshot sessions,
            List<BlockedCommand> blockedCommands,
            AclUserTable users,
            Map<Long, SubscriberCountTable.MemberCounts> subscriberCounts,
            GroupDirectory groups,
            boolean isHeld,
            SchemaTable schemas,
            AppliedTime.Captured time,
            Snapshot feed,
            StateChoice choice) {

        /** Writes the groups, the hold, the choice, the time, the feed, the schemas, the subscriber counts, the users, the blocked commands and the sessions, in this order. */
        public void writeTo(DataOutput out) throws IOException {
            GroupDirectoryCodec.write(groups, out);
            RestoreHold.write(isHeld, out);
            choice.writeTo(out);
            time.writeTo(out);
            feed.writeTo(out);
            feed.discard();
            schemas.writeTo(out);
            SubscriberCountTable.write(subscriberCounts, out);
            users.writeTo(out);
            BlockedCommandTable.write(blockedCommands, out);
            sessions.writeTo(out);
        }
    }

    public ClientStateSnapshot capture() {
        return capture(choice.get());
    }

    /** Like {@link #capture()}, for a copy from which a cluster can be restored although the state is superseded. */
    public ClientStateSnapshot captureForCopy() {
        return capture(choice.get().notSuperseded());
    }

    private ClientStateSnapshot capture(StateChoice withChoice) {
        return new ClientStateSnapshot(
                sessions.capture(),
                blockedCommands.capture(),
                users.get(),
                subscriberCounts.capture(),
                groups.get(),
                restoreHold.isHeld(),
                schemas.capture(),
                time.capture(),
                feed.capture(),
                withChoice);
    }

    /** Like {@link #read(DataInput, TreeFactory)}, without the events of the feed. */
    public static ReplicatedClientState read(DataInput in) throws IOException {
        return read(in, null);
    }

    /**
     * Reads the state that {@link ClientStateSnapshot#writeTo} has written.
     *
     * @param in the input, which is left positioned after the client state
     * @param trees null to leave out the events of the feed, which may not fit into the heap
     * @throws IOException if the data is invalid, or was written by a newer version
     */
    public static ReplicatedClientState read(DataInput in, @Nullable TreeFactory trees) throws IOException {
        byte format = in.readByte();
        GroupDirectory groups = GroupDirectory.EMPTY;
        if (GroupDirectoryCodec.isTag(format)) {
            groups = GroupDirectoryCodec.read(format, in);
            format = in.readByte();
        }
        boolean isHeld = format == RestoreHold.FORMAT;
        if (isHeld) {
            format = in.readByte();
        }
        StateChoice choice = StateChoice.NONE;
        if (format == StateChoice.FORMAT) {
            choice = StateChoice.read(in);
            format = in.readByte();
        }
        long timeLead = 0;
        if (format == AppliedTime.LEAD_FORMAT) {
            timeLead = in.readLong();
            format = in.readByte();
        }
        long unconfirmedAt = 0;
        if (format == AppliedTime.UNCONFIRMED_FORMAT) {
            unconfirmedAt = in.readLong();
            format = in.readByte();
        }
        ReplicatedFeed feed = new ReplicatedFeed(Objects.requireNonNullElse(trees, TreeFactory.HEAP));
        if (format == ReplicatedFeed.FORMAT) {
            feed.read(in, trees != null);
            format = in.readByte();
        }
        if (format == ReplicatedFeed.REFUSED_FORMAT) {
            feed.readRefused(in);
            format = in.readByte();
        }
        if (format == TIMERS_FORMAT) {
            format = in.readByte();
        }
        SchemaTable schemas = new SchemaTable();
        if (format == SchemaTable.FORMAT) {
            schemas = SchemaTable.read(in);
            format = in.readByte();
        }
        SubscriberCountTable subscriberCounts = new SubscriberCountTable();
        if (format == SubscriberCountTable.FORMAT) {
            subscriberCounts = SubscriberCountTable.read(in);
            format = in.readByte();
        }
        AclUserTable users = AclUserTable.EMPTY;
        if (format == AclUserTable.FORMAT) {
            users = AclUserTable.read(in);
            format = in.readByte();
        }
        BlockedCommandTable blockedCommands = new BlockedCommandTable();
        if (format == BlockedCommandTable.FORMAT) {
            blockedCommands = BlockedCommandTable.read(in);
            format = in.readByte();
        }
        return new ReplicatedClientState(
                SessionTable.read(format, in),
                blockedCommands,
                new AppliedAclUserTable(users),
                subscriberCounts,
                new AppliedGroupDirectory(groups),
                new RestoreHold(isHeld),
                schemas,
                new AppliedTime(new AppliedTime.Captured(timeLead, unconfirmedAt)),
                feed,
                new AppliedStateChoice(choice));
    }
}
