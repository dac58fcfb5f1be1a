package dev.huck.system.crash;

import java.io.IOException;
import java.util.List;

/** What crashes again and again, in one way. For one thread. */
interface CrashRun extends AutoCloseable {
    void start() throws Exception;

    /**
     * Lets it crash once, and looks at what is left. Prints what is wrong.
     *
     * @param number of the cycle, from 1
     * @param seed of what is left to chance
     * @return what came of it
     */
    Figures run(int number, long seed) throws Exception;

    /** Whether another cycle can follow. */
    boolean isWhole();

    /** What was right in the end of a cycle and is not any more. */
    List<String> changed() throws Exception;

    @Override
    void close() throws IOException;
}
