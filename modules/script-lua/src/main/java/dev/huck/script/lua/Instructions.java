package dev.huck.script.lua;

import java.util.ArrayList;
import java.util.List;

/** The instructions of one function, changed so that they ask the sandbox wherever Lua alone would differ or know no limit. */
final class Instructions {
    /** What the sandbox provides under these names. They are the first upvalues of every function, where no script can name them. */
    enum Helper {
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

        static final List<Helper> ALL = List.of(values());
    }

    /** What matters here about a constant. */
    enum Constant {
        NIL,
        LONG_STRING,
        OTHER
    }

    /** A function would exceed a limit. For one of Lua, the message is the one that Lua has. */
    static final class TooLarge extends RuntimeException {
        private static final long serialVersionUID = 1;

        TooLarge(String message) {
            super(message);
        }
    }

    /** Of more strings at once, each is looked at before: none of them is very long, but together they may be. */
    private static final int MANY = 8;
    /** Up to this many steps for room are not worth counting. */
    private static final int FEW = 32;

    /** As in limits.lua. An entry with a key takes as much room as three values. */
    private static final int STEPS_A_VALUE = 4;

    private static final int REGISTERS_A_STEP = 4;
    private static final int MOST_REGISTERS = 250;
    /** A script of a few megabytes could otherwise take all of the heap here. */
    private static final int MOST_INSTRUCTIONS = 2_000_000;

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

    // The flags of a function with "...": the variable "arg" follows its parameters; and Lua fills that, as "..." is
    // not used.
    private static final int HAS_ARG = 1;
    private static final int NEEDS_ARG = 4;

    private static final int OPERATION = 0x3f;
    /** Operands from this one on are constants. */
    private static final int CONSTANT = 256;
    /** What stands for a jump to the next instruction. */
    private static final int NOWHERE = (1 << 17) - 1;

    private final List<Integer> code = new ArrayList<>();
    private final List<Integer> numbers = new ArrayList<>();
    private final int[] places;
    private final Constant[] constants;
    /** The first register that the function itself does not use. */
    private final int spare;

    private int registers;
    private boolean isAddition;

    Instructions(int[] original, int registers, Constant[] constants, int parameters, int flags) {
        this.places = new int[original.length + 1];
        this.constants = constants;
        this.spare = registers;
        this.registers = registers;
        List<Integer> jumps = new ArrayList<>();
        spendOnRoom(registers / REGISTERS_A_STEP);
        if (flags != 0) {
            keepVarargs(parameters, flags);
        }
        for (int i = 0; i < original.length; i++) {
            int operation = original[i] & OPERATION;
            places[i] = code.size();
            if (beginsForEach(original, i)) {
                chooseIterator(a(original[target(original, i)]));
            }
            change(original[i]);
            if (code.size() > MOST_INSTRUCTIONS) {
                throw new TooLarge("function too long");
            }
            if (operation == JUMP || operation == FOR_LOOP || operation == FOR_BEGIN) {
                jumps.add(i);
            } else if (operation == SET_LIST && c(original[i]) == 0) { // A number follows, not an instruction.
                places[++i] = code.size();
                code.add(original[i]);
            }
        }
        places[original.length] = code.size();
        for (int i : jumps) {
            aim(places[i + 1] - 1, places[target(original, i)]);
        }
        if (this.registers > MOST_REGISTERS) {
            throw new TooLarge("function or expression too complex");
        }
    }

    List<Integer> code() {
        return code;
    }

    /** The constants that follow the function's own. */
    List<Integer> numbers() {
        return numbers;
    }

    int registers() {
        return registers;
    }

    /** Where one of the original instructions begins now; or the end. */
    int place(int original) {
        return places[original];
    }

    private void change(int instruction) {
        switch (instruction & OPERATION) {
            // Lua would forget the caller, and errors would not say where in the script they happened.
            case TAIL_CALL -> code.add((instruction & ~OPERATION) | CALL);
            case GET_UPVALUE, SET_UPVALUE -> code.add(instruction + (Helper.ALL.size() << 23));
            case CLOSURE -> {
                code.add(instruction);
                Helper.ALL.forEach(helper -> load(0, helper)); // These only say where its upvalues come from.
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
                spendOnRoom((b(instruction) - a(instruction)) / REGISTERS_A_STEP);
                code.add(instruction);
            }
            case NEW_TABLE -> {
                spendOnRoom(STEPS_A_VALUE * (size(b(instruction)) + 3 * size(c(instruction))));
                code.add(instruction);
            }
            case VARARG -> {
                if (b(instruction) == 0) { // all of them
                    spendOnVarargs();
                }
                code.add(instruction);
            }
            default -> code.add(instruction);
        }
    }

    private static int target(int[] code, int jump) {
        return jump + 1 + (code[jump] >>> 14) - NOWHERE;
    }

    /** Such a loop begins with a jump to its end, from where another leads back to the instruction after the first. */
    private static boolean beginsForEach(int[] code, int at) {
        if ((code[at] & OPERATION) != JUMP) {
            return false;
        }
        int end = target(code, at);
        return (code[end] & OPERATION) == FOR_EACH && target(code, end + 1) == at + 1;
    }

    private void chooseIterator(int loop) {
        call(Helper.ITERATOR, loop, loop + 1, loop + 2);
        add(MOVE, loop, spare, 0);
    }

