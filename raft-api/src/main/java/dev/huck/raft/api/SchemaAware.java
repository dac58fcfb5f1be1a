package dev.huck.raft.api;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * For a {@link Machine} that helps the node to upgrade its program, as a {@linkplain Client#as(Class) typed service} does.
 * Once all members run programs with the same schema, the cluster records that schema. A node whose program conflicts
 * with the recorded schema is refused.
 *
 * <p>While a node's own schema is the recorded one, the node treats a {@link CommandException} from
 * {@link Machine#command} as the result of a logged write, and does not stop. Such a write uses an addition of a newer
 * program, which must refuse the write with the same error until its {@linkplain Machine#versions version} is in use.
 * {@link #isUnknownAddition} extends that to other programs.
 */
public interface SchemaAware {
    /** The answers of a state machine that does not implement this interface. */
    SchemaAware NONE = new SchemaAware() {};

    /**
     * Finds this interface in a state machine.
     *
     * @param machine any state machine
     * @return its {@linkplain Machine#capability capability}, or else {@link #NONE}
     */
    static SchemaAware of(Machine machine) {
        return machine.capability(SchemaAware.class).orElse(NONE);
    }

    /**
     * Describes the writes, in a format of the state machine's choice.
     *
     * @return the same in every process that runs this program; empty, the default, for no schema
     */
    default String schema() {
        return "";
    }

    /**
     * Compares this program with an earlier one.
     *
     * @param recorded the {@link #schema} of the program that all members ran last
     * @param hasOtherMembers whether other nodes may still run that program
     * @return a sentence for each incompatible change, which says what to do; empty if this program may run
     */
    default List<String> conflictsWith(String recorded, boolean hasOtherMembers) {
        return List.of();
    }

    /**
     * Whether a logged write, for which {@link Machine#command} has thrown a {@link CommandException}, can only be an addition
     * that every program refuses at this point. Otherwise the node stops.
     *
     * @param write the logged write
     * @param recorded the {@link #schema} of the program that all members ran last, with which this program has no conflict
     * @return by default, whether this program has that schema
     */
    default boolean isUnknownAddition(Command write, String recorded) {
        return recorded.equals(schema());
    }

    /**
     * Receives the version in use. While that is an older one, a state machine leaves what newer versions add out of its snapshots and
     * its {@linkplain Machine#comparableState comparable state}, so that the older program can still run. Called after a restore, and whenever the version or the recorded schema may have changed. An instance that has not received
     * a version yet must leave nothing out.
     *
     * @param version the version of the following commands
     * @param recordedSchema the {@link #schema} of the program that all members ran last; empty if there is none
     */
    default void setVersionInUse(int version, String recordedSchema) {}

    /**
     * Whether a version adds state that snapshots now leave out. At the log entry that raises the version, every node then
     * replaces this instance by a new one, which it restores from this instance's snapshot. So the additions start with their
     * initial values on all nodes, whatever earlier writes have done to them. That does not apply to a {@link DiskState}, or to
     * an entry from before Huck 1.0.
     *
     * @param version the version that is about to come into use
     * @return true to be replaced
     */
    default boolean addsState(int version) {
        return false;
    }

    /**
     * Like {@link #addsState}, for a rise of the peer protocol.
     *
     * @param protocol the protocol that is about to come into use
     * @return true to be replaced
     */
    default boolean addsStateInProtocol(int protocol) {
        return false;
    }

    /**
     * Whether this state machine keeps a later version's state, because the recorded schema does not show that the earlier
     * program lacked that state. The cluster then does not replace the recorded schema by this program's before the version has risen.
     *
     * @return false by default
     */
    default boolean needsEarlierSchema() {
        return false;
    }

    /**
     * Receives the peer protocol of the following log entries, for a state machine that must replay old entries as it ran them.
     *
     * @param protocol 6 since Huck 1.0
     */
    default void setPeerProtocol(int protocol) {}

    /**
     * Called after each {@linkplain Machine#tick tick} that may have run scheduled commands. The node records their outcomes as it
     * records those of writes, and stops if a replay has other ones.
     *
     * @return the outcomes of the commands that the tick has run, in their order; none by default
     */
    default List<TimerOutcome> outcomesOfLastTick() {
        return List.of();
    }

    /**
     * Says more exactly where this replica differs from another. Called on the state machine's thread, at most once for a comparison.
     *
     * @param own this replica's checksum
     * @param other another replica's checksum at the same log index, which differs
     * @return a few words for the log and the health, such as the key of a row; empty by default
     */
    default Optional<String> locateDifference(StateChecksum own, StateChecksum other) {
        return Optional.empty();
    }

    /**
     * Whether the last write has changed nothing although it has thrown an error. The node can then drop that write without a rebuild.
     *
     * @param thrown what the write has thrown
     * @return false by default
     */
    default boolean hasUndone(Throwable thrown) {
        return false;
    }

    /**
     * Whether nothing keeps a read from changing the state by mistake. If the checksums of the replicas differ, each of them is then
     * rebuilt once, even if it belongs to the majority.
     *
     * @return false by default
     */
    default boolean canReadsChangeState() {
        return false;
    }

    /**
     * Returns a hash of the code that writes run. If that code has changed without a new version, a
     * {@linkplain Machine#isReplayVerified verified replay} refuses the writes that no recorded checksum covers.
     *
     * @return 0, the default, if the code is unknown
     */
    default long codeFingerprint() {
        return 0;
    }

    /**
     * Says whether {@link Machine#comparableState} covers all data. If it does not, no checksum counts for {@link #codeFingerprint}.
     *
     * @return true by default
     */
    default boolean isChecksumComplete() {
        return true;
    }

    /**
     * Says what writes have stored or emitted for a version that is not in use, and what is therefore dropped. Called on the state
     * machine's thread.
     *
     * @return words such as "dropped 3 events"; empty by default
     */
    default Optional<String> earlyUse() {
        return Optional.empty();
    }

    /**
     * Returns the user's object whose fields hold the state, so that the test kit can compare it with a restored one.
     *
     * @return empty by default
     */
    default Optional<Object> stateObject() {
        return Optional.empty();
    }

    /**
     * Says that a migration of the data keeps commands from running, for the health. May be called on any thread.
     *
     * @return a clause such as "the migration addTotals has failed"; empty by default
     */
    default Optional<String> unfinishedMigration() {
        return Optional.empty();
    }

    /** The most commands of one tick whose outcomes are recorded. */
    int MAX_TIMERS_PER_TICK = 128;

    /**
     * The outcome of a scheduled command.
     *
     * @param command the command
     * @param error why the command has failed; null if it has not
     * @param resultHash a hash of the command's result that is the same in every JVM, for a
     *     {@linkplain Machine#isReplayVerified verified replay}
     */
    record TimerOutcome(Command command, @Nullable String error, long resultHash) {}
}
