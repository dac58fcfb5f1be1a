package dev.huck.script.lua.legacy;

import java.util.ArrayList;
import java.util.List;

/**
 * Instruments the bytecode of one Lua function, so that it calls the sandbox wherever plain Lua would be
 * nondeterministic or do unbounded work.
 */
final class LuaFunctionInstrumenter {
    /**
     * The helpers that the sandbox provides under the names of this enum's constants. They are the first upvalues of
     * every function, so no script can refer to them.
     */
    enum SandboxHelper {
        TYPE,
        METATABLE,
        KEY_TYPES,
        HANDLES,
        GET,
        SET,
        STORED,
        ITERATOR,
        READ,
        COMPARED,
        POWER,
        REMAINDER,
        JOINED,
        NAN,
        COPY,
        SPEND,
        SPEND_ON;

        static final List<SandboxHelper> ALL = List.of(values());
    }

    /** The kinds of constant that the instrumentation distinguishes. */
    enum ConstantKind {
        NIL,
        LONG_STRING,
        OTHER
    }

    /**
     * Thrown if an instrumented function would exceed a limit. For a limit of Lua itself, the message is the same as
     * Lua's.
     */
    static final class CodeTooLargeException extends RuntimeException {
        private static final long serialVersionUID = 1;

        CodeTooLargeException(String message) {
            super(message);
        }
    }

    /**
     * When more strings than this are concatenated, each is charged beforehand, because together they may be very long
     * even if none is.
     */
    private static final int MANY_CONCAT_OPERANDS = 8;
    /** An allocation that costs up to this many steps is not charged. */
    private static final int MAX_UNCHARGED_STEPS = 32;

    /** The same value as in limits.lua. A table entry with a key takes as much memory as three array values. */
    private static final int STEPS_PER_VALUE = 4;

    private static final int REGISTERS_PER_STEP = 4;
    private static final int MAX_REGISTERS = 250;
    /** Without this limit, instrumenting a script of a few megabytes could exhaust the heap. */
    private static final int MAX_INSTRUCTIONS = 2_000_000;

    private static final int MOVE = 0;
    private static final int LOAD_CONSTANT = 1;
    private static final int LOAD_NIL = 3;
    private static final int GET_UPVALUE = 4;
    private static final int GET_TABLE = 6;
    private static final int SET_UPVALUE = 8;
    private static final int SET_TABLE = 9;
    private static final int NEW_TABLE = 10;
    private static final int ADD = 12;
    private static final int SUBTRACT = 13;
    private static final int MULTIPLY = 14;
    private static final int DIVIDE = 15;
    private static final int REMAINDER = 16;
    private static final int POWER = 17;
    private static final int NEGATE = 18;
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
    private static final int FOR_EACH = 33;
    private static final int SET_LIST = 34;
    private static final int CLOSURE = 36;
    private static final int VARARG = 37;

    // The flags of a vararg function: the variable "arg" follows its parameters; and Lua fills "arg" because "..." is
    // not used.
    private static final int HAS_ARG = 1;
    private static final int NEEDS_ARG = 4;

    private static final int OPERATION = 0x3f;
    /** Operands of at least this value refer to constants, and lower ones to registers. */
    private static final int CONSTANT = 256;
    /** The encoded offset of a jump to the next instruction. */
    private static final int JUMP_BIAS = (1 << 17) - 1;

    private final List<Integer> code = new ArrayList<>();
    private final List<Integer> numbers = new ArrayList<>();
    private final int[] newPositions;
    private final ConstantKind[] constants;
    /** The first register that the original function does not use. */
    private final int spare;

    private int registers;
    private boolean isAddition;

