package dev.huck.script.lua;

import dev.huck.script.lua.Instructions.Constant;
import dev.huck.script.lua.Instructions.Helper;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/**
 * Reads the bytecode that Lua has compiled, and writes it out again with the instrumentation of {@link Instructions}.
 */
final class Bytecode {
    private static final int HEADER = 12;
    /** The maximum size of a compiled script. */
    private static final int LONGEST = 128 << 20;
    /** A string constant of up to this size is short enough that reading it costs no extra step. */
    private static final int SHORT = 50;

    // The type tags of constants in Lua's bytecode.
    private static final byte BOOLEAN = 1;
    private static final byte NUMBER = 3;
    private static final byte STRING = 4;

    private final ByteBuffer in;
    private final int longest;
    private ByteBuffer out;

    private Bytecode(ByteBuffer in, int longest) {
        this.in = in;
        this.longest = longest;
        this.out = ByteBuffer.allocateDirect(Math.min(in.remaining(), longest / 4) * 2 + 256)
                .order(ByteOrder.nativeOrder());
    }

    /**
     * Instruments the output of {@code lua_dump} for a script that {@link Source} has prepared. Returns a direct
     * buffer.
     *
     * @throws Instructions.TooLarge if an instrumented function would exceed a limit
     */
    static ByteBuffer prepare(ByteBuffer dump) {
        return prepare(dump, LONGEST);
    }

    /** Instruments the output of {@code lua_dump}, with the given limit on the size of the result in bytes. */
    static ByteBuffer prepare(ByteBuffer dump, int longest) {
        Bytecode code = new Bytecode(dump.order(ByteOrder.nativeOrder()), longest);
        code.copy(HEADER);
        code.function();
        return code.out.flip();
    }

    private void function() {
        copyString(); // the source name
        copy(2 * Integer.BYTES); // the function's first and last line
        room(1).put((byte) (in.get() + Helper.ALL.size())); // the number of upvalues
        int parameters = in.get(in.position()) & 0xff;
        int flags = in.get(in.position() + 1);
        copy(2);
        int registers = in.get() & 0xff;
        int[] code = new int[in.getInt()];
        for (int i = 0; i < code.length; i++) {
            code[i] = in.getInt();
        }
        int constants = in.getInt();

        Instructions changed = new Instructions(code, registers, peekConstants(constants), parameters, flags);
        room(1).put((byte) changed.registers());
        putInt(changed.code().size());
        changed.code().forEach(this::putInt);
        putInt(constants + changed.numbers().size());
        for (int i = 0; i < constants; i++) {
            copyConstant();
        }
        for (int number : changed.numbers()) {
            room(1 + Double.BYTES).put(NUMBER).putDouble(number);
        }
        for (int left = copyInt(); left > 0; left--) {
            function();
        }
        names(changed);
    }

    /** Copies the debug information that error messages use: line numbers and variable names. */
    private void names(Instructions changed) {
        int lines = in.getInt();
        putInt(changed.place(lines));
        for (int i = 0, at = 0; i < lines; i++) {
            int line = in.getInt();
            for (; at < changed.place(i + 1); at++) {
                putInt(line);
            }
        }
        for (int left = copyInt(); left > 0; left--) {
            copyString();
            putInt(changed.place(in.getInt()));
            putInt(changed.place(in.getInt()));
        }
        int upvalues = in.getInt();
        putInt(Helper.ALL.size() + upvalues);
        for (Helper helper : Helper.ALL) {
            byte[] name = (helper.name() + '\0').getBytes(StandardCharsets.US_ASCII);
            room(Long.BYTES + name.length).putLong(name.length).put(name);
        }
        for (int i = 0; i < upvalues; i++) {
            copyString();
        }
    }

    private Constant[] peekConstants(int count) {
        Constant[] kinds = new Constant[count];
        int at = in.position();
        for (int i = 0; i < count; i++) {
            byte type = in.get(at++);
            int bytes =
                    switch (type) {
                        case BOOLEAN -> 1;
                        case NUMBER -> Double.BYTES;
                        case STRING -> (int) (Long.BYTES + in.getLong(at));
                        default -> 0; // nil
                    };
            kinds[i] = bytes == 0 ? Constant.NIL : bytes > SHORT ? Constant.LONG_STRING : Constant.OTHER;
            at += bytes;
        }
        return kinds;
    }

    private void copyConstant() {
        byte type = in.get();
        room(1).put(type);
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
        room(Integer.BYTES).putInt(value);
    }

    private void copy(int bytes) {
        ByteBuffer part = in.slice(in.position(), bytes);
        room(bytes).put(part);
        in.position(in.position() + bytes);
    }

    private ByteBuffer room(int bytes) {
        if (bytes > longest - out.position()) {
            throw new Instructions.TooLarge("script too long: more than " + (longest >> 20) + " MB of code");
        }
        if (out.remaining() < bytes) {
            ByteBuffer larger = ByteBuffer.allocateDirect(Math.min(2 * (out.position() + bytes), longest))
                    .order(ByteOrder.nativeOrder());
            out = larger.put(out.flip());
        }
        return out;
    }
}
