package dev.huck.runtime.machine;

import dev.huck.raft.api.Command;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.entry.SessionTag;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;

/**
 * What the log has decided about replicas whose states differ. A <em>provisional</em> choice only says which replica serves. A
 * <em>final</em> choice supersedes the states of all other replicas.
 *
 * @param number how many choices were made. A node's command repeats it, so that only the first of several commands counts
 * @param index the entry of the last final choice; 0 for none
 * @param chosen the store id that the last final choice has named
 * @param program the only program that may install the chosen state; {@link #ANY_PROGRAM} if an operator has chosen
 * @param provisional the store id of the only replica that serves for now; 0 for none
 * @param isSuperseded whether this replica has yet to install the chosen state. It differs between replicas, but not between
 *     snapshots, because a superseded replica takes none
 */
public record StateChoice(long number, long index, long chosen, long program, long provisional, boolean isSuperseded) {
    /** The first version of the peer protocol in which the log chooses a state. */
    private static final int MIN_PROTOCOL = 7;

    public static final long ANY_PROGRAM = 0;

    static final StateChoice NONE = new StateChoice(0, 0, 0, ANY_PROGRAM, 0, false);

    /** Marks the section of a snapshot, which is left out until a choice is made. */
    static final byte FORMAT = 'C';

    private static final long ANY_NUMBER = -1;

    /**
     * Whether the log can make a further choice. Only a further choice ends a provisional one, so choices stay possible when a
     * member lowers the protocol after the first.
     */
    public boolean canChooseIn(Configuration configuration) {
        return number > 0 || configuration.protocol() >= MIN_PROTOCOL;
    }

    /** Returns the command that lets only one member serve, or with 0 all members again, unless another choice comes first. */
    public Command chooseProvisionally(long member) {
        return Command.of(SessionTag.ENGINE, "choose", "provisional", number, member, ANY_PROGRAM);
    }

    /** Returns the command that chooses a member's state for good, unless another choice comes first. */
    public Command chooseFinally(long member, long ofProgram) {
        return Command.of(SessionTag.ENGINE, "choose", "final", number, member, ofProgram);
    }

    /** Returns an operator's command, which overrides every earlier choice. */
    public static Command byOperator(long member) {
        return Command.of(SessionTag.ENGINE, "choose", "final", ANY_NUMBER, member, ANY_PROGRAM);
    }

    static boolean isChoice(Command internal) {
        return internal.count() == 5 && internal.is(0, "choose");
    }

    /** Returns the store id that a command names. */
    static long memberOf(Command choice) {
        return choice.integer(3);
    }

    /** @param self this replica's store id; 0 in the replay of a backup, whose only state is never superseded */
    StateChoice after(Command choice, long entry, long self) {
        long member = memberOf(choice);
        if (choice.integer(2) != number && choice.integer(2) != ANY_NUMBER) {
            return this;
        }
        return choice.is(1, "final")
                ? new StateChoice(number + 1, entry, member, choice.integer(4), 0, self != 0 && self != member)
                : new StateChoice(number + 1, index, chosen, program, member, isSuperseded);
    }

    StateChoice withoutProvisional() {
        return new StateChoice(number, index, chosen, program, 0, isSuperseded);
    }

    StateChoice notSuperseded() {
        return new StateChoice(number, index, chosen, program, provisional, false);
    }

    void writeTo(DataOutput out) throws IOException {
        if (number > 0) {
            out.writeByte(FORMAT);
            out.writeLong(number);
            out.writeLong(index);
            out.writeLong(chosen);
            out.writeLong(program);
            out.writeLong(provisional);
            out.writeBoolean(isSuperseded); // A state on disk is committed although it is superseded.
        }
    }

    /** Reads the section after its first byte. */
    static StateChoice read(DataInput in) throws IOException {
        return new StateChoice(
                in.readLong(), in.readLong(), in.readLong(), in.readLong(), in.readLong(), in.readBoolean());
    }
}
