package dev.huck.runtime.cluster;

import dev.huck.raft.api.Durability;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.VersionRange;
import dev.huck.raft.api.admin.ConfigurationInfo;
import dev.huck.runtime.cluster.Member.VotingStatus;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The members of the cluster and the cluster-wide settings (Raft §6; dissertation §4.3). A configuration is joint when
 * some member is incoming, outgoing or demoted: then every quorum needs a majority of the old voters and a majority of
 * the new voters. A change that has to wait for new members is recorded here as a plan, so that whichever node leads
 * when those members have caught up can carry it out.
 *
 * @param index index of the log entry that contains the configuration; 0 for none
 * @param members in ascending order of store id
 * @param settings what all members must agree on
 * @param machine the version of the state machine's commands that is in use from this entry on: raised once all members
 *     support a newer version, and never lowered
 */
public record Configuration(long index, List<Member> members, Settings settings, int machine) {
    /** Versions do not tell an old build from another program. */
    public static final String UNSUPPORTED_VERSION_ADVICE = "if the cluster runs another program, correct the node's"
            + " --join or directory; otherwise start it with the build that the others run";

    /** The configuration without members, which a node has before it belongs to a cluster. */
    public static final Configuration EMPTY = new Configuration(0, List.of(), Settings.DEFAULT);

    /**
     * Settings of the whole cluster rather than of one node.
     *
     * @param durability when a write counts as durable on a member
     * @param driftPermille how far clocks may drift apart, in thousandths: a leader lease is shortened by this fraction
     * @param sessions bounds of the table of client sessions
     */
    public record Settings(
            Durability durability,
            long heartbeatNanos,
            long electionMinNanos,
            long electionMaxNanos,
            int driftPermille,
            SessionLimits sessions) {
        /**
         * Durability {@code HIGH}, a heartbeat every 100 ms, election timeouts of 600 to 1,200 ms, and a clock drift of
         * 10 %.
         */
        public static final Settings DEFAULT =
                new Settings(Durability.HIGH, 100_000_000L, 600_000_000L, 1_200_000_000L, 100, SessionLimits.DEFAULT);

        /** The settings of a cluster that a node with these options creates. */
        public static Settings of(Options options) {
            return new Settings(
                    options.durability(),
                    options.heartbeat().toNanos(),
                    options.electionTimeoutMin().toNanos(),
                    options.electionTimeoutMax().toNanos(),
                    Settings.DEFAULT.driftPermille(),
                    new SessionLimits(
                            options.sessionExpiry().toNanos(),
                            options.maxSessions(),
                            options.sessionReplyBytes(),
                            options.sessionTotalBytes()));
        }
    }

    /** Sorts the members and checks that none is listed twice. */
    public Configuration {
        List<Member> sorted = new ArrayList<>(members);
        sorted.sort(Comparator.comparingLong(Member::storeId));
        for (int i = 1; i < sorted.size(); i++) {
            if (sorted.get(i - 1).storeId() == sorted.get(i).storeId()) {
                throw new IllegalArgumentException("store " + sorted.get(i).storeId() + " is a member twice");
            }
        }
        members = List.copyOf(sorted);
    }

    /**
     * Creates a configuration that uses version 1 of the state machine's commands.
     *
     * @param index the log entry that carries it
     * @param members in any order
     * @param settings what all members must agree on
     */
    public Configuration(long index, List<Member> members, Settings settings) {
        this(index, members, settings, 1);
    }

    /**
     * Returns the member with the given store id.
     *
     * @return the member, or null
     */
    public @Nullable Member member(long storeId) {
        for (int i = 0;
                i < members.size();
                i++) { // This method is called very often, so the loop avoids allocating an iterator.
            Member member = members.get(i);
            if (member.storeId() == storeId) {
                return member;
            }
        }
        return null;
    }

    /**
     * @return whether this is a joint configuration, in which a quorum needs majorities of both the old and the new
     *     voters
     */
    public boolean isJoint() {
        for (int i = 0; i < members.size(); i++) {
            Member member = members.get(i);
            if (member.votesInNew() != member.votesInOld()) {
                return true;
            }
        }
        return false;
    }

