package dev.huck.script.lua.legacy;

import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.redis.ScriptEngine.Script;
import dev.huck.script.lua.binding.LuaStack;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Compiles scripts and function libraries, and caches the results. Compiling takes far longer than running most
 * scripts.
 */
final class CompiledScriptCache {
    private static final int MAX_SCRIPTS = 500;
    /**
     * The maximum total size of the cached sources. Their string constants take memory, and slow down every script that
     * creates a string with the same hash.
     */
    private static final int MAX_SOURCE_BYTES = 8 << 20;

    private record Chunk(int reference, int bytes) {}

    private static final byte BYTECODE_SIGNATURE = 0x1b;

    private final LuaStack stack;
    private final int adopt;
    private final int adoptLibrary;
    /** The compiled scripts by name, least recently used first. */
    private final Map<String, Chunk> chunks = new LinkedHashMap<>(16, 0.75f, true);

    private long bytes;

    /**
     * Creates an empty cache.
     *
     * @param adopt a registry reference to the sandbox function that gives a script its environment
     * @param adoptLibrary a registry reference to the sandbox function that gives a library its environment
     */
    CompiledScriptCache(LuaStack stack, int adopt, int adoptLibrary) {
        this.stack = stack;
        this.adopt = adopt;
        this.adoptLibrary = adoptLibrary;
    }

    int script(Script script) {
        Chunk known = chunks.get(script.name());
        return known != null
                ? known.reference()
                : add(
                        script.name(),
                        compile(script, "@user_script", "ERR Error compiling script (new function): ", adopt));
    }

    int library(Script library) {
        String name = "library " + library.name();
        Chunk known = chunks.get(name);
        return known != null
                ? known.reference()
                : add(name, compile(library, "@user_function", "ERR Error compiling function: ", adoptLibrary));
    }

    private Chunk compile(Script script, String chunkName, String failure, int adopter) {
        byte[] source = script.source();
        if (source.length > 0 && source[0] == BYTECODE_SIGNATURE) { // Precompiled bytecode could escape the sandbox.
            throw new CommandException(failure + chunkName.substring(1) + ":1: compiled code is not accepted");
        }
        if (LuaCompileCostEstimator.steps(source) > LuaSandboxCallbacks.MAX_STEPS) {
            throw new CommandException(failure + chunkName.substring(1)
                    + ": too many conditions, or too many long strings that differ in only a few bytes:"
                    + " split the script, or pass its data as arguments");
        }
        stack.apply("tidy", 0);
        stack.top(0);
        if (stack.load(LuaSourcePreprocessor.prepare(source), chunkName) != 0) {
            String error = stack.text(-1);
            stack.top(0);
            throw new CommandException(failure + error);
        }
        ByteBuffer code;
        try {
            code = LuaBytecodeRewriter.prepare((ByteBuffer) stack.lua.luaJ_dumptobuffer(stack.state));
        } catch (LuaFunctionInstrumenter.CodeTooLargeException e) {
            throw new CommandException(failure + chunkName.substring(1) + ": " + e.getMessage());
        } finally {
            stack.top(0);
        }
        stack.get(adopter);
        stack.checkStatus(stack.lua.luaJ_loadbuffer(stack.state, code, code.remaining(), "="));
        stack.checkStatus(stack.lua.lua_pcall(stack.state, 1, 1, 0));
        return new Chunk(stack.createReference(), source.length);
    }

    private int add(String name, Chunk chunk) {
        chunks.put(name, chunk);
        bytes += chunk.bytes();
        Iterator<Chunk> oldest = chunks.values().iterator();
        while (chunks.size() > MAX_SCRIPTS || (bytes > MAX_SOURCE_BYTES && chunks.size() > 1)) {
            Chunk dropped = oldest.next();
            stack.releaseReference(dropped.reference());
            bytes -= dropped.bytes();
            oldest.remove();
        }
        return chunk.reference();
    }
}
