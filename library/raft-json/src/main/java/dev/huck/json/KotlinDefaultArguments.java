package dev.huck.json;

import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.IntInsnNode;
import org.objectweb.asm.tree.JumpInsnNode;
import org.objectweb.asm.tree.LdcInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;

/**
 * Kotlin compiles all default arguments of a function into one method, whose caller passes a mask of the omitted arguments. A default
 * such as {@code UUID.randomUUID()} is no mistake in a call that has that argument.
 */
final class KotlinDefaultArguments {
    private KotlinDefaultArguments() {}

    /** Returns the mask that a call passes to such a method; empty for any other instruction. */
    static OptionalInt maskOf(AbstractInsnNode instruction) {
        if (instruction instanceof MethodInsnNode call
                && (call.name.endsWith("$default")
                        || call.desc.endsWith("ILkotlin/jvm/internal/DefaultConstructorMarker;)V"))
                && call.getPrevious() != null
                && call.getPrevious().getOpcode() == Opcodes.ACONST_NULL) {
            return constantOf(call.getPrevious().getPrevious());
        }
        return OptionalInt.empty();
    }

    /** Returns a copy of such a method without the defaults that a mask does not ask for. */
    static MethodNode forMask(MethodNode method, int mask) {
        MethodNode copy = new MethodNode(method.access, method.name, method.desc, null, null);
        method.accept(copy);
        for (AbstractInsnNode each = copy.instructions.getFirst(); each != null; each = each.getNext()) {
            if (each instanceof JumpInsnNode skip
                    && skip.getOpcode() == Opcodes.IFEQ
                    && skip.getPrevious().getOpcode() == Opcodes.IAND
                    && (constantOf(skip.getPrevious().getPrevious()).orElse(-1) & mask) == 0) {
                while (skip.getNext() != null && !skip.getNext().equals(skip.label)) {
                    copy.instructions.remove(skip.getNext());
                }
                copy.tryCatchBlocks.clear();
            }
        }
        return copy;
    }

    private static OptionalInt constantOf(@Nullable AbstractInsnNode instruction) {
        if (instruction instanceof IntInsnNode push) {
            return OptionalInt.of(push.operand);
        } else if (instruction instanceof LdcInsnNode load && load.cst instanceof Integer value) {
            return OptionalInt.of(value);
        }
        int opcode = instruction == null ? Opcodes.NOP : instruction.getOpcode();
        return opcode >= Opcodes.ICONST_M1 && opcode <= Opcodes.ICONST_5
                ? OptionalInt.of(opcode - Opcodes.ICONST_0)
                : OptionalInt.empty();
    }
}