    LuaFunctionInstrumenter(int[] original, int registers, ConstantKind[] constants, int parameters, int flags) {
        this.newPositions = new int[original.length + 1];
        this.constants = constants;
        this.spare = registers;
        this.registers = registers;
        List<Integer> jumps = new ArrayList<>();
        chargeForAllocation(registers / REGISTERS_PER_STEP);
        if (flags != 0) {
            keepVarargs(parameters, flags);
        }
        for (int i = 0; i < original.length; i++) {
            int operation = original[i] & OPERATION;
            newPositions[i] = code.size();
            if (beginsForEach(original, i)) {
                chooseIterator(a(original[target(original, i)]));
            }
            instrument(original[i]);
            if (code.size() > MAX_INSTRUCTIONS) {
                throw new CodeTooLargeException("function too long");
            }
            if (operation == JUMP || operation == FOR_LOOP || operation == FOR_BEGIN) {
                jumps.add(i);
            } else if (operation == SET_LIST && c(original[i]) == 0) { // The next word is a number, not an instruction.
                newPositions[++i] = code.size();
                code.add(original[i]);
            }
        }
        newPositions[original.length] = code.size();
        for (int i : jumps) {
            setJumpTarget(newPositions[i + 1] - 1, newPositions[target(original, i)]);
        }
        if (this.registers > MAX_REGISTERS) {
            throw new CodeTooLargeException("function or expression too complex");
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
    int newPosition(int original) {
        return newPositions[original];
    }

    private void instrument(int instruction) {
        switch (instruction & OPERATION) {
            // A tail call drops the caller's frame, so errors would not name their line in the script.
            case TAIL_CALL -> code.add((instruction & ~OPERATION) | CALL);
            case GET_UPVALUE, SET_UPVALUE -> code.add(instruction + (SandboxHelper.ALL.size() << 23));
            case CLOSURE -> {
                code.add(instruction);
                // These pseudo-instructions only name the sources of the closure's upvalues.
                SandboxHelper.ALL.forEach(helper -> load(0, helper));
            }
            case GET_TABLE -> get(instruction);
            case SET_TABLE -> set(instruction);
            case ADD, SUBTRACT, MULTIPLY, DIVIDE -> withNumbers(instruction, b(instruction), c(instruction));
            case NEGATE -> withNumbers(instruction, b(instruction));
            case FOR_BEGIN -> withNumbers(instruction, a(instruction), a(instruction) + 1, a(instruction) + 2);
            case LESS, AT_MOST -> compare(instruction);
            case POWER, REMAINDER -> arithmetic(instruction);
            case JOIN -> join(instruction);
            case LOAD_NIL -> {
                chargeForAllocation((b(instruction) - a(instruction)) / REGISTERS_PER_STEP);
                code.add(instruction);
            }
            case NEW_TABLE -> {
                chargeForAllocation(STEPS_PER_VALUE * (size(b(instruction)) + 3 * size(c(instruction))));
                code.add(instruction);
            }
            case VARARG -> {
                if (b(instruction) == 0) { // all varargs are copied
                    chargeForVarargs();
                }
                code.add(instruction);
            }
            default -> code.add(instruction);
        }
    }

    private static int target(int[] code, int jump) {
        return jump + 1 + (code[jump] >>> 14) - JUMP_BIAS;
    }

    /**
     * Whether an instruction starts a generic for loop. Such a loop begins with a jump to its end, where another jump
     * leads back to the body.
     */
    private static boolean beginsForEach(int[] code, int at) {
        if ((code[at] & OPERATION) != JUMP) {
            return false;
        }
        int end = target(code, at);
        return (code[end] & OPERATION) == FOR_EACH && target(code, end + 1) == at + 1;
    }

    private void chooseIterator(int loop) {
        call(SandboxHelper.ITERATOR, loop, loop + 1, loop + 2);
        add(MOVE, loop, spare, 0);
    }

    /** Stores the varargs in the hidden variable that {@link LuaSourcePreprocessor} has declared. */
    private void keepVarargs(int parameters, int flags) {
        if ((flags & NEEDS_ARG) != 0) {
            call(SandboxHelper.COPY, parameters);
        } else {
            chargeForVarargs();
            add(NEW_TABLE, spare(0), 0, 0);
            add(VARARG, spare(1), 0, 0);
            add(SET_LIST, spare, 0, 1);
        }
        add(MOVE, parameters + (flags & HAS_ARG), spare, 0);
    }

    private void chargeForVarargs() {
        load(spare(0), SandboxHelper.SPEND_ON);
        add(VARARG, spare(1), 0, 0);
        add(CALL, spare, 0, 1);
    }

    /** Instruments a table read, so that the sandbox looks up any key that has a handle. */
    private void get(int instruction) {
        if (c(instruction) >= CONSTANT) {
            code.add(instruction);
            return;
        }
        load(spare(0), SandboxHelper.HANDLES);
        add(GET_TABLE, spare, spare, c(instruction));
        ifSpareElse(instruction, () -> {
            call(SandboxHelper.GET, b(instruction), c(instruction));
            add(MOVE, a(instruction), spare, 0);
        });
    }

    /**
     * Instruments a table write, so that the sandbox stores keys that need a handle, counts removed entries and pins
     * string keys.
     */
    private void set(int instruction) {
        int value = c(instruction);
        if (value < CONSTANT) {
            add(TEST, value, 0, 1);
            skippable(() -> call(SandboxHelper.STORED, a(instruction), b(instruction), value));
        } else if (constants[value - CONSTANT] == ConstantKind.NIL) {
            call(SandboxHelper.STORED, a(instruction), b(instruction), value);
        }
        if (b(instruction) >= CONSTANT) {
            code.add(instruction);
            return;
        }
        call(SandboxHelper.TYPE, b(instruction));
        load(spare(1), SandboxHelper.KEY_TYPES);
        add(GET_TABLE, spare, spare(1), spare);
        add(TEST, spare, 0, 0);
        skippable(() -> {
            call(SandboxHelper.SET, a(instruction), b(instruction), c(instruction));
            add(TEST, spare, 0, 1);
            skipNext();
        });
        code.add(instruction);
    }

    /** Charges for string operands of arithmetic, because Lua converts a string of any length to a number. */
    private void withNumbers(int instruction, int... operands) {
        chargeForStrings(operands);
        code.add(instruction);
    }

    private void chargeForStrings(int... operands) {
        for (int operand : operands) {
            if (mayBeLong(operand)) {
                unlessNumber(operand, () -> call(SandboxHelper.READ, operand));
            }
        }
    }

    /**
     * Charges for comparing long strings with {@code <} and {@code <=}. Equality costs nothing extra, because Lua
     * interns all strings.
     */
    private void compare(int instruction) {
        if (mayBeLong(b(instruction)) && mayBeLong(c(instruction))) {
            unlessNumber(b(instruction), () -> call(SandboxHelper.COMPARED, b(instruction), c(instruction)));
        }
        code.add(instruction);
    }

    private boolean mayBeLong(int operand) {
        return operand < CONSTANT || constants[operand - CONSTANT] == ConstantKind.LONG_STRING;
    }

    /**
     * Emits code that runs only if the operand has a metatable. Strings have one and numbers do not, which is the
     * cheapest way to tell them apart.
     */
    private void unlessNumber(int operand, Runnable then) {
        call(SandboxHelper.METATABLE, operand);
        add(TEST, spare, 0, 0);
        skippable(then);
    }

    /**
     * Instruments {@code ^} and {@code %}. These instructions come in pairs: first the dummy power that {@link LuaSourcePreprocessor}
     * has inserted, which only passes on the second operand, then the script's own operation.
     */
    private void arithmetic(int instruction) {
        isAddition = !isAddition;
        if (!isAddition) {
            chargeForStrings(b(instruction), c(instruction));
            call(
                    (instruction & OPERATION) == POWER ? SandboxHelper.POWER : SandboxHelper.REMAINDER,
                    b(instruction),
                    c(instruction));
            ifSpareElse(instruction, () -> add(MOVE, a(instruction), spare, 0));
        } else if (a(instruction) != c(instruction)) {
            load(a(instruction), c(instruction));
        }
    }

    /**
     * Instruments a concatenation. Long results are charged at once, because a few concatenations could fill all memory
     * before Lua's hook runs again.
     */
    private void join(int instruction) {
        for (int i = b(instruction); i <= c(instruction); i++) {
            int operand = i;
            add(EQUAL, 1, operand, operand);
            skippable(() -> load(operand, SandboxHelper.NAN)); // The text of NaN would depend on the platform.
            if (c(instruction) - b(instruction) >= MANY_CONCAT_OPERANDS) {
                call(SandboxHelper.JOINED, operand);
            } else if (c(instruction) - b(instruction) > 1 && operand > b(instruction)) {
                // Lua concatenates from the right, and may fail before there is a result to charge.
                call(SandboxHelper.READ, operand);
            }
        }
        code.add(instruction);
        call(SandboxHelper.JOINED, a(instruction));
    }

    private void chargeForAllocation(int steps) {
        if (steps > MAX_UNCHARGED_STEPS) {
            call(SandboxHelper.SPEND, number(steps));
        }
    }

    /**
     * Emits code that runs {@code then} if the first spare register is true, and the original instruction otherwise.
     */
    private void ifSpareElse(int instruction, Runnable then) {
        add(TEST, spare, 0, 0);
        skippable(() -> {
            then.run();
            skipNext();
        });
        code.add(instruction);
    }

    private void skipNext() {
        code.add(JUMP + ((JUMP_BIAS + 1) << 14));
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
            throw new CodeTooLargeException("control structure too long");
        }
        code.set(jump, (code.get(jump) & 0x3fff) + ((distance + JUMP_BIAS) << 14));
    }

    /** Emits a call of a sandbox helper, which leaves its result in the first spare register. */
    private void call(SandboxHelper helper, int... operands) {
        load(spare(0), helper);
        for (int i = 0; i < operands.length; i++) {
            load(spare(i + 1), operands[i]);
        }
        add(CALL, spare, operands.length + 1, 2);
    }

    private void load(int register, SandboxHelper helper) {
        add(GET_UPVALUE, register, SandboxHelper.ALL.indexOf(helper), 0);
    }

    private void load(int register, int operand) {
        if (operand < CONSTANT) {
            add(MOVE, register, operand, 0);
        } else if (operand - CONSTANT < 1 << 18) {
            code.add(LOAD_CONSTANT + (register << 6) + ((operand - CONSTANT) << 14));
        } else {
            throw new CodeTooLargeException("constant table overflow");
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
        return CONSTANT + constants.length + numbers.indexOf(value);
    }

    private void add(int operation, int a, int b, int c) {
        code.add(operation + (a << 6) + (c << 14) + (b << 23));
    }

    /** Decodes the size of a new table, which Lua encodes as an exponent and a mantissa of three bits. */
    private static int size(int operand) {
        return operand < 8 ? operand : (8 + (operand & 7)) << ((operand >> 3) - 1);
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
