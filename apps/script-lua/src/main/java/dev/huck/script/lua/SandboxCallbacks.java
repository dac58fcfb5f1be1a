package dev.huck.script.lua;

import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.redis.ScriptEngine.Run;
import dev.huck.script.lua.binding.Lrand48Random;
import dev.huck.script.lua.binding.LuaBitFunctions;
import dev.huck.script.lua.binding.LuaCallback;
import dev.huck.script.lua.binding.LuaNumbers;
import dev.huck.script.lua.binding.LuaStack;
import dev.huck.script.lua.binding.ReplyToLuaConverter;
import dev.huck.script.lua.binding.StrictMathFunctions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import party.iroiro.luajava.JFunction;
import party.iroiro.luajava.Lua;

/** The Java functions that the sandbox calls, above all to run commands. Holds the state of the running script. */
final class SandboxCallbacks {
    private static final Logger LOG = LoggerFactory.getLogger(SandboxCallbacks.class);
    private static final int ERROR = -1;
    private static final int STEPS_PER_COMMAND = 200;
    /** The lowest level of {@code redis.log} that Redis logs by default. */
    private static final int NOTICE = 2;

    private final LuaStack main;
    private final ScriptBudget budget;
    private final ScriptCommandReader commands;
    private final CjsonLibrary cjson;
    private final CmsgpackLibrary cmsgpack;
    private final ReplyToLuaConverter.BulkPusher bulks = this::pushBulk;
    /** The coroutines that have called into Java. Lua keeps them alive until they are closed. */
    private final Set<Lua> coroutines = new LinkedHashSet<>();

    private @Nullable Run run;
    private @Nullable Throwable failure;
    private boolean isResp3;
    private Lrand48Random random = new Lrand48Random(0);

    SandboxCallbacks(LuaStack main, ScriptBudget budget) {
        this.main = main;
        this.budget = budget;
        commands = new ScriptCommandReader(budget);
        cjson = new CjsonLibrary(budget);
        cmsgpack = new CmsgpackLibrary(budget);
    }

    /** Pushes a table with all callbacks onto the Lua stack. */
    void push() {
        main.lua.lua_createtable(main.state, 0, 0);
        add("call", stack -> call(stack, false));
        add("pcall", stack -> call(stack, true));
        add("mayCall", this::mayCall);
        add("check", this::check);
        add("steps", stack -> reply(stack, (double) budget.steps()));
        add("wearOut", stack -> {
            budget.wearOut();
            return 0;
        });
        add("setresp", stack -> {
            isResp3 = stack.number(1) == 3;
            return 0;
        });
        add("sha1hex", this::sha1hex);
        add("unsigned", stack -> {
            stack.push(Long.toUnsignedString(LuaNumbers.integer(stack.number(1)), (int) stack.number(2)));
            return 1;
        });
        add("join", stack -> {
            stack.lua.lua_concat(stack.state, stack.top());
            return 1;
        });
        add("say", SandboxCallbacks::log);
        add("handle", stack -> {
            stack.lua.lua_pushlightuserdata(stack.state, (long) stack.number(1));
            return 1;
        });
        add("prepareSource", this::prepareSource);
        add("prepareCode", stack -> {
            stack.push(ChunkRewriter.rewrite(stack.view(1), true));
            return 1;
        });
        add("random", stack -> reply(stack, random.next()));
        add("randomseed", stack -> {
            random = new Lrand48Random((int) (long) LuaLibraryException.requireNumber(stack, 1, "randomseed"));
            return 0;
        });
        addLibrary("bit", withNumbers(LuaBitFunctions.FUNCTIONS, "lshift", "rshift", "arshift", "rol", "ror"));
        addLibrary("math", withNumbers(StrictMathFunctions.FUNCTIONS, "atan2", "pow"));
        addLibrary("cjson", cjson.functions());
        addLibrary("cmsgpack", cmsgpack.functions());
        main.lua.lua_pushthread(main.state);
        main.lua.lua_setfield(main.state, -2, "main");
        main.lua.lua_pushlightuserdata(main.state, 0);
        main.lua.lua_setfield(main.state, -2, "null");
    }

    /** Adds a check of the arguments to functions of numbers; the named functions need two arguments. */
    private static Map<String, LuaCallback> withNumbers(Map<String, LuaCallback> functions, String... binary) {
        Map<String, LuaCallback> checked = new HashMap<>();
        functions.forEach((name, function) -> {
            int needed = List.of(binary).contains(name) ? 2 : 1;
            checked.put(name, stack -> {
                for (int i = 1, count = Math.max(needed, stack.top()); i <= count; i++) {
                    LuaLibraryException.requireNumber(stack, i, name);
                }
                return function.call(stack);
            });
        });
        return checked;
    }

    private void addLibrary(String name, Map<String, LuaCallback> functions) {
        main.lua.lua_createtable(main.state, 0, 0);
        // The order of insertion affects the order in which a script iterates over the library.
        functions.keySet().stream().sorted().forEach(each -> add(each, Objects.requireNonNull(functions.get(each))));
        main.lua.lua_setfield(main.state, -2, name);
    }

    private void add(String name, LuaCallback function) {
        JFunction guarded = lua -> guarded(lua, function);
        main.lua.luaJ_pushfunction(main.state, guarded);
        main.lua.lua_setfield(main.state, -2, name);
    }

