package dev.huck.script.lua;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Reads the bytecode that Lua has compiled, and writes it out again with the changes of {@link FunctionRewriter}. */
@SuppressWarnings("ByteBufferBackingArray") // The output is always a whole array.
final class ChunkRewriter {
    private static final int HEADER_BYTES = 12;
    private static final int MAX_CODE_BYTES = 128 << 20;

    // The type tags of constants in Lua's bytecode.
    private static final byte BOOLEAN = 1;
    private static final byte NUMBER = 3;
    private static final byte STRING = 4;

    private final ByteBuffer in;
    private final boolean hasMetamethods;
    private ByteBuffer out = ByteBuffer.allocate(1 << 12).order(ByteOrder.nativeOrder());

    private ChunkRewriter(ByteBuffer in, boolean hasMetamethods) {
        this.in = in.order(ByteOrder.nativeOrder());
        this.hasMetamethods = hasMetamethods;
    }

    /**
     * Rewrites the output of {@code lua_dump} for a source that {@link ScriptCompiler#preventFolding} has prepared.
     *
     * @param hasMetamethods whether the code may meet tables with metamethods; if not, it gets faster operators
     * @throws LuaLibraryException if a rewritten function would exceed a limit
     */
    static byte[] rewrite(ByteBuffer dump, boolean hasMetamethods) {
        ChunkRewriter chunk = new ChunkRewriter(dump, hasMetamethods);
        chunk.copy(HEADER_BYTES);
        chunk.copyFunction();
        return Arrays.copyOf(chunk.out.array(), chunk.out.position());
    }

    private FunctionRewriter.Nested copyFunction() {
        copyString(); // the source name
        copy(2 * Integer.BYTES); // the numbers of the function's first and last line
        int upvalues = in.get();
        reserve(1).put((byte) (upvalues + FunctionRewriter.Helper.ALL.size()));
        int parameters = in.get(in.position()) & 0xff;
        boolean isVararg = in.get(in.position() + 1) != 0;
        copy(2);
        int registers = in.get() & 0xff;
        int[] code = new int[in.getInt()];
        for (int i = 0; i < code.length; i++) {
            code[i] = in.getInt();
        }

        // The code comes first, but depends on the nested functions, so it is inserted afterwards.
        int codeAt = out.position();
        int constants = in.getInt();
        for (int i = 0; i < constants; i++) {
            copyConstant();
        }
        int numbersAt = out.position();
        List<FunctionRewriter.Nested> nested = new ArrayList<>();
        for (int left = copyInt(); left > 0; left--) {
            nested.add(copyFunction());
        }
        FunctionRewriter changed = new FunctionRewriter(code, registers, constants, nested, hasMetamethods);
        ByteBuffer gap = insert(numbersAt, changed.numbers().size() * (1 + Double.BYTES));
        for (int number : changed.numbers()) {
            gap.put(NUMBER).putDouble(number);
        }
        gap = insert(codeAt, 1 + Integer.BYTES * (changed.code().size() + 2));
        gap.put((byte) changed.registers()).putInt(changed.code().size());
        changed.code().forEach(gap::putInt);
        gap.putInt(constants + changed.numbers().size());
        copyDebugInfo(changed);
        return new FunctionRewriter.Nested(upvalues, isVararg ? parameters : 0);
    }

    /** Copies the debug information that error messages use: line numbers and variable names. */
    private void copyDebugInfo(FunctionRewriter changed) {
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
        putInt(FunctionRewriter.Helper.ALL.size() + upvalues);
        for (FunctionRewriter.Helper helper : FunctionRewriter.Helper.ALL) {
            byte[] name = (helper.name() + '\0').getBytes(StandardCharsets.US_ASCII);
            reserve(Long.BYTES + name.length).putLong(name.length).put(name);
        }
        for (int i = 0; i < upvalues; i++) {
            copyString();
        }
    }

    private void copyConstant() {
        byte type = in.get();
        reserve(1).put(type);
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
        reserve(Integer.BYTES).putInt(value);
    }

    private void copy(int bytes) {
        reserve(bytes).put(in.slice(in.position(), bytes));
        in.position(in.position() + bytes);
    }

    /** Opens a gap in the output, and returns it. */
    private ByteBuffer insert(int at, int bytes) {
        int end = reserve(bytes).position();
        System.arraycopy(out.array(), at, out.array(), at + bytes, end - at);
        out.position(end + bytes);
        return out.slice(at, bytes).order(ByteOrder.nativeOrder());
    }

    private ByteBuffer reserve(int bytes) {
        if (bytes > MAX_CODE_BYTES - out.position()) {
            throw new LuaLibraryException("script too long: more than " + (MAX_CODE_BYTES >> 20) + " MB of code");
        }
        if (out.remaining() < bytes) {
            out = ByteBuffer.allocate(Math.min(2 * (out.position() + bytes), MAX_CODE_BYTES))
                    .order(ByteOrder.nativeOrder())
                    .put(out.flip());
        }
        return out;
    }
}