    /** Fills the variable that {@link Source} has put in. */
    private void keepVarargs(int parameters, int flags) {
        if ((flags & NEEDS_ARG) != 0) {
            call(Helper.COPY, parameters);
        } else {
            spendOnVarargs();
            add(NEW_TABLE, spare(0), 0, 0);
            add(VARARG, spare(1), 0, 0);
            add(SET_LIST, spare, 0, 1);
        }
        add(MOVE, parameters + (flags & HAS_ARG), spare, 0);
    }

    private void spendOnVarargs() {
        load(spare(0), Helper.SPEND_ON);
        add(VARARG, spare(1), 0, 0);
        add(CALL, spare, 0, 1);
    }

    /** A key that has a handle is looked up by the sandbox. */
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

    /** A key that needs a handle is stored by the sandbox, which also counts what is removed, and pins strings. */
    private void set(int instruction) {
        int value = c(instruction);
        if (value < CONSTANT) {
            add(TEST, value, 0, 1);
            skippable(() -> call(Helper.STORED, a(instruction), b(instruction), value));
        } else if (constants[value - CONSTANT] == Constant.NIL) {
            call(Helper.STORED, a(instruction), b(instruction), value);
        }
        if (b(instruction) >= CONSTANT) {
            code.add(instruction);
            return;
        }
        call(Helper.TYPE, b(instruction));
        load(spare(1), Helper.KEY_TYPES);
        add(GET_TABLE, spare, spare(1), spare);
        add(TEST, spare, 0, 0);
        skippable(() -> {
            call(Helper.SET, a(instruction), b(instruction), c(instruction));
            add(TEST, spare, 0, 1);
            skipNext();
        });
        code.add(instruction);
    }

    /** Lua takes a string for a number, however long it is. */
    private void withNumbers(int instruction, int... operands) {
        spendOnStrings(operands);
        code.add(instruction);
    }

    private void spendOnStrings(int... operands) {
        for (int operand : operands) {
            if (mayBeLong(operand)) {
                unlessNumber(operand, () -> call(Helper.READ, operand));
            }
        }
    }

    /** Equality needs nothing, as Lua keeps each string once. */
    private void compare(int instruction) {
        if (mayBeLong(b(instruction)) && mayBeLong(c(instruction))) {
            unlessNumber(b(instruction), () -> call(Helper.COMPARED, b(instruction), c(instruction)));
        }
        code.add(instruction);
    }

    private boolean mayBeLong(int operand) {
        return operand < CONSTANT || constants[operand - CONSTANT] == Constant.LONG_STRING;
    }

    /** Strings have a metatable and numbers have none, which takes the fewest steps to find out. */
    private void unlessNumber(int operand, Runnable then) {
        call(Helper.METATABLE, operand);
        add(TEST, spare, 0, 0);
        skippable(then);
    }

    /** They come in pairs: the power that {@link Source} has put in, which only passes the second operand on, and the script's own. */
    private void arithmetic(int instruction) {
        isAddition = !isAddition;
        if (!isAddition) {
            spendOnStrings(b(instruction), c(instruction));
            call((instruction & OPERATION) == POWER ? Helper.POWER : Helper.REMAINDER, b(instruction), c(instruction));
            ifSpareElse(instruction, () -> add(MOVE, a(instruction), spare, 0));
        } else if (a(instruction) != c(instruction)) {
            load(a(instruction), c(instruction));
        }
    }

    /** A few of these could fill all memory before Lua's hook is called again, so long results are counted at once. */
    private void join(int instruction) {
        for (int i = b(instruction); i <= c(instruction); i++) {
            int operand = i;
            add(EQUAL, 1, operand, operand);
            skippable(() -> load(operand, Helper.NAN)); // Its text would depend on the system.
            if (c(instruction) - b(instruction) >= MANY) {
                call(Helper.JOINED, operand);
            } else if (c(instruction) - b(instruction) > 1 && operand > b(instruction)) {
                call(Helper.READ, operand); // Lua joins from the right, and may fail before there is a result to count.
            }
        }
        code.add(instruction);
        call(Helper.JOINED, a(instruction));
    }

    private void spendOnRoom(int steps) {
        if (steps > FEW) {
            call(Helper.SPEND, number(steps));
        }
    }

    /** Does one thing if the first spare register is true, and else what the script says. */
    private void ifSpareElse(int instruction, Runnable then) {
        add(TEST, spare, 0, 0);
        skippable(() -> {
            then.run();
            skipNext();
        });
        code.add(instruction);
    }

    private void skipNext() {
        code.add(JUMP + ((NOWHERE + 1) << 14));
    }

    /** Adds a jump, which the instruction before it decides on, over some more. */
    private void skippable(Runnable instructions) {
        int jump = code.size();
        code.add(JUMP);
        instructions.run();
        aim(jump, code.size());
    }

    private void aim(int jump, int target) {
        int distance = target - jump - 1;
        if (Math.abs(distance) > NOWHERE) {
            throw new TooLarge("control structure too long");
        }
        code.set(jump, (code.get(jump) & 0x3fff) + ((distance + NOWHERE) << 14));
    }

    /** Leaves the result in the first spare register. */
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
            throw new TooLarge("constant table overflow");
        }
    }

    private int spare(int which) {
        registers = Math.max(registers, spare + which + 1);
        return spare + which;
    }

    /** The operand for a number. */
    private int number(int value) {
        if (!numbers.contains(value)) {
            numbers.add(value);
        }
        return CONSTANT + constants.length + numbers.indexOf(value);
    }

    private void add(int operation, int a, int b, int c) {
        code.add(operation + (a << 6) + (c << 14) + (b << 23));
    }

    /** The size of a new table is written with an exponent and three bits. */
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
