package dev.huck.json;

import dev.huck.json.ProgramCode.Body;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.FieldInsnNode;
import org.objectweb.asm.tree.FieldNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.VarInsnNode;
import org.objectweb.asm.tree.analysis.Analyzer;
import org.objectweb.asm.tree.analysis.AnalyzerException;
import org.objectweb.asm.tree.analysis.Frame;
import org.objectweb.asm.tree.analysis.SourceInterpreter;
import org.objectweb.asm.tree.analysis.SourceValue;

/** Finds the fields of a state that writes change, and that a restart would lose. */
final class UnsavedFieldCheck {
    private static final Pattern COLLECTION =
            Pattern.compile("Ljava/util/(concurrent/)?\\w*(Map|Set|List|Queue|Deque|Collection);");
    private static final Pattern FILLS = Pattern.compile("(add|put|offer|compute|merge|push).*");

    /** The methods that a cache has beside filling and reading. */
    private static final Pattern MAINTAINS = Pattern.compile("clear|remove.*|size|isEmpty");

    private enum Use {
        ASSIGNS,
        FILLS,
        QUERIES
    }

    private final ProgramCode code;
    private final Class<?> state;
    private final Map<Body, Frame<SourceValue>[]> frames = new HashMap<>();

    UnsavedFieldCheck(ProgramCode code, Class<?> state) {
        this.code = code;
        this.state = state;
    }

    private List<FieldNode> instanceFields() {
        return code.superclasses(Type.getInternalName(state)).stream()
                .flatMap(type -> type.fields.stream())
                .filter(field -> (field.access & Opcodes.ACC_STATIC) == 0)
                .toList();
    }

    private static boolean isTransient(FieldNode field) {
        return (field.access & Opcodes.ACC_TRANSIENT) != 0;
    }

    /**
     * Returns a sentence for each {@code transient} collection that writes fill, and that a method queries without filling it as a
     * cache would.
     *
     * @param loads the methods that run when a snapshot is loaded
     */
    List<String> lostCollections(Set<Body> writes, Set<Body> calls, Set<Body> loads) {
        List<String> mistakes = new ArrayList<>();
        for (FieldNode field : instanceFields()) {
            if (isTransient(field)
                    && COLLECTION.matcher(field.desc).matches()
                    && !isAccessed(field, loads)
                    && calls.stream()
                            .map(body -> uses(field, body))
                            .anyMatch(uses -> uses.containsKey(Use.QUERIES)
                                    && !uses.containsKey(Use.FILLS)
                                    && !uses.containsKey(Use.ASSIGNS))) {
                placeOf(Use.FILLS, field, writes)
                        .ifPresent(
                                place -> mistakes.add(
                                        place + " fills the transient field " + field.name
                                                + ", which is empty after a restart: rebuild it in a RestoreListener, or remove transient."));
            }
        }
        return mistakes;
    }

    /** Returns a sentence for each field that writes change, and that neither saving nor loading a snapshot touches. */
    List<String> forgottenFields(Set<Body> writes, Set<Body> saves, Set<Body> loads) {
        if (saves.isEmpty() || saves.stream().anyMatch(this::passesStateToLibrary)) {
            return List.of();
        }
        List<String> mistakes = new ArrayList<>();
        for (FieldNode field : instanceFields()) {
            if (!isTransient(field) && !isAccessed(field, saves) && !isAccessed(field, loads)) {
                placeOf(Use.ASSIGNS, field, writes)
                        .or(() -> COLLECTION.matcher(field.desc).matches()
                                ? placeOf(Use.FILLS, field, writes)
                                : Optional.empty())
                        .ifPresent(place -> mistakes.add(place + " changes the field " + field.name
                                + ", which snapshot() never reads: save it, or mark it transient if it is no state."));
            }
        }
        return mistakes;
    }

    private boolean isAccessed(FieldNode field, Collection<Body> bodies) {
        return bodies.stream().anyMatch(body -> isAccessed(field, body));
    }

    private boolean isAccessed(FieldNode field, Body body) {
        for (AbstractInsnNode instruction : body.method().instructions) {
            if (isAccess(instruction, field)) {
                return true;
            }
        }
        return false;
    }

