package dev.huck.raft.api;

import java.util.List;

/**
 * Implemented by a {@link Machine} that can describe its writes, as a {@linkplain Client#as(Class) typed service} does.
 * Once all members run programs with the same schema, the cluster records that schema. A node whose program conflicts
 * with the recorded schema is refused.
 *
 * <p>While a node's own schema is the recorded one, the node treats a {@link CommandException} from
 * {@link Machine#command} as the result of a logged write, and does not stop. Such a write uses an addition of a newer
 * program, which must refuse the write with the same error until its {@linkplain Machine#versions version} is in use.
 * {@link #isUnknownAddition} extends that to other programs.
 */
public interface SchemaAware {
    /**
     * Describes the writes, in a format of the state machine's choice.
     *
     * @return a text that is not empty, and the same in every process that runs this program
     */
    String schema();

    /**
     * Compares this program with an earlier one.
     *
     * @param recorded the {@link #schema} of the program that all members ran last
     * @param hasOtherMembers whether other nodes may still run that program
     * @return a sentence for each incompatible change, which says what to do; empty if this program may run
     */
    List<String> conflictsWith(String recorded, boolean hasOtherMembers);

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
}
