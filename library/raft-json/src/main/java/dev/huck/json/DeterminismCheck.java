package dev.huck.json;

import dev.huck.json.ProgramCode.Body;
import dev.huck.json.ProgramCode.Call;
import java.util.Collection;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.FieldInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;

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
        return writes.stream()
                .flatMap(body -> StreamSupport.stream(body.method().instructions.spliterator(), false)
                        .flatMap(instruction -> mistakesOf(instruction)
                                .map(mistake -> body.placeOf(instruction) + " " + mistake + ".")))
                .distinct()
                .toList();
    }

    private Stream<String> mistakesOf(AbstractInsnNode instruction) {
        return instruction instanceof FieldInsnNode access
                ? mistakesOf(access)
                : Call.of(instruction).flatMap(DeterminismCheck::mistakesOf);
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

    private Stream<String> mistakesOf(FieldInsnNode access) {
        String name = simpleName(access.owner) + "." + access.name;
        int modifiers = code.fieldOf(access).map(field -> field.access).orElse(0);
        // Compilers keep caches in fields with a $ in their names.
        if ((access.getOpcode() == Opcodes.PUTSTATIC && !access.name.contains("$")) || isStaticCounter(access)) {
            return Stream.of("changes the static field " + name + USE_FIELD);
        } else if (access.getOpcode() == Opcodes.GETSTATIC
                || (access.getOpcode() == Opcodes.GETFIELD && (modifiers & Opcodes.ACC_TRANSIENT) != 0)) {
            if (CLOCK_FIELD.matcher(access.desc).matches()) {
                return Stream.of("uses " + name + USE_TIME);
            } else if (RANDOM_FIELD.matcher(access.desc).matches()) {
                return Stream.of("uses " + name + USE_RANDOM);
            }
        }
        return Stream.empty();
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
