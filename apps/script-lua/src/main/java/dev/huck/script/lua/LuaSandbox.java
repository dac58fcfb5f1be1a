package dev.huck.script.lua;

import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.redis.ScriptEngine.Function;
import dev.huck.raft.api.redis.ScriptEngine.Run;
import dev.huck.raft.api.redis.ScriptEngine.Script;
import dev.huck.script.lua.binding.LuaStack;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import party.iroiro.luajava.AbstractLua;
import party.iroiro.luajava.LuaNatives;

/** One Lua state with the sandbox loaded into it, which runs scripts and library functions. */
final class LuaSandbox {
    /** The Lua files of the sandbox in load order; each may use the files before it. */
    private static final List<String> FILES = List.of(
            "limits",
            "globals",
            "binding/errors",
            "binding/walk",
            "keys",
            "tables",
            "strings",
            "maths",
            "redis",
            "binding/floats",
            "binding/struct",
            "functions");

    private final AbstractLua main;
    private final LuaNatives lua;
    private final LuaStack stack;
    private final ScriptBudget budget = new ScriptBudget();
    private final SandboxCallbacks callbacks;
    private final ScriptCompiler compiler;
    private final ScriptResultReader results;

    /** Registry references to functions of the sandbox. */
    private final int run;

    private final int call;
    private final int register;

    /** Takes ownership of a new Lua state, and loads the sandbox into it. */
    LuaSandbox(AbstractLua main) {
        this.main = main;
        lua = main.getLuaNatives();
        stack = new LuaStack(main, true);
        callbacks = new SandboxCallbacks(stack, budget);
        results = new ScriptResultReader(stack, budget);
        for (String library : List.of("string", "table", "math", "coroutine", "os", "debug")) {
            lua.luaJ_openlib(stack.state, library);
        }
        stack.top(0);
        lua.lua_createtable(stack.state, 0, 0);
        callbacks.push();
        lua.lua_setfield(stack.state, -2, "java");
        lua.lua_pushvalue(stack.state, -1);
        lua.lua_setglobal(stack.state, LuaStack.SANDBOX);
        int sandbox = stack.createReference();
        FILES.forEach(file -> stack.runSandboxFile(file, sandbox));
        run = function(sandbox, "run");
        call = function(sandbox, "call");
        register = function(sandbox, "register");
        compiler = new ScriptCompiler(stack);
    }

    private int function(int sandbox, String name) {
        stack.get(sandbox);
        lua.luaJ_getfield(stack.state, -1, name);
        int reference = stack.createReference();
        stack.top(0);
        return reference;
    }

    /** Whether this sandbox must run no further script: see {@link ScriptBudget#wearOut}. */
    boolean isWornOut() {
        return budget.isWornOut();
    }

    void check(Script script) {
        compiler.script(script);
    }

    void run(Script script, Run given, Reply reply) throws IOException {
        int chunk = compiler.script(script);
        stack.get(run);
        stack.get(chunk);
        execute(script.name(), 1, given, reply);
    }

    void call(Script library, String function, Run given, Reply reply) throws IOException {
        int chunk = compiler.library(library);
        stack.get(call);
        stack.get(chunk);
        stack.push(function);
        execute(function, 2, given, reply);
    }

    /** Calls the sandbox function that is on the stack with its first arguments. */
    private void execute(String name, int arguments, Run given, Reply reply) throws IOException {
        callbacks.begin(given);
        try {
            pushList(given.keys());
            pushList(given.arguments());
            boolean isStopped = isStopped(arguments + 2);
            callbacks.throwFailure();
            if (isStopped) {
                throw new CommandException(budget.onLimit("ERR " + stack.text(-1) + " script: " + name));
            }
            if (lua.lua_toboolean(stack.state, 1) == 0) {
                String location = text("place");
                throw new CommandException(budget.errorReply(message())
                        + (location == null ? "" : " script: " + name + ", on " + location + "."));
            }
            results.write(reply, callbacks.isResp3());
        } finally {
            callbacks.end();
            stack.top(0);
        }
    }

    /** Calls a sandbox function, and returns whether a limit has stopped it. The reason is then on the stack. */
    private boolean isStopped(int arguments) {
        boolean isStopped = lua.lua_pcall(stack.state, arguments, 2, 0) != 0;
        if (isStopped) {
            budget.wearOut();
        }
        return isStopped;
    }

    private void pushList(List<byte[]> values) {
        lua.lua_createtable(stack.state, values.size(), 0);
        for (int i = 0; i < values.size(); i++) {
            stack.push(values.get(i));
            lua.lua_rawseti(stack.state, -2, i + 1);
        }
    }

    private String message() {
        String message = text("err");
        if (message != null) {
            return message;
        }
        return "ERR " + (stack.type(-1) == LuaStack.STRING ? stack.text(-1) : "unknown error");
    }

    private @Nullable String text(String field) {
        return stack.textField(-1, field);
    }

    List<Function> functions(Script library) {
        int chunk = compiler.library(library);
        callbacks.begin(null);
        try {
            stack.get(register);
            stack.get(chunk);
            boolean isStopped = isStopped(1);
            callbacks.throwUnchecked();
            if (isStopped) {
                throw new CommandException("ERR Error registering functions: ERR FUNCTION LOAD timeout");
            }
            if (lua.lua_toboolean(stack.state, 1) == 0) {
                throw new CommandException("ERR Error registering functions: " + message());
            }
            List<Function> functions = new ArrayList<>();
            lua.luaJ_rawgeti(stack.state, 2, 1);
            while (stack.type(-1) == LuaStack.TABLE) {
                String flags = text("flags");
                functions.add(new Function(
                        String.valueOf(text("name")),
                        text("description"),
                        flags == null || flags.isEmpty() ? List.of() : List.of(flags.split(" "))));
                lua.lua_pop(stack.state, 1);
                lua.luaJ_rawgeti(stack.state, 2, functions.size() + 1);
            }
            return functions;
        } finally {
            callbacks.end();
            stack.top(0);
        }
    }

    /** Frees the Lua state. May be called on any thread, but only after the last use. */
    void close() {
        main.close();
    }
}
