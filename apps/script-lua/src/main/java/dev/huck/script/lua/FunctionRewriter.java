package dev.huck.script.lua;

import java.util.ArrayList;
import java.util.List;

/**
 * Rewrites the bytecode of one Lua function where plain Lua would give different results on different nodes, or would
 * create long strings unnoticed.
 */
final class FunctionRewriter {
    /**
     * The values that the sandbox provides under the names of this enum's constants. They are the first upvalues of
     * every function, so no script can refer to them.
     */
    enum Helper {
        TYPE,
        OBJECT_TYPES,
        HANDLES,
        GET,
        SET,
        POWER,
        REMAINDER,
        JOINED,
        NAN,
        PADDED;

        static final List<Helper> ALL = List.of(values());
    }

    /**
     * A function that is defined inside the rewritten function.
     *
     * @param upvalues the number of its original upvalues
     * @param varargParameters the number of its named parameters if it also takes varargs, and otherwise 0
     */
    record Nested(int upvalues, int varargParameters) {}

    /** A concatenation with a longer result is charged; the steps of the instruction cover a shorter result. */
    private static final int MAX_UNCHARGED_BYTES = 128;
    /**
     * Lua 5.1.5 reserves no stack for the missing parameters of a vararg function (CVE-2014-5461). Its spare slots
     * cover this many parameters; the arguments of a function with more are padded before the call.
     */
    private static final int MAX_UNPADDED_PARAMETERS = 2;

    private static final int MAX_REGISTERS = 250;
    /** Without this limit, rewriting a script of a few megabytes could exhaust the heap. */
    private static final int MAX_INSTRUCTIONS = 2_000_000;

    private static final int MOVE = 0;
    private static final int LOAD_CONSTANT = 1;
    private static final int GET_UPVALUE = 4;
    private static final int GET_TABLE = 6;
    private static final int SET_UPVALUE = 8;
    private static final int SET_TABLE = 9;
    private static final int SUBTRACT = 13;
    private static final int MULTIPLY = 14;
    private static final int DIVIDE = 15;
    private static final int REMAINDER = 16;
    private static final int POWER = 17;
    private static final int LENGTH = 20;
    private static final int JOIN = 21;
    private static final int JUMP = 22;
    private static final int EQUAL = 23;
    private static final int LESS = 24;
    private static final int AT_MOST = 25;
    private static final int TEST = 26;
    private static final int CALL = 28;
    private static final int TAIL_CALL = 29;
    private static final int FOR_LOOP = 31;
    private static final int FOR_BEGIN = 32;
    private static final int SET_LIST = 34;
    private static final int CLOSURE = 36;

    private static final int OPERATION = 0x3f;
    /** Operands of at least this value refer to constants, and lower ones to registers. */
    private static final int CONSTANT = 256;
    /** The encoded offset of a jump to the next instruction. */
    private static final int JUMP_BIAS = (1 << 17) - 1;

    private final List<Integer> code = new ArrayList<>();
    private final List<Integer> numbers = new ArrayList<>();
    private final int[] original;
    private final int[] newPositions;
    private final int constants;
    private final boolean hasMetamethods;
    /** The first register that the original function does not use. */
    private final int spare;
    /** For each register, whether the last instruction that named it as its target has copied a variable. */
    private final boolean[] holdsVariable = new boolean[CONSTANT];

    private int registers;
    private boolean isInsertedPower;

