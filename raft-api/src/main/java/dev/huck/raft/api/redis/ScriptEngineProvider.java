package dev.huck.raft.api.redis;

import java.io.IOException;

/** Opens script engines for one language. Found with {@link java.util.ServiceLoader}. */
public interface ScriptEngineProvider {

    /**
     * The language, as scripts name it in their first line.
     *
     * @return lower case, such as {@code lua}
     */
    String language();

    /**
     * Opens a script engine for one state machine. The engine's off-heap memory is freed when the engine is closed, or
     * some time after the state machine has become unreachable.
     *
     * @return the engine
     * @throws IOException if no engine is available for this platform, or its files can't be used; the message says why
     */
    ScriptEngine open() throws IOException;

    /**
     * Opens a script engine with a given revision of its behaviour. A released revision never changes, so that old log
     * entries replay to the same state. A state machine moves to a later revision with a new version of its commands.
     *
     * @param revision 1 is the engine of {@link #open()}; the Lua engine also has revision 2
     * @return the engine; by default, that of {@link #open()}
     * @throws IOException as {@link #open()}, or if the provider lacks the revision
     */
    default ScriptEngine open(int revision) throws IOException {
        return open();
    }
}
