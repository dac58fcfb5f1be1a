package dev.huck.script.lua.legacy;

import dev.huck.raft.api.Reply;
import dev.huck.raft.api.redis.ScriptEngine;
import dev.huck.script.lua.binding.NativeLuaLoader;
import java.io.IOException;
import java.lang.ref.Cleaner;
import java.util.List;
import java.util.function.Function;

/**
 * Revision 1 of the Lua engine. Its interpreter is closed at the latest when the engine is garbage collected, because
 * state machines are discarded without being closed.
 */
public final class LegacyLuaEngine implements ScriptEngine {
    private static final Cleaner CLEANER = Cleaner.create();

    private final LuaInterpreter interpreter;
    private final Cleaner.Cleanable closing;

    /** Opens the engine. */
    public LegacyLuaEngine() throws IOException {
        // The interpreter must hold no reference to this engine, or the cleaner would never run.
        this.interpreter = new LuaInterpreter(NativeLuaLoader.open());
        this.closing = CLEANER.register(this, interpreter::close);
    }

    @Override
    public void check(Script script) {
        interpreter.check(script);
    }

    @Override
    public void run(Script script, Run run, Reply reply) throws IOException {
        interpreter.run(script, run, reply);
    }

    @Override
    public List<Function> functions(Script library) {
        return interpreter.functions(library);
    }

    @Override
    public void call(Script library, String function, Run run, Reply reply) throws IOException {
        interpreter.call(library, function, run, reply);
    }

    @Override
    public void close() {
        closing.clean();
    }
}
