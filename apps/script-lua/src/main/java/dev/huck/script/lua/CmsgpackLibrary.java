package dev.huck.script.lua;

import dev.huck.script.lua.binding.LuaCallback;
import dev.huck.script.lua.binding.LuaStack;
import java.nio.ByteBuffer;
import java.util.Map;

/** Redis's {@code cmsgpack} library, which encodes and decodes MessagePack. */
final class CmsgpackLibrary {
    private final ScriptBudget budget;

    CmsgpackLibrary(ScriptBudget budget) {
        this.budget = budget;
    }

    Map<String, LuaCallback> functions() {
        return Map.of(
                "pack",
                this::pack,
                "unpack",
                stack -> unpack(stack, "unpack", 0, 0),
                "unpack_one",
                stack -> unpack(stack, "unpack_one", 1, offset(stack, 2, "unpack_one")),
                "unpack_limit",
                this::unpackLimit);
    }

    private int pack(LuaStack stack) {
        if (stack.top() == 0) {
            throw LuaLibraryException.badArgument(0, "pack", "MessagePack pack needs input.");
        }
        new MessagePackEncoder(stack, budget).encodeArguments();
        return 1;
    }

    private int unpackLimit(LuaStack stack) {
        int limit = (int) LuaLibraryException.requireNumber(stack, 2, "unpack_limit");
        return unpack(stack, "unpack_limit", limit, offset(stack, 3, "unpack_limit"));
    }

    private static int offset(LuaStack stack, int argument, String function) {
        return stack.type(argument) <= LuaStack.NIL
                ? 0
                : (int) LuaLibraryException.requireNumber(stack, argument, function);
    }

    /** Returns the next offset and up to {@code limit} values; or only all values, if the limit and offset are 0. */
    private int unpack(LuaStack stack, String function, int limit, int offset) {
        ByteBuffer in = LuaLibraryException.requireString(stack, 1, function);
        if (offset < 0 || limit < 0) {
            throw new LuaLibraryException(
                    "Invalid request to unpack with offset of " + offset + " and limit of " + in.limit() + ".");
        } else if (offset > in.limit()) {
            throw new LuaLibraryException("Start offset " + offset + " greater than input length " + in.limit() + ".");
        }
        boolean isAll = limit == 0 && offset == 0;
        stack.top(1);
        MessagePackDecoder decoder = new MessagePackDecoder(stack, in.position(offset), budget);
        int count = 0;
        for (; in.hasRemaining() && (isAll || count < limit); count++) {
            decoder.decode();
        }
        if (isAll) {
            return count;
        }
        stack.lua.lua_pushinteger(stack.state, in.hasRemaining() ? in.position() : -1);
        stack.lua.lua_insert(stack.state, 2);
        return count + 1;
    }
}
