package dev.huck.json;

import dev.huck.json.ProgramCode.Body;
import dev.huck.json.ProgramCode.Call;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.FieldInsnNode;
import org.objectweb.asm.tree.JumpInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.VarInsnNode;

/** Finds the clocks, the random numbers without a seed, and the changes of static fields in the code of writes. */
final class DeterminismCheck {
    private static final String USE_TIME =
            ", whose time differs between the nodes: use now() or wallTime() of the write's context";
    private static final String USE_RANDOM =
            ", whose numbers differ between the nodes: use random() of the write's context";
    private static final String USE_FIELD = ", which no snapshot saves: make it a field of the state";

    // These patterns match a method's class, name and descriptor.
    private static final Pattern CLOCKS = Pattern.compile(String.join(
            "|",
            "java/time/[\\w/]+\\.now\\((Ljava/time/ZoneId;)?\\).*",
            "java/time/(Clock|InstantSource)\\.(system\\w*|tick(Millis|Seconds|Minutes))\\(.*",
            "java/lang/System\\.currentTimeMillis\\(.*",
            "java/util/(Date|GregorianCalendar)\\.<init>\\(\\).*",
            "java/util/Calendar\\.getInstance\\(\\).*",
            "(kotlin/time|kotlinx/datetime)/Clock\\$System\\.now\\(.*"));

    private static final Pattern RANDOM = Pattern.compile(String.join(
            "|",
            "java/lang/(Strict)?Math\\.random\\(.*",
            "java/util/UUID\\.randomUUID\\(.*",
            "java/util/(Splittable)?Random\\.<init>\\(\\).*",
            "java/util/concurrent/ThreadLocalRandom\\.current\\(.*",
            "java/security/SecureRandom\\.(<init>|getInstance\\w*)\\(.*",
            "java/util/random/RandomGenerator\\.(getDefault|of)\\(.*",
            "java/util/Collections\\.shuffle\\(Ljava/util/List;\\).*",
            "kotlin/collections/\\w+\\.shuffled?\\([^;]*;?\\).*",
            "kotlin/uuid/Uuid\\$Companion\\.random\\(.*"));

    // These patterns match the descriptor of a field that no snapshot saves.
    private static final Pattern CLOCK_FIELD = Pattern.compile("Ljava/time/(Clock|InstantSource);");
    private static final Pattern RANDOM_FIELD = Pattern.compile(
            "L(java/util/(Splittable)?Random|java/util/random/RandomGenerator|java/security/SecureRandom|kotlin/random/Random(\\$Default)?);");

    private final ProgramCode code;

    DeterminismCheck(ProgramCode code) {
        this.code = code;
    }

    /** Returns a sentence for each mistake. */
    List<String> mistakesIn(Collection<Body> writes) {
        Set<String> mistakes = new LinkedHashSet<>();
        for (Body body : writes) {
            for (AbstractInsnNode instruction : body.method().instructions) {
                if (Call.isCallOrAccess(instruction)) {
                    mistakesOf(instruction, body, writes)
                            .forEach(mistake -> mistakes.add(body.placeOf(instruction) + " " + mistake + "."));
                }
            }
        }
        return List.copyOf(mistakes);
    }

    private Stream<String> mistakesOf(AbstractInsnNode instruction, Body body, Collection<Body> writes) {
        if (!(instruction instanceof FieldInsnNode access)) {
            return Call.of(instruction)
                    .flatMap(DeterminismCheck::mistakesOf)
                    .filter(any -> !LoggedValues.isOnlyLogged(instruction, body, code, writes));
        }
        String name = simpleName(access.owner) + "." + access.name;
        // Compilers keep caches in fields with a $ in their names.
        if ((access.getOpcode() == Opcodes.PUTSTATIC && !access.name.contains("$") && !isLazyConstant(access, body))
                || isStaticCounter(access)) {
            return Stream.of("changes the static field " + name + USE_FIELD);
        }
        return mistakesOfRead(access, name).filter(any -> !LoggedValues.isOnlyLogged(access, body, code, writes));
    }

    private static Stream<String> mistakesOf(Call call) {
        String whole = call.owner() + "." + call.name() + call.descriptor();
        String type = simpleName(call.owner());
        String calls = "calls " + (call.name().equals("<init>") ? "new " + type : type + "." + call.name());
        if (CLOCKS.matcher(whole).matches()) {
            return Stream.of(calls + USE_TIME);
        }
        return RANDOM.matcher(whole).matches() ? Stream.of(calls + USE_RANDOM) : Stream.empty();
    }

    private Stream<String> mistakesOfRead(FieldInsnNode access, String name) {
        int modifiers = code.fieldOf(access).map(field -> field.access).orElse(0);
        if (access.getOpcode() == Opcodes.GETSTATIC
                || (access.getOpcode() == Opcodes.GETFIELD && (modifiers & Opcodes.ACC_TRANSIENT) != 0)) {
            if (CLOCK_FIELD.matcher(access.desc).matches()) {
                return Stream.of("uses " + name + USE_TIME);
            } else if (RANDOM_FIELD.matcher(access.desc).matches()) {
                return Stream.of("uses " + name + USE_RANDOM);
            }
        }
        return code.initializersOf(access).stream()
                .flatMap(Call::of)
                .flatMap(DeterminismCheck::mistakesOf)
                .map(mistake -> "uses " + name + ", which " + mistake);
    }

    /** Whether a static field is assigned only while it is null, and gets a value that depends on no argument and not on the state. */
    private boolean isLazyConstant(FieldInsnNode assignment, Body body) {
        Set<Integer> earlierVariables = new HashSet<>();
        Set<AbstractInsnNode> passed = new HashSet<>();
        for (AbstractInsnNode each = assignment; each != null; each = each.getPrevious()) {
            passed.add(each);
            if (each instanceof VarInsnNode variable && variable.getOpcode() >= Opcodes.ISTORE) {
                earlierVariables.remove(variable.var);
            } else if (each instanceof VarInsnNode variable
                    && variable.getNext().getOpcode() != Opcodes.ARETURN) {
                earlierVariables.add(variable.var);
            } else if (each instanceof JumpInsnNode jump
                    && jump.getOpcode() == (passed.contains(jump.label) ? Opcodes.IFNULL : Opcodes.IFNONNULL)
                    && code.flow().topOfStack(jump, body, 1).stream()
                            .flatMap(tested -> tested.insns.stream())
                            .anyMatch(source -> source instanceof FieldInsnNode read
                                    && read.owner.equals(assignment.owner)
                                    && read.name.equals(assignment.name))) {
                return earlierVariables.isEmpty();
            }
        }
        return false;
    }

    /** A counter whose value the write does not use is a meter. */
    private static boolean isStaticCounter(FieldInsnNode access) {
        return access.getOpcode() == Opcodes.GETSTATIC
                && access.desc.matches("Ljava/util/concurrent/atomic/Atomic(Long|Integer);")
                && access.getNext() instanceof MethodInsnNode call
                && call.name.matches("incrementAndGet|getAndIncrement")
                && call.getNext().getOpcode() != Opcodes.POP
                && call.getNext().getOpcode() != Opcodes.POP2;
    }

    private static String simpleName(String internalName) {
        return internalName.substring(internalName.lastIndexOf('/') + 1).replace('$', '.');
    }
}
