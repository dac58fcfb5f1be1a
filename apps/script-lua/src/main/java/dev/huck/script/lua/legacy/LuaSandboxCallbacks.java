package dev.huck.script.lua.legacy;

import dev.huck.raft.api.Command;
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
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import party.iroiro.luajava.JFunction;
import party.iroiro.luajava.Lua;

/** The Java functions that the Lua sandbox calls, above all to run commands. Holds the state of the running script. */
final class LuaSandboxCallbacks {
    private static final Logger LOG = LoggerFactory.getLogger(LuaSandboxCallbacks.class);
    private static final int ERROR = -1;

    /**
     * The maximum number of steps of a script. A command is charged roughly as many steps as Lua would execute in the
     * same time.
     */
    static final long MAX_STEPS = 100_000_000;

    private static final String COLLISIONS_MESSAGE =
            "the script took too many steps to tell apart long strings that differ in only a few bytes:"
                    + " use fewer of them at once;";

    private static final int STEPS_PER_COMMAND = 250;
    /** A command is charged one step for this many bytes of arguments. */
    private static final int BYTES_PER_STEP = 50;
    /**
     * When commands have cost this many steps since the last check, the sandbox checks its limits at once, because
     * their replies take memory.
     */
    private static final int MAX_UNREPORTED_STEPS = 200_000;

    private static final int STEPS_PER_SEARCH = 30;
    /**
     * The maximum size of a command or a reply. A limit is needed because a script can pass the same long string
     * thousands of times.
     */
    private static final int MAX_COMMAND_BYTES = 512 << 20;
    /** A command or reply of up to this size is allowed regardless of the heap size. */
    private static final int ALWAYS_ALLOWED_BYTES = 1 << 20;

    /** The lowest level of {@code redis.log} that Redis logs by default. */
    private static final int NOTICE = 2;

    private final LuaStack main;
    /** The coroutines that have called into Java. Lua keeps them alive until they are closed. */
    private final Set<Lua> coroutines = new LinkedHashSet<>();

    private final LuaHashCollisionCounter collisions = new LuaHashCollisionCounter();

    private @Nullable Run run;
    private @Nullable Throwable failure;
    private boolean isResp3;
    /** The steps that the script's commands have cost so far. */
    private long commandSteps;
    /** The part of {@link #commandSteps} that has been reported to the sandbox. */
    private long reportedSteps;

    private Lrand48Random random = new Lrand48Random(0);

    LuaSandboxCallbacks(LuaStack main) {
        this.main = main;
    }

    /** Pushes a table with all callbacks onto the Lua stack. */
    void push() {
        main.lua.lua_createtable(main.state, 0, 8);
        add("call", stack -> call(stack, false));
        add("pcall", stack -> call(stack, true));
        add("mayCall", this::mayCall);
        add("spent", stack -> {
            stack.lua.lua_pushnumber(stack.state, (double) commandSteps);
            stack.lua.lua_pushnumber(stack.state, (double) collisions.steps());
            reportedSteps = commandSteps;
            return 2;
        });
        add("excess", stack -> {
            String excess = excess((long) stack.number(1));
            stack.push(excess == null ? "" : excess);
            return 1;
        });
        add("setresp", stack -> {
            isResp3 = stack.number(1) == 3;
            return 0;
        });
        add("sha1hex", LuaSandboxCallbacks::sha1hex);
        add("unsigned", stack -> {
            stack.push(Long.toUnsignedString(LuaNumbers.integer(stack.number(1)), (int) stack.number(2)));
            return 1;
        });
        add("say", stack -> {
            if (stack.number(1) >= NOTICE) {
                LOG.info("log message from a script: {}", stack.text(2));
            } else if (LOG.isDebugEnabled()) {
                LOG.debug("log message from a script: {}", stack.text(2));
            }
            return 0;
        });
        main.lua.lua_pushthread(main.state);
        main.lua.lua_setfield(main.state, -2, "main");
        main.push("most");
        main.lua.lua_pushnumber(main.state, (double) MAX_STEPS);
        main.lua.lua_rawset(main.state, -3);
        main.push("long");
        main.lua.lua_pushnumber(main.state, LuaHashCollisionCounter.LONG_STRING_BYTES);
        main.lua.lua_rawset(main.state, -3);
        main.push("tooManyCollisions");
        main.push(COLLISIONS_MESSAGE);
        main.lua.lua_rawset(main.state, -3);
        main.push("null");
        main.lua.lua_pushlightuserdata(main.state, 0);
        main.lua.lua_rawset(main.state, -3);
        LuaBitFunctions.FUNCTIONS.forEach(this::add);
        StrictMathFunctions.FUNCTIONS.forEach(this::add);
        collisions.functions().forEach(this::add);
        add("search", this::search);
        add("handle", stack -> {
            stack.lua.lua_pushlightuserdata(stack.state, (long) stack.number(1));
            return 1;
        });
        add("compiling", stack -> {
            stack.lua.lua_pushnumber(stack.state, (double) LuaCompileCostEstimator.steps(stack.bytes(1)));
            return 1;
        });
        add("prepareSource", stack -> {
            stack.push(LuaSourcePreprocessor.prepare(stack.bytes(1)));
            return 1;
        });
        add("prepareCode", LuaSandboxCallbacks::prepareCode);
        add("random", stack -> {
            stack.lua.lua_pushnumber(stack.state, random.next());
            return 1;
        });
        add("randomseed", stack -> {
            random = new Lrand48Random((int) (long) stack.number(1));
            return 0;
        });
    }

