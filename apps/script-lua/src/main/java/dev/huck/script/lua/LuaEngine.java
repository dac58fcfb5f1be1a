package dev.huck.script.lua;

import dev.huck.raft.api.Reply;
import dev.huck.raft.api.redis.ScriptEngine;
import dev.huck.script.lua.binding.NativeLuaLoader;
import java.io.IOException;
import java.lang.ref.Cleaner;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Revision 2 of the Lua engine. It loads a sandbox for the first script, and replaces the sandbox after a script that
 * has worn it out. The sandbox is closed at the latest when the engine is garbage collected, because state machines are
 * discarded without being closed.
 */
final class LuaEngine implements ScriptEngine {
    private static final Cleaner CLEANER = Cleaner.create();

    private final AtomicReference<@Nullable LuaSandbox> current = new AtomicReference<>();
    private final Cleaner.Cleanable closing;

    LuaEngine() throws IOException {
        NativeLuaLoader.open().close();
        // The action must hold no reference to this engine, or the cleaner would never run.
        AtomicReference<@Nullable LuaSandbox> sandbox = current;
        closing = CLEANER.register(this, () -> discard(sandbox));
    }

    private static void discard(AtomicReference<@Nullable LuaSandbox> holder) {
        LuaSandbox sandbox = holder.getAndSet(null);
        if (sandbox != null) {
            sandbox.close();
        }
    }

    private LuaSandbox sandbox() {
        LuaSandbox sandbox = current.get();
        if (sandbox == null) {
            try {
                sandbox = new LuaSandbox(NativeLuaLoader.open());
            } catch (IOException e) {
                throw new IllegalStateException(e); // The constructor has already loaded the native library.
            }
            current.set(sandbox);
        }
        return sandbox;
    }

    private void discardIfWornOut() {
        LuaSandbox sandbox = current.get();
        if (sandbox != null && sandbox.isWornOut()) {
            discard(current);
        }
    }

    @Override
    public void check(Script script) {
        sandbox().check(script);
    }

    @Override
    public void run(Script script, Run run, Reply reply) throws IOException {
        try {
            sandbox().run(script, run, reply);
        } finally {
            discardIfWornOut();
        }
    }

    @Override
    public List<Function> functions(Script library) {
        try {
            return sandbox().functions(library);
        } finally {
            discardIfWornOut();
        }
    }

    @Override
    public void call(Script library, String function, Run run, Reply reply) throws IOException {
        try {
            sandbox().call(library, function, run, reply);
        } finally {
            discardIfWornOut();
        }
    }

    @Override
    public void close() {
        closing.clean();
    }
}
