package dev.huck.script.lua;

import dev.huck.raft.api.redis.ScriptEngine;
import dev.huck.raft.api.redis.ScriptEngineProvider;
import dev.huck.script.lua.legacy.LegacyLuaEngine;
import java.io.IOException;

/** Opens a Lua script engine for a state machine. */
public final class LuaEngineProvider implements ScriptEngineProvider {
    /** Called by {@link java.util.ServiceLoader}. */
    public LuaEngineProvider() {}

    @Override
    public String language() {
        return "lua";
    }

    @Override
    public ScriptEngine open() throws IOException {
        return new LegacyLuaEngine();
    }

    @Override
    public ScriptEngine open(int revision) throws IOException {
        return switch (revision) {
            case 1 -> open();
            case 2 -> new LuaEngine();
            default -> throw new IOException("this build has revisions 1 and 2 of the Lua engine, not " + revision);
        };
    }
}