    private boolean pushBulk(LuaStack stack, byte[] bytes, int offset, int length) {
        collisions.onStringCreated(bytes, offset, length);
        // Past the step limit the string is left empty, as the script is stopped before it can use this reply.
        return stack.push(bytes, offset, collisions.steps() > MAX_STEPS ? 0 : length);
    }

    private void add(String name, LuaCallback function) {
        JFunction guarded = lua -> guarded(lua, function);
        main.push(name);
        main.lua.luaJ_pushfunction(main.state, guarded);
        main.lua.lua_rawset(main.state, -3);
    }

    /**
     * Runs a callback and stores any exception. Lua must not see the exception, because a script could catch it and
     * continue.
     */
    private int guarded(Lua lua, LuaCallback function) {
        LuaStack stack = main.of(lua);
        if (stack != main) {
            coroutines.add(lua);
        }
        try {
            if (failure == null) {
                return function.call(stack);
            }
        } catch (RuntimeException | Error e) {
            failure = e;
        }
        stack.push("the node has failed");
        return ERROR;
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
        commandSteps = 0;
        reportedSteps = 0;
        collisions.reset();
        random = new Lrand48Random(script == null ? 0 : script.random().nextInt());
    }

    /**
     * Charges the hash collisions among a script's keys and arguments, before they are passed to Lua.
     *
     * @throws CommandException if the keys and arguments alone exceed the step limit
     */
    void admit(Run script) {
        script.keys().forEach(key -> collisions.onStringCreated(key, 0, key.length));
        script.arguments().forEach(argument -> collisions.onStringCreated(argument, 0, argument.length));
        if (collisions.steps() > MAX_STEPS) {
            throw new CommandException(
                    "ERR too many long keys or arguments that differ in only a few bytes: pass fewer of them at once");
        }
    }

    void end() {
        run = null;
        coroutines.forEach(Lua::close);
        coroutines.clear();
    }

