package dev.huck.json;

import dev.huck.json.ProgramCode.Body;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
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
import org.objectweb.asm.tree.analysis.SourceValue;

/** Finds the fields of a state that writes change, and that a restart would lose. */
final class UnsavedFieldCheck {
    static final Pattern COLLECTION =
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
    private final DataFlow flow;

    UnsavedFieldCheck(ProgramCode code, Class<?> state) {
        this.code = code;
        flow = code.flow();
        this.state = state;
    }

    private List<FieldNode> fields() {
        return code.superclasses(Type.getInternalName(state)).stream()
                .flatMap(type -> type.fields.stream())
                .toList();
    }

    private List<FieldNode> instanceFields() {
        return fields().stream()
                .filter(field -> (field.access & Opcodes.ACC_STATIC) == 0)
                .toList();
    }

    private static boolean isTransient(FieldNode field) {
        return (field.access & Opcodes.ACC_TRANSIENT) != 0;
    }

    /**
     * Returns a sentence for each {@code transient} or static collection that writes fill, and that is not used as a cache, and for each
     * {@code transient} counter of ids.
     *
     * @param loads the methods that run when a snapshot is loaded
     */
    List<String> lostFields(Set<Body> writes, Set<Body> calls, Set<Body> loads) {
        List<FieldNode> saved =
                instanceFields().stream().filter(field -> !isTransient(field)).toList();
        List<String> mistakes = new ArrayList<>();
        for (FieldNode field : fields()) {
            if (saved.contains(field) || !isAccessed(field, writes) || isAccessed(field, loads)) {
                continue;
            }
            UnsavedValueUse use = new UnsavedValueUse(code, flow, field, saved);
            List<Body> writers =
                    writes.stream().filter(body -> isAccessed(field, body)).toList();
            String advice =
                    isTransient(field) ? "rebuild it in a RestoreListener, or remove transient." : "remove static.";
            String name = (isTransient(field) ? " the transient field " : " the static field ") + field.name;
            if (!COLLECTION.matcher(field.desc).matches()) {
                writers.stream()
                        .flatMap(body -> use.counterIn(body).map(body::placeOf).stream())
                        .limit(1)
                        .forEach(place ->
                                mistakes.add(place + " counts in" + name + ", which is 0 after a restart: " + advice));
            } else if (calls.stream().anyMatch(body -> onlyQueries(field, body))
                    || writers.stream().anyMatch(use::isIndexIn)) {
                placeOf(Use.FILLS, field, writers)
                        .ifPresent(place ->
                                mistakes.add(place + " fills" + name + ", which is empty after a restart: " + advice));
            }
        }
        return mistakes;
    }

    /** A cache is filled where it is queried. */
    private boolean onlyQueries(FieldNode field, Body body) {
        return uses(field, body).keySet().equals(Set.of(Use.QUERIES));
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
                List<SourceValue> operands = flow.operandsOf(call, body);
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
                    && flow.operandsOf(call, body).stream()
                            .flatMap(operand -> operand.insns.stream())
                            .anyMatch(source -> source instanceof VarInsnNode load && load.var == 0)) {
                return true;
            }
        }
        return false;
    }
}