    /**
     * @return whether a membership change is waiting for members that have not caught up
     */
    public boolean isPlanned() {
        for (Member member : members) { // A leader calls this method in every event-loop iteration.
            VotingStatus part = member.votingStatus();
            if (part == VotingStatus.AWAITED || part == VotingStatus.LEAVING || part == VotingStatus.RETREATING) {
                return true;
            }
        }
        return false;
    }

    /** @return the newest version of the peer protocol that all members understand; 1 if there are none */
    public int protocol() {
        int oldest = Integer.MAX_VALUE;
        for (Member member : members) {
            oldest = Math.min(oldest, member.versions().protocolMax());
        }
        return members.isEmpty() ? 1 : oldest;
    }

    /**
     * Returns this configuration with the newest version of the state machine's commands that all members support, if
     * that version is newer than the one in use.
     *
     * @param limit the newest version that may be chosen
     * @return the configuration, without a log index yet; this configuration if the version can't be raised
     */
    public Configuration withRaisedMachineVersion(int limit) {
        int newest = limit;
        for (Member member : members) {
            newest = Math.min(newest, member.versions().machineMax());
        }
        return newest <= machine || members.isEmpty() ? this : new Configuration(0, members, settings, newest);
    }

    /**
     * Whether all members share a protocol version, and a joining member supports the version of the state machine's
     * commands that is in use.
     *
     * @param joining the new member; the others were checked when they joined
     * @return true if the new member is compatible
     */
    public boolean isCompatibleWith(Member joining) {
        // After all nodes of an old cluster have been replaced at once, they announce their versions one by one.
        int protocol = Math.max(Member.SupportedVersions.OLDEST_PROTOCOL, protocol());
        return members.stream().allMatch(member -> member.versions().protocolMin() <= protocol)
                && joining.versions().protocolMax() >= Member.SupportedVersions.OLDEST_PROTOCOL
                && joining.versions().machineMin() <= machine
                && machine <= joining.versions().machineMax();
    }

    /**
     * Refuses a program that does not support the version of the state machine's commands that is in use.
     *
     * @throws HuckException.StartFailed if this configuration has members, and the program lacks their version
     */
    public void requireSupport(VersionRange program) {
        if (members.isEmpty() || program.contains(machine)) {
            return;
        }
        throw new HuckException.StartFailed(
                "ERR the cluster uses version " + machine + " of the machine's commands, and this build "
                        + (machine > program.newest()
                                ? "knows them up to " + program.newest() + ": " + UNSUPPORTED_VERSION_ADVICE
                                : "has dropped the versions before " + program.oldest() + ": first run a build that"
                                        + " supports both on all nodes, until RAFT CONFIG shows the newer version"),
                null);
    }

    /**
     * Whether the node with this store id is a voter, in the old or in the new quorum.
     *
     * @return true for a voter of any kind
     */
    public boolean isVoter(long storeId) {
        Member member = member(storeId);
        return member != null && (member.votesInNew() || member.votesInOld());
    }

    /**
     * Whether the node with this store id is the cluster's only voter.
     *
     * @return true if no other member is in any quorum
     */
    public boolean isSoleVoter(long storeId) {
        boolean votes = false;
        for (Member member : members) {
            if (member.votesInNew() || member.votesInOld()) {
                if (member.storeId() != storeId) {
                    return false;
                }
                votes = true;
            }
        }
        return votes;
    }

    /**
     * Whether a set of stores is a quorum: a majority of the new voters and, if joint, of the old ones too.
     *
     * @param in tells which stores are in the set
     * @return true if the set is a quorum; false if there are no voters
     */
    public boolean isQuorum(LongPredicate in) {
        int news = 0;
        int newsIn = 0;
        int olds = 0;
        int oldsIn = 0;
        for (Member member : members) {
            int counts = in.test(member.storeId()) ? 1 : 0;
            if (member.votesInNew()) {
                news++;
                newsIn += counts;
            }
            if (member.votesInOld()) {
                olds++;
                oldsIn += counts;
            }
        }
        return newsIn > news / 2 && oldsIn > olds / 2;
    }