    /**
     * Returns the reason why a script that ended normally must still fail, or null. Past the collision limit, the
     * script may have seen a reply whose strings were left empty.
     */
    @Nullable
    String exceededLimit() {
        return collisions.steps() > MAX_STEPS ? COLLISIONS_MESSAGE : null;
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
     * Pops a command from the stack, and charges its cost.
     *
     * @throws CommandException if the values are not a valid command, or the script has exceeded a limit
     */
    private Command takeCommand(LuaStack stack) {
        commandSteps += STEPS_PER_COMMAND; // a refused command is charged too
        int count = stack.top();
        if (count == 0) {
            throw new CommandException("ERR Please specify at least one argument for this redis lib call");
        }
        ByteBuffer[] words = new ByteBuffer[count];
        long length = 0;
        for (int i = 0; i < count; i++) {
            ByteBuffer word = word(stack, i + 1);
            if (word == null) {
                throw new CommandException("ERR Lua redis lib command arguments must be strings or integers");
            }
            words[i] = word;
            length += word.remaining();
        }
        String excess = excess(length);
        if (excess != null) {
            throw new CommandException("ERR the script's command is " + excess);
        }
        commandSteps += length / BYTES_PER_STEP;
        // The sandbox will stop the script soon, but it must not run further commands until then.
        if (commandSteps > MAX_STEPS || collisions.steps() > MAX_STEPS) {
            throw new CommandException("ERR the script took too many steps");
        }
        Command command = command(words, (int) length);
        stack.top(0);
        return command;
    }

    /** Describes the limit that a command or a reply of this length exceeds; null if it is within the limits. */
    private @Nullable String excess(long bytes) {
        long maxBytes = bytes <= ALWAYS_ALLOWED_BYTES || run == null
                ? MAX_COMMAND_BYTES
                : Math.max(ALWAYS_ALLOWED_BYTES, Math.min(MAX_COMMAND_BYTES, run.longest()));
        if (bytes <= maxBytes) {
            return null;
        }
        return "longer than " + (maxBytes >> 20) + " MB"
                + (maxBytes < MAX_COMMAND_BYTES
                        ? ", which is all that the heap (-Xmx) has room for: split it, or start all nodes with a larger heap"
                        : ": split it");
    }

    private int mayCall(LuaStack stack) {
        try {
            boolean may = Objects.requireNonNull(run).mayCall(takeCommand(stack));
            stack.lua.lua_pushboolean(stack.state, may ? 1 : 0);
            return 1;
        } catch (CommandException e) {
            stack.top(0);
            return error(stack, String.valueOf(e.getMessage()), false);
        }
    }

    private int call(LuaStack stack, boolean isProtected) {
        ReplyToLuaConverter reply;
        try {
            Command command = takeCommand(stack);
            reply = new ReplyToLuaConverter(stack, isResp3, this::pushBulk);
            Objects.requireNonNull(run).call(command, reply);
        } catch (CommandException e) {
            stack.top(0);
            return error(stack, String.valueOf(e.getMessage()), isProtected);
        } catch (IOException e) {
            failure = e;
            stack.top(0);
            return error(stack, "ERR the node has failed", false);
        }
        commandSteps += reply.cost();
        if (reply.isIncomplete()) {
            stack.top(0);
            return error(
                    stack, "ERR stack overflow: the command was executed, but there is no room for its reply", false);
        }
        checkLimitsIfDue(stack);
        if (!isProtected && reply.isError()) {
            return ERROR;
        }
        return 1;
    }

    /** Makes the sandbox check its limits if a check is due. If a limit is exceeded, the script's next step fails. */
    private void checkLimitsIfDue(LuaStack stack) {
        if (commandSteps - reportedSteps > MAX_UNREPORTED_STEPS || collisions.steps() > MAX_STEPS) {
            stack.apply("lookNow", 0);
            stack.lua.lua_pop(stack.state, 1);
        }
    }

    private static Command command(ByteBuffer[] words, int length) {
        byte[] bytes = new byte[length];
        int[] bounds = new int[2 * words.length];
        int at = 0;
        for (int i = 0; i < words.length; i++) {
            int size = words[i].remaining();
            words[i].get(bytes, at, size);
            bounds[2 * i] = at;
            at += size;
            bounds[2 * i + 1] = at;
        }
        return new Command(bytes, bounds);
    }

    private static @Nullable ByteBuffer word(LuaStack stack, int index) {
        return switch (stack.type(index)) {
            case LuaStack.STRING -> stack.view(index);
            case LuaStack.NUMBER ->
                ByteBuffer.wrap(LuaNumbers.text(stack.number(index)).getBytes(StandardCharsets.US_ASCII));
            default -> null;
        };
    }

    /**
     * Wraps a message in an error table, which is returned for {@code redis.pcall} and raised for {@code redis.call}.
     */
    private int error(LuaStack stack, String message, boolean isProtected) {
        new ReplyToLuaConverter(stack, false, this::pushBulk).error(message);
        return isProtected ? 1 : ERROR;
    }

    /**
     * Estimates the cost of a string search. The Lua arguments are the text, the pattern, the start position, the
     * maximum number of matches, whether the search is plain, the step limit, and whether the captures count as new
     * strings. Returns the steps and the number of matches.
     */
    private int search(LuaStack stack) {
        LuaHashCollisionCounter counter = stack.lua.lua_toboolean(stack.state, 7) != 0 ? collisions : null;
        LuaPatternCostEstimator search =
                new LuaPatternCostEstimator(stack.view(1), stack.view(2), (long) stack.number(6), counter);
        if (stack.lua.lua_toboolean(stack.state, 5) != 0) {
            search.plain((int) stack.number(3));
        } else {
            search.matching((int) stack.number(3), (int) stack.number(4));
        }
        checkLimitsIfDue(stack);
        stack.lua.lua_pushnumber(stack.state, (double) (STEPS_PER_SEARCH + search.steps()));
        stack.lua.lua_pushnumber(stack.state, search.matches());
        return 2;
    }

    private static int prepareCode(LuaStack stack) {
        try {
            ByteBuffer code = LuaBytecodeRewriter.prepare(stack.view(1));
            byte[] bytes = new byte[code.remaining()];
            code.get(bytes);
            stack.push(bytes);
            return 1;
        } catch (LuaFunctionInstrumenter.CodeTooLargeException e) {
            stack.lua.lua_pushnil(stack.state);
            stack.push(String.valueOf(e.getMessage()));
            return 2;
        }
    }

    private static int sha1hex(LuaStack stack) {
        try {
            stack.push(
                    HexFormat.of().formatHex(MessageDigest.getInstance("SHA-1").digest(stack.bytes(1))));
            return 1;
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e); // Every JVM provides SHA-1.
        }
    }
}
