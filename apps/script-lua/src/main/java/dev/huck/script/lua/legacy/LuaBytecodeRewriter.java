package dev.huck.script.lua.legacy;

import dev.huck.script.lua.legacy.LuaFunctionInstrumenter.ConstantKind;
import dev.huck.script.lua.legacy.LuaFunctionInstrumenter.SandboxHelper;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/**
 * Reads the bytecode that Lua has compiled, and writes it out again with the instrumentation of {@link LuaFunctionInstrumenter}.
 */
final class LuaBytecodeRewriter {
    private static final int HEADER_BYTES = 12;
    /** The maximum size of a compiled script. */
    private static final int MAX_CODE_BYTES = 128 << 20;
    /** A string constant of up to this size is short enough that reading it costs no extra step. */
    private static final int SHORT_CONSTANT_BYTES = 50;

    // The type tags of constants in Lua's bytecode.
    private static final byte BOOLEAN = 1;
    private static final byte NUMBER = 3;
    private static final byte STRING = 4;

    private final ByteBuffer in;
    private final int maxBytes;
    private ByteBuffer out;

    private LuaBytecodeRewriter(ByteBuffer in, int maxBytes) {
        this.in = in;
        this.maxBytes = maxBytes;
        this.out = ByteBuffer.allocateDirect(Math.min(in.remaining(), maxBytes / 4) * 2 + 256)
                .order(ByteOrder.nativeOrder());
    }

    /**
     * Instruments the output of {@code lua_dump} for a script that {@link LuaSourcePreprocessor} has prepared. Returns a direct
     * buffer.
     *
     * @throws LuaFunctionInstrumenter.CodeTooLargeException if an instrumented function would exceed a limit
     */
    static ByteBuffer prepare(ByteBuffer dump) {
        return prepare(dump, MAX_CODE_BYTES);
    }

    /** Instruments the output of {@code lua_dump}, with the given limit on the size of the result in bytes. */
    static ByteBuffer prepare(ByteBuffer dump, int maxBytes) {
        LuaBytecodeRewriter code = new LuaBytecodeRewriter(dump.order(ByteOrder.nativeOrder()), maxBytes);
        code.copy(HEADER_BYTES);
        code.copyFunction();
        return code.out.flip();
    }

    private void copyFunction() {
        copyString(); // the source name
        copy(2 * Integer.BYTES); // Copy the numbers of the function's first and last source line.
        // The number of upvalues grows by one for each sandbox helper.
        ensureCapacity(1).put((byte) (in.get() + SandboxHelper.ALL.size()));
        int parameters = in.get(in.position()) & 0xff;
        int flags = in.get(in.position() + 1);
        copy(2);
        int registers = in.get() & 0xff;
        int[] code = new int[in.getInt()];
        for (int i = 0; i < code.length; i++) {
            code[i] = in.getInt();
        }
        int constants = in.getInt();

        LuaFunctionInstrumenter changed =
                new LuaFunctionInstrumenter(code, registers, peekConstants(constants), parameters, flags);
        ensureCapacity(1).put((byte) changed.registers());
        putInt(changed.code().size());
        changed.code().forEach(this::putInt);
        putInt(constants + changed.numbers().size());
        for (int i = 0; i < constants; i++) {
            copyConstant();
        }
        for (int number : changed.numbers()) {
            ensureCapacity(1 + Double.BYTES).put(NUMBER).putDouble(number);
        }
        for (int left = copyInt(); left > 0; left--) {
            copyFunction();
        }
        copyDebugInfo(changed);
    }

    /** Copies the debug information that error messages use: line numbers and variable names. */
    private void copyDebugInfo(LuaFunctionInstrumenter changed) {
        int lines = in.getInt();
        putInt(changed.newPosition(lines));
        for (int i = 0, at = 0; i < lines; i++) {
            int line = in.getInt();
            for (; at < changed.newPosition(i + 1); at++) {
                putInt(line);
            }
        }
        for (int left = copyInt(); left > 0; left--) {
            copyString();
            putInt(changed.newPosition(in.getInt()));
            putInt(changed.newPosition(in.getInt()));
        }
        int upvalues = in.getInt();
        putInt(SandboxHelper.ALL.size() + upvalues);
        for (SandboxHelper helper : SandboxHelper.ALL) {
            byte[] name = (helper.name() + '\0').getBytes(StandardCharsets.US_ASCII);
            ensureCapacity(Long.BYTES + name.length).putLong(name.length).put(name);
        }
        for (int i = 0; i < upvalues; i++) {
            copyString();
        }
    }

    private ConstantKind[] peekConstants(int count) {
        ConstantKind[] kinds = new ConstantKind[count];
        int at = in.position();
        for (int i = 0; i < count; i++) {
            byte type = in.get(at++);
            int bytes = switch (type) {
                case BOOLEAN -> 1;
                case NUMBER -> Double.BYTES;
                case STRING -> (int) (Long.BYTES + in.getLong(at));
                default -> 0; // nil
            };
            kinds[i] = bytes == 0
                    ? ConstantKind.NIL
                    : bytes > SHORT_CONSTANT_BYTES ? ConstantKind.LONG_STRING : ConstantKind.OTHER;
            at += bytes;
        }
        return kinds;
    }

    private void copyConstant() {
        byte type = in.get();
        ensureCapacity(1).put(type);
        switch (type) {
            case BOOLEAN -> copy(1);
            case NUMBER -> copy(Double.BYTES);
            case STRING -> copyString();
            default -> {} // nil
        }
    }

    private void copyString() {
        copy((int) (Long.BYTES + in.getLong(in.position())));
    }

    private int copyInt() {
        int value = in.getInt();
        putInt(value);
        return value;
    }

    private void putInt(int value) {
        ensureCapacity(Integer.BYTES).putInt(value);
    }

    private void copy(int bytes) {
        ByteBuffer part = in.slice(in.position(), bytes);
        ensureCapacity(bytes).put(part);
        in.position(in.position() + bytes);
    }

    private ByteBuffer ensureCapacity(int bytes) {
        if (bytes > maxBytes - out.position()) {
            throw new LuaFunctionInstrumenter.CodeTooLargeException(
                    "script too long: more than " + (maxBytes >> 20) + " MB of code");
        }
        if (out.remaining() < bytes) {
            ByteBuffer larger = ByteBuffer.allocateDirect(Math.min(2 * (out.position() + bytes), maxBytes))
                    .order(ByteOrder.nativeOrder());
            out = larger.put(out.flip());
        }
        return out;
    }
}