    /**
     * Returns the greatest value, such as a match index, that a quorum of the voters has reached.
     *
     * @param value maps a voter's store id to the value that the voter has reached
     * @return the value; {@link Long#MIN_VALUE} if there are no voters
     */
    public long quorumValue(LongUnaryOperator value) {
        long[] news = new long[members.size()];
        long[] olds = new long[members.size()];
        int newCount = 0;
        int oldCount = 0;
        for (int i = 0; i < members.size(); i++) {
            Member member = members.get(i);
            if (member.votesInNew() || member.votesInOld()) {
                long reached = value.applyAsLong(member.storeId());
                if (member.votesInNew()) {
                    news[newCount++] = reached;
                }
                if (member.votesInOld()) {
                    olds[oldCount++] = reached;
                }
            }
        }
        return Math.min(majorityValue(news, newCount), majorityValue(olds, oldCount));
    }

    private static long majorityValue(long[] values, int count) {
        if (count == 0) {
            return Long.MIN_VALUE;
        }
        Arrays.sort(values, 0, count);
        return values[(count - 1) / 2];
    }

    /** Returns a copy of this configuration with another log index. */
    public Configuration at(long at) {
        return new Configuration(at, members, settings, machine);
    }

    /**
     * Returns the configuration that follows a joint one: incoming members become voters, demoted members become
     * learners, and outgoing members are removed.
     *
     * @return the configuration, without a log index yet
     */
    public Configuration afterJoint() {
        return map(voting -> switch (voting) {
            case INCOMING -> VotingStatus.VOTER;
            case DEMOTED -> VotingStatus.LEARNER;
            case OUTGOING -> null;
            case LEARNER, JOINING, VOTER, AWAITED, LEAVING, RETREATING -> voting;
        });
    }

    /**
     * Returns the joint configuration that starts a planned change.
     *
     * @return the configuration, without a log index yet
     */
    public Configuration beginPlannedChange() {
        return map(voting -> switch (voting) {
            case AWAITED -> VotingStatus.INCOMING;
            case LEAVING -> VotingStatus.OUTGOING;
            case RETREATING -> VotingStatus.DEMOTED;
            case LEARNER, JOINING, VOTER, INCOMING, OUTGOING, DEMOTED -> voting;
        });
    }

    /**
     * Returns this configuration without its planned change: members that were to be removed or demoted stay voters,
     * and members that the plan was waiting for stay learners.
     *
     * @return the configuration, without a log index yet
     */
    Configuration abandonPlannedChange() {
        return map(voting -> switch (voting) {
            case AWAITED -> VotingStatus.LEARNER;
            case LEAVING, RETREATING -> VotingStatus.VOTER;
            case LEARNER, JOINING, VOTER, INCOMING, OUTGOING, DEMOTED -> voting;
        });
    }

    private Configuration map(Function<VotingStatus, @Nullable VotingStatus> part) {
        List<Member> mapped = new ArrayList<>();
        for (Member member : members) {
            VotingStatus voting = part.apply(member.votingStatus());
            if (voting != null) {
                mapped.add(member.withVotingStatus(voting));
            }
        }
        return new Configuration(0, mapped, settings, machine);
    }

    /**
     * Returns this configuration with a member added, replacing any member with the same store id.
     *
     * @return the configuration, without a log index yet
     */
    public Configuration with(Member member) {
        List<Member> changed = new ArrayList<>(without(member.storeId()).members);
        changed.add(member);
        return new Configuration(0, changed, settings, machine);
    }

    /**
     * Returns this configuration without the given member.
     *
     * @return the configuration, without a log index yet
     */
    public Configuration without(long storeId) {
        return new Configuration(
                0, members.stream().filter(m -> m.storeId() != storeId).toList(), settings, machine);
    }

    /**
     * Converts the configuration to its description in the public API.
     *
     * @param commitIndex the last entry that is known to be committed
     */
    public ConfigurationInfo describe(long commitIndex) {
        return new ConfigurationInfo(index, index <= commitIndex, isJoint(), isPlanned(), protocol(), machine);
    }

    /** Whether a node has been removed from the cluster, or has not joined it, so that it will not find a leader. */
    public boolean lacks(long storeId) {
        return !members.isEmpty() && member(storeId) == null;
    }
}
