package dev.huck.example.clone.migrate;

import java.util.Optional;

/** Makes a source refuse writes. A server's failure is thrown as a {@link MigrationException}. */
interface SourceFence {
    /** Explains why the fence could let writes pass; empty if it could not. */
    default Optional<String> problem() {
        return Optional.empty();
    }

    /** Inspects the source, before any other method but {@link #problem}. Returns whether an earlier attempt has set the fence. */
    boolean inspect(MigrationTargetClient target, MigrationProgressPrinter printer) throws InterruptedException;

    /**
     * Sets the fence. Afterwards the source's streams have all its writes.
     *
     * @param target the address of the cluster that gets the data
     */
    void set(String target) throws InterruptedException;

    /** Whether the fence that is set also refuses reads, and has released the clients that wait. */
    boolean refusesReads() throws InterruptedException;

    /** Returns false if the source may still refuse writes. */
    boolean remove() throws InterruptedException;

    /** Returns the commands with which an operator removes the fence. */
    String undo();

    /** Whether the fence stays when the source restarts. */
    boolean isDurable();
}
