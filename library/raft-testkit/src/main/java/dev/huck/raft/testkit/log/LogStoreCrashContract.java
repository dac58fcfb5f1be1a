package dev.huck.raft.testkit.log;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Durability;
import java.io.IOException;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The part of {@link LogStoreContract} that tests crashes between any two disk operations, and disk operations that
 * fail.
 */
abstract class LogStoreCrashContract extends LogStoreChangeContract {
    private static final int CRASHES = 200;
    private static final int BRIEF_CRASHES = 50;

    /** Lets a store's test class inherit the crash tests. */
    LogStoreCrashContract() {}

    @Test
    @Tag("long")
    public void aCrashAtAnyStepLeavesTheStateAfterAPrefixOfTheChangesWithAllThatWasSynced() throws IOException {
        assumeDurable();
        Optional<WatchedStores> watched = watched();
        assumeOverridden(watched.isPresent(), "watched()");
        for (Durability durability : Durability.values()) {
            long seed = seed("crashes at " + durability);
            new CrashInjectionRun(provider(), watched.get(), inTemporary(durability.name()), durability, seed)
                    .run(runsBriefly() ? BRIEF_CRASHES : CRASHES);
        }
    }

    /** After a failed disk operation the store refuses all changes, and can be recovered by reopening. */
    @Test
    public void aStepThatFailsIsFinalAndWhatItLeftIsNotBelieved() throws IOException {
        assumeDurable();
        Optional<WatchedStores> watched = watched();
        assumeOverridden(watched.isPresent(), "watched()");
        long seed = seed("failing steps");
        Durability[] levels = Durability.values();
        int step = 0;
        int without = 0; // one durability level may have fewer disk operations than the next
        while (without < levels.length) {
            Durability durability = levels[step % levels.length];
            boolean failed = new IoFailureRun(watched.get(), inTemporary("failing" + step), durability, seed).run(step);
            without = failed ? 0 : without + 1;
            step++;
        }
        assertTrue(step > levels.length, "no step failed");
    }
}
