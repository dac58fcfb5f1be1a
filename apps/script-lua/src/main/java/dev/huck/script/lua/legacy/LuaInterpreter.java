package dev.huck.script.lua.legacy;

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
final class LuaInterpreter {
    /** The Lua files of the sandbox in load order; each may use the files before it. */
    private static final List<String> SANDBOX_FILES = List.of(
            "legacy/limits",
            "legacy/collisions",
            "legacy/sandbox",
            "binding/errors",
            "binding/walk",
            "legacy/memory",
            "legacy/pinned",
            "legacy/removed",
            "legacy/keys",
            "legacy/reply",
            "legacy/tables",
            "legacy/strings",
            "legacy/patterns",
            "legacy/maths",
            "binding/floats",
            "legacy/cjson",
            "legacy/cmsgpack",
            "binding/struct",
            "legacy/bit",
            "legacy/functions");

    private final AbstractLua main;
    private final LuaNatives lua;
    private final LuaStack stack;
    private final LuaSandboxCallbacks calls;
    private final CompiledScriptCache chunks;

    /** Registry references to functions of the sandbox. */
    private final int run;

    private final int call;
    private final int register;
    private final int clean;
    private final int sethook;

    private boolean isClosed;

    /** Takes ownership of a new Lua state, and loads the sandbox into it. */
    LuaInterpreter(AbstractLua main) {
        this.main = main;
        this.lua = main.getLuaNatives();
        this.stack = new LuaStack(main, false);
        this.calls = new LuaSandboxCallbacks(stack);
        for (String library : List.of("string", "table", "math", "coroutine", "os", "debug")) {
            lua.luaJ_openlib(stack.state, library);
        }
        stack.top(0);
        lua.lua_createtable(stack.state, 0, 0);
        calls.push();
        lua.lua_setfield(stack.state, -2, "java");
        lua.lua_pushvalue(stack.state, -1);
        lua.lua_setglobal(stack.state, LuaStack.SANDBOX);
        int sandbox = stack.createReference();
        for (String part : SANDBOX_FILES) {
            stack.runSandboxFile(part, sandbox);
        }
        run = function(sandbox, "run");
        call = function(sandbox, "call");
        register = function(sandbox, "register");
        clean = function(sandbox, "clean");
        sethook = function(sandbox, "sethook");
        chunks = new CompiledScriptCache(stack, function(sandbox, "adopt"), function(sandbox, "adoptLibrary"));
    }

    private int function(int sandbox, String name) {
        stack.get(sandbox);
        lua.luaJ_getfield(stack.state, -1, name);
        int reference = stack.createReference();
        stack.top(0);
        return reference;
    }

    void check(Script script) {
        chunks.script(script);
    }

    void run(Script script, Run given, Reply reply) throws IOException {
        int chunk = chunks.script(script);
        run(script.name(), given, reply, () -> {
            stack.get(run);
            stack.get(chunk);
            return 1;
        });
    }

    void call(Script library, String function, Run given, Reply reply) throws IOException {
        int chunk = chunks.library(library);
        run(function, given, reply, () -> {
            stack.get(call);
            stack.get(chunk);
            stack.push(function);
            return 2;
        });
    }

    private interface EntryPointPusher {
        /** Pushes a sandbox function and its first arguments, and returns the number of those arguments. */
        int push();
    }

    private void run(String name, Run given, Reply reply, EntryPointPusher start) throws IOException {
        calls.begin(given);
        try {
            calls.admit(given);
            int arguments = start.push();
            pushList(given.keys());
            pushList(given.arguments());
            int status = lua.lua_pcall(stack.state, arguments + 2, 2, 0);
            String stopped = status == 0 ? calls.exceededLimit() : cleanUpAfterLimit();
            calls.throwFailure();
            if (stopped != null) {
                throw new CommandException("ERR " + stopped + " script: " + name);
            }
            if (lua.lua_toboolean(stack.state, 1) == 0) {
                throw new CommandException(error(name));
            }
            new LuaToReplyConverter(stack, reply, calls.isResp3()).write();
        } finally {
            calls.end();
            stack.top(0);
        }
    }

    /** Cleans up after a script that has exceeded a limit, and returns the limit's message. */
    private String cleanUpAfterLimit() {
        String reason = stack.text(-1);
        stack.get(sethook);
        stack.checkStatus(lua.lua_pcall(stack.state, 0, 0, 0));
        stack.get(clean);
        stack.checkStatus(lua.lua_pcall(stack.state, 0, 0, 0));
        return reason;
    }

    private void pushList(List<byte[]> values) {
        lua.lua_createtable(stack.state, values.size(), 0);
        for (int i = 0; i < values.size(); i++) {
            stack.push(values.get(i));
            lua.lua_rawseti(stack.state, -2, i + 1);
        }
    }

    /** Returns the message of the error on top of the stack, with its location in the script. */
    private String error(String name) {
        String location = text("place");
        return message() + (location == null ? "" : " script: " + name + ", on " + location + ".");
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
        int chunk = chunks.library(library);
        calls.begin(null);
        try {
            stack.get(register);
            stack.get(chunk);
            boolean isStopped = lua.lua_pcall(stack.state, 1, 2, 0) != 0;
            if (isStopped) {
                cleanUpAfterLimit();
            }
            calls.throwUnchecked();
            if (isStopped) {
                throw new CommandException("ERR Error registering functions: ERR FUNCTION LOAD timeout");
            }
            if (lua.lua_toboolean(stack.state, 1) == 0) {
                throw new CommandException("ERR Error registering functions: " + message());
            }
            List<Function> functions = new ArrayList<>();
            lua.luaJ_rawgeti(stack.state, 2, 1);
            while (stack.type(-1) == LuaStack.TABLE) {
                functions.add(new Function(String.valueOf(text("name")), text("description"), flags()));
                lua.lua_pop(stack.state, 1);
                lua.luaJ_rawgeti(stack.state, 2, functions.size() + 1);
            }
            return functions;
        } finally {
            calls.end();
            stack.top(0);
        }
    }

    private List<String> flags() {
        String flags = text("flags");
        return flags == null || flags.isEmpty() ? List.of() : List.of(flags.split(" "));
    }

    /** Frees the Lua state. May be called on any thread, but only after the last use. */
    synchronized void close() {
        if (!isClosed) {
            isClosed = true;
            main.close();
        }
    }
}