    FunctionRewriter(int[] original, int registers, int constants, List<Nested> nested, boolean hasMetamethods) {
        this.original = original;
        this.newPositions = new int[original.length + 1];
        this.constants = constants;
        this.hasMetamethods = hasMetamethods;
        this.spare = registers;
        this.registers = registers;
        List<Integer> jumps = new ArrayList<>();
        for (int i = 0; i < original.length; i++) {
            int instruction = original[i];
            int operation = instruction & OPERATION;
            newPositions[i] = code.size();
            if (operation == CLOSURE) {
                Nested function = nested.get(instruction >>> 14);
                closure(i, function.upvalues(), function.varargParameters());
                i += function.upvalues();
            } else {
                rewrite(instruction);
            }
            if (operation == JUMP || operation == FOR_LOOP || operation == FOR_BEGIN) {
                jumps.add(i);
            } else if (operation == SET_LIST && c(instruction) == 0) { // The next word is a number, not an instruction.
                newPositions[++i] = code.size();
                code.add(original[i]);
            } else if (operation < JUMP || operation > AT_MOST) {
                holdsVariable[a(instruction)] = operation == MOVE || operation == GET_UPVALUE;
            }
            if (code.size() > MAX_INSTRUCTIONS) {
                throw new LuaLibraryException("function too long");
            }
        }
        newPositions[original.length] = code.size();
        for (int i : jumps) {
            setJumpTarget(newPositions[i], newPositions[i + 1 + (original[i] >>> 14) - JUMP_BIAS]);
        }
        if (this.registers > MAX_REGISTERS) {
            throw new LuaLibraryException("function or expression too complex");
        }
    }

    List<Integer> code() {
        return code;
    }

    /** Returns the number constants to append to the function's own constants. */
    List<Integer> numbers() {
        return numbers;
    }

    int registers() {
        return registers;
    }

    /** Returns the new position of an original instruction, or of the end of the code. */
    int newPosition(int position) {
        return newPositions[position];
    }

    private void rewrite(int instruction) {
        switch (instruction & OPERATION) {
            // A tail call drops the caller's frame, so the errors of a library function would not name their line.
            case TAIL_CALL -> code.add(holdsVariable[a(instruction)] ? instruction : instruction - TAIL_CALL + CALL);
            case GET_UPVALUE, SET_UPVALUE -> code.add(instruction + (Helper.ALL.size() << 23));
            case GET_TABLE -> get(instruction);
            case SET_TABLE -> set(instruction);
            case POWER, REMAINDER -> arithmetic(instruction);
            case JOIN -> join(instruction);
            default -> code.add(instruction);
        }
    }

    /** Rewrites the creation of a closure, and the pseudo-instructions that name the sources of its upvalues. */
    private void closure(int position, int upvalues, int varargParameters) {
        code.add(original[position]);
        Helper.ALL.forEach(helper -> load(0, helper));
        for (int i = position + 1; i <= position + upvalues; i++) {
            newPositions[i] = code.size();
            rewrite(original[i]);
        }
        if (varargParameters > MAX_UNPADDED_PARAMETERS) {
            call(Helper.PADDED, a(original[position]), number(varargParameters));
            add(MOVE, a(original[position]), spare, 0);
        }
    }

    /** Rewrites a table read, so that the sandbox looks up any key that has a handle. */
    private void get(int instruction) {
        if (c(instruction) >= CONSTANT) {
            code.add(instruction);
            return;
        }
        load(spare(0), Helper.HANDLES);
        add(GET_TABLE, spare, spare, c(instruction));
        ifSpareElse(instruction, () -> {
            call(Helper.GET, b(instruction), c(instruction));
            add(MOVE, a(instruction), spare, 0);
        });
    }

    /** Rewrites a table write, so that the sandbox stores any key that needs a handle. */
    private void set(int instruction) {
        if (b(instruction) >= CONSTANT) {
            code.add(instruction);
            return;
        }
        call(Helper.TYPE, b(instruction));
        load(spare(1), Helper.OBJECT_TYPES);
        add(GET_TABLE, spare, spare(1), spare);
        ifSpareElse(instruction, () -> call(Helper.SET, a(instruction), b(instruction), c(instruction)));
    }

    /**
     * Rewrites {@code ^} and {@code %}. These instructions come in pairs: first the power that
     * {@link ScriptCompiler#preventFolding} has inserted, which only passes on an operand, then the script's own.
     */
    private void arithmetic(int instruction) {
        isInsertedPower = !isInsertedPower;
        boolean isPower = (instruction & OPERATION) == POWER;
        if (isInsertedPower) {
            if (a(instruction) != c(instruction)) {
                load(a(instruction), c(instruction));
            }
        } else if (isPower || hasMetamethods) {
            call(isPower ? Helper.POWER : Helper.REMAINDER, b(instruction), c(instruction));
            ifSpareElse(instruction, () -> add(MOVE, a(instruction), spare, 0));
        } else {
            remainder(a(instruction), b(instruction), c(instruction));
        }
    }

