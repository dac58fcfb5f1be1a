package dev.huck.raft.api.spi;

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
}
