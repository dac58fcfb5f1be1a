package dev.huck.raft.api;

import java.util.List;

/** A planned change of a {@link NodeDirectory}. Show its steps and losses to the operator, then carry it out. */
public interface DirectoryChange {

    /**
     * Describes the steps of the change.
     *
     * @return one sentence per step, in order; empty if there is nothing to do
     */
    List<String> steps();

    /**
     * Describes the data that the change will or may lose.
     *
     * @return sentences; empty if nothing is lost
     */
    List<String> losses();

    /**
     * Carries out the change and closes the directory, so that the node can be started. After a crash at any point, the
     * node can be started or the change repeated.
     *
     * @return instructions for the operator on what to do next
     * @throws HuckException if the change failed
     */
    List<String> carryOut();
}