    /** Emits Lua's own formula one operation at a time, because on ARM Lua does not round the product. */
    private void remainder(int result, int dividend, int divisor) {
        add(DIVIDE, spare(0), dividend, divisor);
        load(spare(1), number(1));
        add(REMAINDER, spare(1), spare, spare(1));
        add(SUBTRACT, spare, spare, spare(1));
        add(MULTIPLY, spare, spare, divisor);
        add(SUBTRACT, result, dividend, spare);
    }

    /** Rewrites a concatenation, so that NaN has the same text on every processor and a long result is charged. */
    private void join(int instruction) {
        for (int i = b(instruction); i <= c(instruction); i++) {
            int operand = i;
            add(EQUAL, 1, operand, operand);
            skippable(() -> load(operand, Helper.NAN));
        }
        code.add(instruction);
        if (hasMetamethods) {
            call(Helper.JOINED, a(instruction));
        } else {
            add(LENGTH, spare(0), a(instruction), 0);
            load(spare(1), number(MAX_UNCHARGED_BYTES));
            add(LESS, 0, spare(1), spare);
            skippable(() -> call(Helper.JOINED, a(instruction)));
        }
    }

    /** Emits code that runs {@code then} if the first spare register is true, and otherwise the given instruction. */
    private void ifSpareElse(int instruction, Runnable then) {
        add(TEST, spare, 0, 0);
        skippable(() -> {
            then.run();
            code.add(JUMP + ((JUMP_BIAS + 1) << 14));
        });
        code.add(instruction);
    }

    /** Emits the given instructions behind a jump that skips them, depending on the preceding test instruction. */
    private void skippable(Runnable instructions) {
        int jump = code.size();
        code.add(JUMP);
        instructions.run();
        setJumpTarget(jump, code.size());
    }

    private void setJumpTarget(int jump, int target) {
        int distance = target - jump - 1;
        if (Math.abs(distance) > JUMP_BIAS) {
            throw new LuaLibraryException("control structure too long");
        }
        code.set(jump, (code.get(jump) & 0x3fff) + ((distance + JUMP_BIAS) << 14));
    }

    /** Emits a call of a helper, which leaves its result in the first spare register. */
    private void call(Helper helper, int... operands) {
        load(spare(0), helper);
        for (int i = 0; i < operands.length; i++) {
            load(spare(i + 1), operands[i]);
        }
        add(CALL, spare, operands.length + 1, 2);
    }

    private void load(int register, Helper helper) {
        add(GET_UPVALUE, register, Helper.ALL.indexOf(helper), 0);
    }

    private void load(int register, int operand) {
        if (operand < CONSTANT) {
            add(MOVE, register, operand, 0);
        } else if (operand - CONSTANT < 1 << 18) {
            code.add(LOAD_CONSTANT + (register << 6) + ((operand - CONSTANT) << 14));
        } else {
            throw new LuaLibraryException("constant table overflow");
        }
    }

    private int spare(int which) {
        registers = Math.max(registers, spare + which + 1);
        return spare + which;
    }

    /** Returns the operand that refers to a number constant, and adds the constant if needed. */
    private int number(int value) {
        if (!numbers.contains(value)) {
            numbers.add(value);
        }
        return CONSTANT + constants + numbers.indexOf(value);
    }

    private void add(int operation, int a, int b, int c) {
        code.add(operation + (a << 6) + (c << 14) + (b << 23));
    }

    private static int a(int instruction) {
        return (instruction >>> 6) & 0xff;
    }

    private static int b(int instruction) {
        return instruction >>> 23;
    }

    private static int c(int instruction) {
        return (instruction >>> 14) & 0x1ff;
    }
}
