package dev.huck.script.lua;

import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.redis.ScriptEngine.Script;
import dev.huck.script.lua.binding.LuaStack;
import dev.huck.script.lua.binding.LuaTokenizer;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Pattern;

/** Compiles scripts and function libraries, and caches the results. Compiling takes far longer than most scripts. */
final class ScriptCompiler {
    private static final int MAX_SCRIPTS = 500;
    private static final int MAX_SOURCE_BYTES = 8 << 20;
    private static final byte BYTECODE_SIGNATURE = 0x1b;
    /** The functions through which a script can get values with metamethods, which need slower code. */
    private static final Pattern METAMETHOD_SOURCE = Pattern.compile("setmetatable|\\bload");

    private record Chunk(int reference, int bytes) {}

    private final LuaStack stack;
    /** The compiled scripts by name, least recently used first. */
    private final Map<String, Chunk> chunks = new LinkedHashMap<>(16, 0.75f, true);

    private long bytes;

    ScriptCompiler(LuaStack stack) {
        this.stack = stack;
    }

    /** Returns a registry reference to a compiled script. */
    int script(Script script) {
        Chunk known = chunks.get(script.name());
        return known != null
                ? known.reference()
                : add(script.name(), compile(script, "user_script", "script (new function)", "adopt"));
    }

    /** Returns a registry reference to a compiled library. */
    int library(Script library) {
        String name = "library " + library.name();
        Chunk known = chunks.get(name);
        return known != null
                ? known.reference()
                : add(name, compile(library, "user_function", "function", "adoptLibrary"));
    }

    /**
     * Rewrites a script so that Lua's compiler cannot fold powers and remainders of constants, whose results depend on
     * the processor: {@code a ^ b} becomes {@code a ^""^ b}, and {@code a % b} becomes {@code a %""^ b}.
     * {@link FunctionRewriter} removes the inserted operation again.
     */
    static byte[] preventFolding(byte[] source) {
        String text = new String(source, StandardCharsets.ISO_8859_1);
        StringBuilder changed = new StringBuilder();
        int at = 0;
        while (at < text.length()) {
            int end = LuaTokenizer.end(text, at);
            changed.append(text, at, end);
            if (text.charAt(at) == '^' || text.charAt(at) == '%') {
                changed.append("\"\"^");
            }
            at = end;
        }
        return changed.toString().getBytes(StandardCharsets.ISO_8859_1);
    }

    private Chunk compile(Script script, String chunkName, String kind, String adopter) {
        String failure = "ERR Error compiling " + kind + ": ";
        byte[] source = script.source();
        if (source.length > 0 && source[0] == BYTECODE_SIGNATURE) { // Precompiled bytecode could escape the sandbox.
            throw new CommandException(failure + chunkName + ":1: compiled code is not accepted");
        }
        stack.apply("tidy", 0);
        stack.top(0);
        try {
            if (stack.load(preventFolding(source), "@" + chunkName) != 0) {
                throw new CommandException(failure + stack.text(-1));
            }
            String text = new String(source, StandardCharsets.ISO_8859_1);
            boolean hasMetamethods = METAMETHOD_SOURCE.matcher(text).find();
            byte[] code = ChunkRewriter.rewrite((ByteBuffer) stack.lua.luaJ_dumptobuffer(stack.state), hasMetamethods);
            stack.checkStatus(stack.load(code, "="));
            stack.apply(adopter, 1);
            return new Chunk(stack.createReference(), source.length);
        } catch (LuaLibraryException e) {
            throw new CommandException(failure + chunkName + ": " + e.getMessage());
        } finally {
            stack.top(0);
        }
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
