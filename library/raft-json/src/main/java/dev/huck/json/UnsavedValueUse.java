package dev.huck.json;

import dev.huck.json.ProgramCode.Body;
import dev.huck.json.ProgramCode.Call;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.FieldInsnNode;
import org.objectweb.asm.tree.FieldNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.JumpInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.analysis.SourceValue;

/** Finds the code in which a field that no snapshot saves decides what is saved, which neither a cache nor a meter does. */
final class UnsavedValueUse {
    private static final Pattern LOOKS_UP =
            Pattern.compile("contains(Key)?|get|add|put(IfAbsent)?|remove|computeIfAbsent");
    private static final Pattern CHANGES = Pattern.compile("(add|put|offer|compute|merge|push|remove|poll).*");
    private static final Pattern CONVERTS = Pattern.compile("valueOf|toString|makeConcatWithConstants");

    private final ProgramCode code;
    private final DataFlow flow;
    private final FieldNode field;
    private final List<FieldNode> savedFields;

    UnsavedValueUse(ProgramCode code, DataFlow flow, FieldNode field, List<FieldNode> savedFields) {
        this.code = code;
        this.flow = flow;
        this.field = field;
        this.savedFields = savedFields;
    }

    /** Whether a lookup in this collection decides a change of the saved fields, or finds a collection that is then changed. */
    boolean isIndexIn(Body body) {
        return instructionsOf(body).anyMatch(instruction -> {
            if (instruction instanceof JumpInsnNode jump && testsOneValue(jump)) {
                return isLookup(flow.topOfStack(jump, body, 1), body)
                        && flow.decidedBy(jump, body).stream().anyMatch(each -> leadsToChange(each, body));
            }
            return instruction instanceof MethodInsnNode call
                    && UnsavedFieldCheck.COLLECTION
                            .matcher("L" + call.owner + ";")
                            .matches()
                    && CHANGES.matcher(call.name).matches()
                    && isLookup(flow.operandsOf(call, body), body);
        });
    }

    /** Returns where this number is changed from its own value, if that method stores or returns it, as it would an id. */
    Optional<AbstractInsnNode> counterIn(Body body) {
        return instructionsOf(body)
                .filter(each -> each.getOpcode() == Opcodes.PUTFIELD && isAccess(each, List.of(field)))
                .filter(each -> isComputedFromField(flow.topOfStack(each, body, 1), body, new HashSet<>()))
                .findFirst()
                .filter(any -> instructionsOf(body)
                        .anyMatch(each -> isComputedFromField(keptBy(each, body), body, new HashSet<>())));
    }

    private List<SourceValue> keptBy(AbstractInsnNode instruction, Body body) {
        if (instruction instanceof MethodInsnNode call) {
            boolean createsOwnObject =
                    call.name.equals("<init>") && code.find(call.owner).isPresent();
            return createsOwnObject || changesSavedField(call, body) ? flow.operandsOf(call, body) : List.of();
        }
        boolean returns = instruction.getOpcode() >= Opcodes.IRETURN && instruction.getOpcode() <= Opcodes.ARETURN;
        return returns || changesSavedField(instruction, body) ? flow.topOfStack(instruction, body, 1) : List.of();
    }

    private boolean isComputedFromField(List<SourceValue> values, Body body, Set<AbstractInsnNode> seen) {
        return values.stream()
                .flatMap(value -> value.insns.stream())
                .filter(seen::add)
                .anyMatch(source ->
                        isAccess(source, List.of(field)) || isComputedFromField(inputsOf(source, body), body, seen));
    }

    /** Follows sums, and conversions to other numbers or to text. */
    private List<SourceValue> inputsOf(AbstractInsnNode source, Body body) {
        if (source instanceof MethodInsnNode call) {
            return CONVERTS.matcher(call.name).matches() ? flow.operandsOf(call, body) : List.of();
        } else if (source instanceof InvokeDynamicInsnNode site
                && CONVERTS.matcher(site.name).matches()) {
            return flow.topOfStack(site, body, Type.getArgumentCount(site.desc));
        }
        return switch (source.getOpcode()) {
            case Opcodes.IADD, Opcodes.LADD, Opcodes.ISUB, Opcodes.LSUB -> flow.topOfStack(source, body, 2);
            case Opcodes.I2L, Opcodes.L2I -> flow.topOfStack(source, body, 1);
            default -> List.of();
        };
    }

    private static boolean testsOneValue(JumpInsnNode jump) {
        return List.of(Opcodes.IFEQ, Opcodes.IFNE, Opcodes.IFNULL, Opcodes.IFNONNULL)
                .contains(jump.getOpcode());
    }

    /** Whether the first of some values can only be the result of a lookup in this collection. */
    private boolean isLookup(List<SourceValue> values, Body body) {
        return !values.isEmpty()
                && !values.get(0).insns.isEmpty()
                && values.get(0).insns.stream()
                        .allMatch(source -> source instanceof MethodInsnNode call
                                && LOOKS_UP.matcher(call.name).matches()
                                && isCalledOn(call, body, List.of(field)));
    }

    private boolean leadsToChange(AbstractInsnNode instruction, Body body) {
        List<Body> called = Call.of(instruction)
                .flatMap(call -> code.resolve(call).stream())
                .toList();
        return changesSavedField(instruction, body)
                || (!called.isEmpty()
                        && code.reachableFrom(called).stream()
                                .anyMatch(other ->
                                        instructionsOf(other).anyMatch(each -> changesSavedField(each, other))));
    }

    private boolean changesSavedField(AbstractInsnNode instruction, Body body) {
        return instruction instanceof MethodInsnNode call
                ? CHANGES.matcher(call.name).matches() && isCalledOn(call, body, savedFields)
                : instruction.getOpcode() == Opcodes.PUTFIELD && isAccess(instruction, savedFields);
    }

    private boolean isCalledOn(MethodInsnNode call, Body body, List<FieldNode> fields) {
        return call.getOpcode() != Opcodes.INVOKESTATIC
                && flow.operandsOf(call, body).stream()
                        .limit(1)
                        .flatMap(receiver -> receiver.insns.stream())
                        .anyMatch(source -> isAccess(source, fields));
    }

    private boolean isAccess(AbstractInsnNode instruction, List<FieldNode> fields) {
        return instruction instanceof FieldInsnNode access
                && code.fieldOf(access).filter(fields::contains).isPresent();
    }

    private static Stream<AbstractInsnNode> instructionsOf(Body body) {
        return Arrays.stream(body.method().instructions.toArray());
    }
}
