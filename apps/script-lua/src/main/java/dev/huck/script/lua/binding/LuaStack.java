package dev.huck.script.lua.binding;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import party.iroiro.luajava.Lua;
import party.iroiro.luajava.LuaNatives;

/**
 * Access to the Lua stack, through which all values pass. These methods must not raise a Lua error, because nothing
 * would catch it; so tables are accessed only raw, and keys are never nil.
 */
public final class LuaStack {
    private static final int MAX_TEXT_BYTES = 64 << 10;

    // The type codes that lua_type returns.
    public static final int NIL = 0;
    public static final int BOOLEAN = 1;
    public static final int POINTER = 2;
    public static final int NUMBER = 3;
    public static final int STRING = 4;
    public static final int TABLE = 5;
    public static final int FUNCTION = 6;

    public final LuaNatives lua;
    /** The pointer to the Lua state: the main state or a coroutine. */
    public final long state;

    /** The name of the global table that the sandbox's files share. Scripts cannot see it. */
    public static final String SANDBOX = "sandbox";

    private final int registry;
    private final LuaBinaryStringPusher binaryStrings;
    private final @Nullable LuaStringCache shortStrings;

    /**
     * Creates the stack of a Lua state's main thread.
     *
     * @param cachesStrings whether recurring short strings may stay in the Lua state between scripts
     */
    public LuaStack(Lua main, boolean cachesStrings) {
        this(
                main.getLuaNatives(),
                main.getPointer(),
                main.getLuaNatives().getRegistryIndex(),
                new LuaBinaryStringPusher(main.getLuaNatives(), main.getPointer()),
                cachesStrings ? new LuaStringCache(main.getLuaNatives(), main.getPointer()) : null);
    }

    private LuaStack(
            LuaNatives lua,
            long state,
            int registry,
            LuaBinaryStringPusher binaryStrings,
            @Nullable LuaStringCache shortStrings) {
        this.lua = lua;
        this.state = state;
        this.registry = registry;
        this.binaryStrings = binaryStrings;
        this.shortStrings = shortStrings;
    }

    /** Returns the stack of the coroutine that has called into Java. */
    public LuaStack of(Lua caller) {
        long pointer = caller.getPointer();
        return pointer == state ? this : new LuaStack(lua, pointer, registry, binaryStrings, shortStrings);
    }

    /** Grows the stack for more values than the 20 that always fit. */
    public boolean reserve(int more) {
        return lua.lua_checkstack(state, more) != 0;
    }

    /** Compiles source text. Pushes the function and returns 0, or pushes an error and returns its status. */
    public int load(byte[] source, String name) {
        ByteBuffer buffer = ByteBuffer.allocateDirect(source.length).put(source);
        return lua.luaJ_loadbuffer(state, buffer, source.length, name);
    }

    /**
     * Runs a file of a sandbox, with a registry reference as its argument. All files share one chunk name, by which the
     * sandbox recognizes errors that it must attribute to the script.
     *
     * @param file the path below {@code dev/huck/script/lua}, without its extension
     */
    public void runSandboxFile(String file, int argument) {
        try (InputStream in = LuaStack.class.getResourceAsStream("/dev/huck/script/lua/" + file + ".lua")) {
            if (in == null) {
                throw new IllegalStateException(file + ".lua is missing");
            }
            checkStatus(load(in.readAllBytes(), "=sandbox"));
            get(argument);
            checkStatus(lua.lua_pcall(state, 1, 0, 0));
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Throws if a Lua call that should never fail has returned an error status. */
    public void checkStatus(int status) {
        if (status != 0) {
            throw new IllegalStateException("Lua's sandbox: " + text(-1));
        }
    }

    /**
     * Calls a sandbox function with the arguments on top of the stack, and replaces them by its result. If the script
     * exceeds a limit during the call, the result is an error message and the script's next step fails.
     */
    public void apply(String function, int arguments) {
        lua.luaJ_getglobal(state, SANDBOX);
        lua.luaJ_getfield(state, -1, function);
        lua.lua_remove(state, -2);
        lua.lua_insert(state, -1 - arguments);
        lua.lua_pcall(state, arguments, 1, 0);
    }

    /** Pops a value, and returns a registry reference to it. */
    public int createReference() {
        return lua.luaL_ref(state, registry);
    }

    /** Pushes the value of a registry reference. */
    public void get(int reference) {
        lua.luaJ_rawgeti(state, registry, reference);
    }

    public void releaseReference(int reference) {
        lua.luaL_unref(state, registry, reference);
    }

    public int top() {
        return lua.lua_gettop(state);
    }

    public void top(int index) {
        lua.lua_settop(state, index);
    }

    public int type(int index) {
        return lua.lua_type(state, index);
    }

    public double number(int index) {
        return lua.lua_tonumber(state, index);
    }

    /**
     * Returns a view of a Lua string's bytes, valid while the string is on the stack. A number at that index is
     * converted to a string.
     */
    public ByteBuffer view(int index) {
        return (ByteBuffer) lua.luaJ_todirectbuffer(state, index);
    }

    /** Like {@link #view}, for the string that {@code lua_next} has pushed as a key. Faster if the key recurs. */
    public ByteBuffer viewKey() {
        return shortStrings == null ? view(-2) : shortStrings.key(this);
    }

    public byte[] bytes(int index) {
        return bytes(index, Integer.MAX_VALUE);
    }

    private byte[] bytes(int index, int maxBytes) {
        ByteBuffer buffer = view(index);
        byte[] bytes = new byte[Math.min(maxBytes, buffer.remaining())];
        buffer.get(bytes);
        return bytes;
    }

    /** Returns a string as text for a name or a message, truncated to 64 KiB. */
    public String text(int index) {
        return new String(bytes(index, MAX_TEXT_BYTES), StandardCharsets.UTF_8);
    }

    public void push(byte[] bytes) {
        push(bytes, 0, bytes.length);
    }

    /** Pushes bytes as a string. Returns false on failure, like {@link LuaBinaryStringPusher#push}. */
    public boolean push(byte[] bytes, int offset, int length) {
        if (!isPlain(bytes, offset, length)) {
            return binaryStrings.push(this, bytes, offset, length);
        }
        if (shortStrings == null || !shortStrings.push(state, bytes, offset, length)) {
            lua.luaJ_pushstring(state, new String(bytes, offset, length, StandardCharsets.ISO_8859_1));
        }
        return true;
    }

    public void push(String text) {
        push(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Whether the bytes are non-zero ASCII, which JNI passes unchanged as text. */
    static boolean isPlain(byte[] bytes, int offset, int length) {
        for (int i = offset; i < offset + length; i++) {
            if (bytes[i] <= 0) {
                return false;
            }
        }
        return true;
    }

    /**
     * Returns a string field of a table; null if the value is not a table or the field is not a string. Leaves the
     * stack unchanged.
     */
    public byte @Nullable [] field(int table, String name) {
        return field(table, name, Integer.MAX_VALUE);
    }

    /** Returns a string field of a table as text, truncated as by {@link #text}. */
    public @Nullable String textField(int table, String name) {
        byte[] text = field(table, name, MAX_TEXT_BYTES);
        return text == null ? null : new String(text, StandardCharsets.UTF_8);
    }

    private byte @Nullable [] field(int table, String name, int maxBytes) {
        if (type(table) != TABLE) {
            return null;
        }
        lua.luaJ_pushstring(state, name);
        lua.luaJ_rawget(state, table < 0 ? table - 1 : table);
        byte[] value = type(-1) == STRING ? bytes(-1, maxBytes) : null;
        lua.lua_pop(state, 1);
        return value;
    }
}
