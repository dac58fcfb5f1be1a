/** Redis-compatible Lua 5.1 scripting, found by {@link java.util.ServiceLoader}. The module exports nothing. */
@org.jspecify.annotations.NullMarked
module dev.huck.script.lua {
    requires dev.huck.raft.api;
    requires static org.jspecify;
    requires org.slf4j;

    // Automatic modules can't declare their own requirements, so they are listed here.
    requires party.iroiro.luajava;
    requires party.iroiro.luajava.lua51;
    requires gdx.jnigen.loader;

    provides dev.huck.raft.api.redis.ScriptEngineProvider with
            dev.huck.script.lua.LuaEngineProvider;
}
