package dev.huck.json;

import dev.huck.json.ProgramCode.Body;
import dev.huck.json.ProgramCode.Call;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.JumpInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.analysis.SourceValue;

/** Follows one value through the code of writes, to tell whether it reaches nothing but a log or a meter. */
final class LoggedValues {
    // These patterns match a method's class and name.
    private static final Pattern LOGS = Pattern.compile(String.join(
            "|",
            "(org/slf4j|org/apache/logging/log4j|org/apache/commons/logging|java/util/logging|io/github/oshai/kotlinlogging)/.*",
            "java/lang/System\\$Logger\\..*",
            "java/io/PrintStream\\.print.*",
            "io/micrometer/.*\\.record",
            "kotlin/jvm/internal/Intrinsics\\.checkNotNull.*"));

    /** These methods change nothing, unless they return nothing. */
    private static final Pattern COMPUTES = Pattern.compile(String.join(
            "|",
            "java/time/[\\w/]+\\.(?!formatTo).*",
            "java/lang/(String|Long|Integer|Double|Float|Boolean|Math)\\..*",
            "java/util/(UUID|Date|concurrent/TimeUnit)\\..*",
            "java/lang/System\\.(currentTimeMillis|nanoTime)",
            "java/lang/(Object|StringBuilder)\\.toString"));

    private final ProgramCode code;
    private final Collection<Body> writes;
    private final Set<AbstractInsnNode> seen = new HashSet<>();

    private LoggedValues(ProgramCode code, Collection<Body> writes) {
        this.code = code;
        this.writes = writes;
    }

    /** Whether what a call or a read of a field yields is only logged. */
    static boolean isOnlyLogged(AbstractInsnNode source, Body body, ProgramCode code, Collection<Body> writes) {
        LoggedValues values = new LoggedValues(code, writes);
        values.seen.add(source);
        if (source instanceof MethodInsnNode call && call.name.equals("<init>")) {
            return values.isNewAndLogged(code.flow().operandsOf(call, body), body);
        }
        return !(source instanceof InvokeDynamicInsnNode) && !isVoidCall(source) && values.isLogged(source, body);
    }

    private static boolean isVoidCall(AbstractInsnNode instruction) {
        return instruction instanceof MethodInsnNode call && call.desc.endsWith(")V");
    }

    private boolean isLogged(AbstractInsnNode source, Body body) {
        return code.flow().usersOf(source, body).stream().allMatch(user -> !seen.add(user) || isHarmless(user, body));
    }

    private boolean isHarmless(AbstractInsnNode user, Body body) {
        int opcode = user.getOpcode();
        if (matches(LOGS, user)) {
            return true;
        } else if (isBuilderCall(user)) {
            return isNewAndLogged(code.flow().operandsOf((MethodInsnNode) user, body), body) && isLogged(user, body);
        } else if (opcode == Opcodes.AASTORE) {
            return isNewAndLogged(code.flow().topOfStack(user, body, 3), body);
        } else if (user instanceof JumpInsnNode condition) {
            return skipsOnlyLogging(condition);
        } else if (opcode >= Opcodes.IRETURN && opcode <= Opcodes.ARETURN) {
            return isLoggedByAllCallers(body);
        }
        return computes(user) && isLogged(user, body);
    }

    /** Whether the first operand is an object or an array that this method has created for the log. */
    private boolean isNewAndLogged(List<SourceValue> operands, Body body) {
        return operands.stream()
                .limit(1)
                .flatMap(target -> target.insns.stream())
                .allMatch(source -> isBuilderCall(source)
                        ? !seen.add(source) || isHarmless(source, body)
                        : (source.getOpcode() == Opcodes.NEW || source.getOpcode() == Opcodes.ANEWARRAY)
                                && isLogged(source, body));
    }

    /** Recognises an {@code if} without an {@code else}, as around a warning that a write was slow. */
    private static boolean skipsOnlyLogging(JumpInsnNode condition) {
        AbstractInsnNode each = condition.getNext();
        while (each != null && !each.equals(condition.label)) {
            int opcode = each.getOpcode();
            boolean readsOrCopies = opcode <= Opcodes.SALOAD
                    || (opcode >= Opcodes.POP && opcode <= Opcodes.SWAP)
                    || List.of(Opcodes.GETSTATIC, Opcodes.GETFIELD, Opcodes.ANEWARRAY, Opcodes.CHECKCAST)
                            .contains(opcode);
            boolean fillsArguments = opcode == Opcodes.AASTORE
                    && (each.getNext().getOpcode() == Opcodes.DUP || matches(LOGS, each.getNext()));
            if (!(readsOrCopies || fillsArguments || computes(each) || matches(LOGS, each))) {
                return false;
            }
            each = each.getNext();
        }
        return each != null;
    }

    /** Only a private or static method has no callers beside those in the code. */
    private boolean isLoggedByAllCallers(Body callee) {
        boolean isCalled = false;
        for (Body caller : writes) {
            for (AbstractInsnNode each : caller.method().instructions) {
                if (Call.of(each)
                        .anyMatch(call -> call.name().equals(callee.method().name)
                                && code.resolve(call).filter(callee::equals).isPresent())) {
                    isCalled = true;
                    if (each instanceof InvokeDynamicInsnNode || !isLogged(each, caller)) {
                        return false;
                    }
                }
            }
        }
        return isCalled && (callee.method().access & (Opcodes.ACC_PRIVATE | Opcodes.ACC_STATIC)) != 0;
    }

    private static boolean computes(AbstractInsnNode instruction) {
        int opcode = instruction.getOpcode();
        return (opcode >= Opcodes.IADD && opcode <= Opcodes.DCMPG && opcode != Opcodes.IINC)
                || (instruction instanceof InvokeDynamicInsnNode site && site.name.startsWith("makeConcat"))
                || (matches(COMPUTES, instruction) && !isVoidCall(instruction));
    }

    private static boolean isBuilderCall(AbstractInsnNode instruction) {
        return instruction instanceof MethodInsnNode call
                && call.owner.equals("java/lang/StringBuilder")
                && (call.name.equals("append") || call.name.equals("<init>"));
    }

    private static boolean matches(Pattern methods, AbstractInsnNode instruction) {
        return instruction instanceof MethodInsnNode call
                && methods.matcher(call.owner + "." + call.name).matches();
    }
}
