package dev.huck.script.lua;

import dev.huck.raft.api.spi.ScriptEngine;
import dev.huck.raft.api.spi.ScriptEngineProvider;
import java.io.IOException;

/** Opens Lua for a machine. */
public final class LuaEngineProvider implements ScriptEngineProvider {
    /** Creates the provider. */
    public LuaEngineProvider() {}

    @Override
    public String language() {
        return "lua";
    }

    @Override
    public ScriptEngine open() throws IOException {
        return new LuaEngine(new Interpreter(Library.open()));
    }
}
