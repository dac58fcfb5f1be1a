package dev.huck.example.clone.command.script;

import dev.huck.raft.api.redis.ScriptEngine;
import dev.huck.raft.api.redis.ScriptEngineProvider;
import java.io.IOException;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the Lua engine, if this process has one. The engine is an optional module and is not available on every
 * platform.
 */
public final class ScriptEngineLoader {
    /** The revision of the engine that runs log entries from before the commands of Redis 7.4. */
    static final int LEGACY_REVISION = 1;

    static final int CURRENT_REVISION = 2;

    private static final Logger LOG = LoggerFactory.getLogger(ScriptEngineLoader.class);
    private static final @Nullable ScriptEngineProvider LUA = find();

    private ScriptEngineLoader() {}

    public static boolean isAvailable() {
        return LUA != null;
    }

    /** Opens a revision of the script engine for one state machine. */
    static ScriptEngine open(int revision) throws IOException {
        if (LUA == null) {
            throw new IOException("this node can't run scripts");
        }
        return LUA.open(revision);
    }

    private static @Nullable ScriptEngineProvider find() {
        try {
            for (ScriptEngineProvider provider : ServiceLoader.load(ScriptEngineProvider.class)) {
                if (provider.language().equals("lua")) {
                    provider.open(CURRENT_REVISION).close();
                    return provider;
                }
            }
        } catch (IOException | RuntimeException | ServiceConfigurationError | LinkageError e) {
            LOG.warn("this node can't run scripts, so its cluster refuses them: {}", e.getMessage());
        }
        return null;
    }
}