    private boolean isAccess(AbstractInsnNode instruction, FieldNode field) {
        return instruction instanceof FieldInsnNode access
                && access.name.equals(field.name)
                && code.fieldOf(access).equals(Optional.of(field));
    }

    private Optional<String> placeOf(Use use, FieldNode field, Collection<Body> bodies) {
        return bodies.stream()
                .flatMap(body -> Optional.ofNullable(uses(field, body).get(use)).map(body::placeOf).stream())
                .findFirst();
    }

    /** Returns the first instruction of each kind of use. */
    private Map<Use, AbstractInsnNode> uses(FieldNode field, Body body) {
        Map<Use, AbstractInsnNode> uses = new EnumMap<>(Use.class);
        if (!isAccessed(field, body)) {
            return uses;
        }
        for (AbstractInsnNode instruction : body.method().instructions) {
            if (instruction.getOpcode() == Opcodes.PUTFIELD && isAccess(instruction, field)) {
                uses.putIfAbsent(Use.ASSIGNS, instruction);
            } else if (instruction instanceof MethodInsnNode call) {
                List<SourceValue> operands = operandsOf(call, body);
                for (int i = 0; i < operands.size(); i++) {
                    if (operands.get(i).insns.stream().anyMatch(source -> isAccess(source, field))) {
                        boolean isReceiver = i == 0 && call.getOpcode() != Opcodes.INVOKESTATIC;
                        if (isReceiver && FILLS.matcher(call.name).matches()) {
                            uses.putIfAbsent(Use.FILLS, call);
                        } else if (!isReceiver || !MAINTAINS.matcher(call.name).matches()) {
                            uses.putIfAbsent(Use.QUERIES, call);
                        }
                    }
                }
            }
        }
        return uses;
    }

    /** A library that gets the state itself may read all its fields by reflection. */
    private boolean passesStateToLibrary(Body body) {
        if ((body.method().access & Opcodes.ACC_STATIC) != 0
                || !code.superclasses(Type.getInternalName(state)).contains(body.owner())) {
            return false;
        }
        for (AbstractInsnNode instruction : body.method().instructions) {
            if (instruction instanceof MethodInsnNode call
                    && code.find(call.owner).isEmpty()
                    && operandsOf(call, body).stream()
                            .flatMap(operand -> operand.insns.stream())
                            .anyMatch(source -> source instanceof VarInsnNode load && load.var == 0)) {
                return true;
            }
        }
        return false;
    }

    /** Returns the receiver and the arguments of a call, each with the instructions that can have produced it. */
    private List<SourceValue> operandsOf(MethodInsnNode call, Body body) {
        Frame<SourceValue> frame = frames.computeIfAbsent(body, UnsavedFieldCheck::analyze)[
                body.method().instructions.indexOf(call)];
        List<SourceValue> operands = new ArrayList<>();
        int count = Type.getArgumentTypes(call.desc).length + (call.getOpcode() == Opcodes.INVOKESTATIC ? 0 : 1);
        for (int i = count; frame != null && i > 0; i--) {
            operands.add(frame.getStack(frame.getStackSize() - i));
        }
        return operands;
    }

    private static Frame<SourceValue>[] analyze(Body body) {
        try {
            return new Analyzer<>(new FieldTracer()).analyze(body.owner().name, body.method());
        } catch (AnalyzerException e) {
            throw new IllegalStateException("the JVM has accepted code that is invalid", e);
        }
    }

    /** Follows a field's value through local variables and casts. */
    private static final class FieldTracer extends SourceInterpreter {
        FieldTracer() {
            super(Opcodes.ASM9);
        }

        @Override
        public SourceValue copyOperation(AbstractInsnNode instruction, SourceValue value) {
            return value.insns.isEmpty() ? super.copyOperation(instruction, value) : value;
        }

        @Override
        public SourceValue unaryOperation(AbstractInsnNode instruction, SourceValue value) {
            return instruction.getOpcode() == Opcodes.CHECKCAST ? value : super.unaryOperation(instruction, value);
        }
    }
}
