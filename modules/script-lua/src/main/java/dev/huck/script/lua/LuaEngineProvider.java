package dev.huck.script.lua;

import dev.huck.raft.api.spi.ScriptEngine;
import dev.huck.raft.api.spi.ScriptEngineProvider;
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
        return new LuaEngine(new LuaInterpreter(NativeLuaLoader.open()));
    }
}