    /**
     * Runs a callback and stores any unexpected exception. Lua must not see the exception, because a script could catch
     * it and continue.
     */
    private int guarded(Lua lua, LuaCallback function) {
        LuaStack stack = main.of(lua);
        if (stack != main) {
            coroutines.add(lua);
        }
        try {
            if (failure == null) {
                return callAndCheck(stack, function);
            }
        } catch (RuntimeException | Error e) {
            failure = e;
            budget.wearOut();
        }
        stack.top(0);
        stack.push("the node has failed");
        return ERROR;
    }

    private int callAndCheck(LuaStack stack, LuaCallback function) {
        int results;
        try {
            results = function.call(stack);
        } catch (LuaLibraryException e) {
            stack.top(0);
            stack.push("sandbox:0: " + e.getMessage()); // The sandbox replaces this location by the script's line.
            results = ERROR;
        }
        if (budget.isCheckDue() && stack.reserve(2)) {
            stack.apply("checkSoon", 0);
            stack.lua.lua_pop(stack.state, 1);
        }
        return results;
    }

    /**
     * Resets the state for a new script.
     *
     * @param script null when a library runs only to register its functions
     */
    void begin(@Nullable Run script) {
        run = script;
        failure = null;
        isResp3 = false;
        budget.begin(script);
        cjson.resetOptions();
        random = new Lrand48Random(script == null ? 0 : script.random().nextInt());
    }

    void end() {
        run = null;
        budget.end();
        if (!coroutines.isEmpty()) {
            coroutines.forEach(Lua::close);
            coroutines.clear();
        }
    }

    /** Whether the script has selected RESP3 for the replies that it receives and returns. */
    boolean isResp3() {
        return isResp3;
    }

    /** Rethrows the exception that a callback has stored. Error replies of commands are not stored. */
    void throwFailure() throws IOException {
        if (failure instanceof IOException e) {
            throw e;
        }
        throwUnchecked();
    }

    /** Rethrows a stored unchecked exception, for callers that have run no command. */
    void throwUnchecked() {
        if (failure instanceof RuntimeException e) {
            throw e;
        } else if (failure instanceof Error e) {
            throw e;
        }
    }

    /**
     * Charges the instructions, further steps and bytes that Lua reports. Returns the step limit if the script has
     * exceeded it; otherwise false, and the memory limit if a garbage collection is due.
     */
    private int check(LuaStack stack) {
        budget.chargeInstructions((long) stack.number(1));
        budget.chargeSteps((long) stack.number(2));
        budget.chargeBytes((long) stack.number(3));
        if (budget.checkSteps()) {
            return reply(stack, (double) budget.maxSteps());
        }
        stack.lua.lua_pushboolean(stack.state, 0);
        return budget.beginCollection() ? 1 + reply(stack, (double) budget.maxMemory()) : 1;
    }

    private static int reply(LuaStack stack, double value) {
        stack.lua.lua_pushnumber(stack.state, value);
        return 1;
    }

    private int prepareSource(LuaStack stack) {
        long limit = run == null ? Long.MAX_VALUE : run.longestSource();
        if (stack.view(1).remaining() > limit) {
            String error = "the code is too long to compile: the limit is " + (limit >> 10)
                    + " KB. Split it, or start all nodes with a larger heap (-Xmx)";
            budget.onLimit("ERR " + error);
            throw new LuaLibraryException(error);
        }
        stack.push(ScriptCompiler.preventFolding(stack.bytes(1)));
        return 1;
    }

    private int mayCall(LuaStack stack) {
        try {
            boolean may = Objects.requireNonNull(run).mayCall(commands.take(stack));
            stack.lua.lua_pushboolean(stack.state, may ? 1 : 0);
            return 1;
        } catch (CommandException e) {
            return error(stack, String.valueOf(e.getMessage()), false);
        }
    }

    private int call(LuaStack stack, boolean isProtected) {
        budget.chargeSteps(STEPS_PER_COMMAND);
        ReplyToLuaConverter reply = new ReplyToLuaConverter(stack, isResp3, bulks);
        try {
            Objects.requireNonNull(run).call(commands.take(stack), reply);
        } catch (CommandException e) {
            return error(stack, String.valueOf(e.getMessage()), isProtected);
        } catch (IOException e) {
            failure = e;
            return error(stack, "ERR the node has failed", false);
        }
        budget.chargeValues(reply.values());
        if (reply.isIncomplete()) {
            budget.wearOut();
            return error(
                    stack, "ERR stack overflow: the command was executed, but there is no room for its reply", false);
        }
        return !isProtected && reply.isError() ? ERROR : 1;
    }

    private boolean pushBulk(LuaStack stack, byte[] bytes, int offset, int length) {
        budget.chargeBytes(length);
        return stack.push(bytes, offset, length);
    }

    /**
     * Wraps a message in an error table, which is returned for {@code redis.pcall} and raised for {@code redis.call}.
     */
    private int error(LuaStack stack, String message, boolean isProtected) {
        stack.top(0);
        budget.chargeValues(2);
        new ReplyToLuaConverter(stack, false, bulks).error(message);
        return isProtected ? 1 : ERROR;
    }

    private static int log(LuaStack stack) {
        if (stack.number(1) >= NOTICE) {
            LOG.info("log message from a script: {}", stack.text(2));
        } else if (LOG.isDebugEnabled()) {
            LOG.debug("log message from a script: {}", stack.text(2));
        }
        return 0;
    }

    private int sha1hex(LuaStack stack) {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-1");
            ByteBuffer text = stack.view(1);
            budget.chargeSteps(STEPS_PER_COMMAND + text.remaining());
            budget.chargeValues(1);
            digest.update(text);
            stack.push(HexFormat.of().formatHex(digest.digest()));
            return 1;
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e); // Every JVM provides SHA-1.
        }
    }
}
