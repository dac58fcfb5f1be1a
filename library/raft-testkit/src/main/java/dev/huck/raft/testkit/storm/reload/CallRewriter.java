package dev.huck.raft.testkit.storm.reload;

import static org.objectweb.asm.Opcodes.ACC_PRIVATE;
import static org.objectweb.asm.Opcodes.ACC_STATIC;
import static org.objectweb.asm.Opcodes.ACC_SYNTHETIC;
import static org.objectweb.asm.Opcodes.ARETURN;
import static org.objectweb.asm.Opcodes.ASM9;
import static org.objectweb.asm.Opcodes.DUP;
import static org.objectweb.asm.Opcodes.H_INVOKESTATIC;
import static org.objectweb.asm.Opcodes.H_NEWINVOKESPECIAL;
import static org.objectweb.asm.Opcodes.ILOAD;
import static org.objectweb.asm.Opcodes.INVOKESPECIAL;
import static org.objectweb.asm.Opcodes.INVOKESTATIC;
import static org.objectweb.asm.Opcodes.IRETURN;
import static org.objectweb.asm.Opcodes.NEW;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Handle;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/**
 * Rewrites one class, so that it reads the {@link ShiftedClock} and gets {@link ReorderedCollections}. The class also
 * gets a factory method for each of its lambdas, through which {@link ObjectCopier} creates that lambda.
 */
final class CallRewriter extends ClassVisitor {
    /** The prefix of the names of all added methods. */
    static final String ADDED_METHOD = "huck$";

    private static final String CLOCK = Type.getInternalName(ShiftedClock.class);
    private static final Set<String> CLOCK_FACTORIES =
            Set.of("system", "systemUTC", "systemDefaultZone", "tickMillis", "tickSeconds", "tickMinutes");
    private static final Set<String> COLLECTION_FACTORIES = Set.of("of", "ofEntries", "copyOf");

    private final JvmVariation variation;
    private final String className;
    private final boolean isInterface;
    private final List<Runnable> addedMethods = new ArrayList<>();
    private int lambdas;

    /** The calls that are rewritten. */
    private enum Call {
        CURRENT_TIME_MILLIS,
        NOW,
        NEW_DATE,
        CLOCK_FACTORY,
        COLLECTION_FACTORY,
        OTHER
    }

    private CallRewriter(ClassReader reader, ClassWriter writer, JvmVariation variation) {
        super(ASM9, writer);
        this.variation = variation;
        this.className = reader.getClassName();
        this.isInterface = (reader.getAccess() & Opcodes.ACC_INTERFACE) != 0;
    }

    static byte[] rewrite(byte[] classFile, JvmVariation variation) {
        ClassReader reader = new ClassReader(classFile);
        // No branch is added, so the stack map frames stay valid.
        ClassWriter writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
        reader.accept(new CallRewriter(reader, writer, variation), 0);
        return writer.toByteArray();
    }

    /** Returns the name of the factory method for a lambda, given its position among the lambdas of the class file. */
    static String factoryName(int lambda) {
        return ADDED_METHOD + "lambda" + lambda;
    }

    static boolean isLambda(Handle bootstrap) {
        return bootstrap.getOwner().equals("java/lang/invoke/LambdaMetafactory");
    }

    private Call classify(String owner, String name, String descriptor) {
        if (owner.startsWith("java/time/") && name.equals("now")) {
            return descriptor.contains("Ljava/time/Clock;") ? Call.OTHER : Call.NOW;
        }
        return switch (owner) {
            case "java/lang/System" -> name.equals("currentTimeMillis") ? Call.CURRENT_TIME_MILLIS : Call.OTHER;
            case "java/util/Date" -> name.equals("<init>") && descriptor.equals("()V") ? Call.NEW_DATE : Call.OTHER;
            case "java/util/Calendar" -> name.equals("getInstance") ? Call.CLOCK_FACTORY : Call.OTHER;
            case "java/time/Clock", "java/time/InstantSource" ->
                CLOCK_FACTORIES.contains(name) ? Call.CLOCK_FACTORY : Call.OTHER;
            case "java/util/Set", "java/util/Map" ->
                COLLECTION_FACTORIES.contains(name) && variation.order() != JvmVariation.JDK_COLLECTIONS
                        ? Call.COLLECTION_FACTORY
                        : Call.OTHER;
            default -> Call.OTHER;
        };
    }

    @Override
    public MethodVisitor visitMethod(int access, String name, String descriptor, String signature, String[] thrown) {
        return new MethodRewriter(super.visitMethod(access, name, descriptor, signature, thrown));
    }

    @Override
    public void visitEnd() {
        addedMethods.forEach(Runnable::run);
        super.visitEnd();
    }

    private MethodVisitor beginMethod(String name, String descriptor) {
        MethodVisitor method =
                super.visitMethod(ACC_PRIVATE | ACC_STATIC | ACC_SYNTHETIC, name, descriptor, null, null);
        method.visitCode();
        int slot = 0;
        for (Type argument : Type.getArgumentTypes(descriptor)) {
            method.visitVarInsn(argument.getOpcode(ILOAD), slot);
            slot += argument.getSize();
        }
        return method;
    }

    private static void endMethod(MethodVisitor method, int returnOpcode) {
        method.visitInsn(returnOpcode);
        method.visitMaxs(0, 0);
        method.visitEnd();
    }

    /** Adds a method that calls the target of a method reference such as {@code Instant::now}, and returns its handle. */
    private Handle bridge(Handle target) {
        boolean isConstructor = target.getTag() == H_NEWINVOKESPECIAL;
        String name = ADDED_METHOD + "bridge" + addedMethods.size();
        String descriptor = isConstructor ? "()L" + target.getOwner() + ";" : target.getDesc();
        addedMethods.add(() -> {
            MethodVisitor method = new MethodRewriter(beginMethod(name, descriptor));
            if (isConstructor) {
                method.visitTypeInsn(NEW, target.getOwner());
                method.visitInsn(DUP);
            }
            method.visitMethodInsn(
                    isConstructor ? INVOKESPECIAL : INVOKESTATIC,
                    target.getOwner(),
                    target.getName(),
                    target.getDesc(),
                    target.isInterface());
            endMethod(method, Type.getReturnType(descriptor).getOpcode(IRETURN));
        });
        return new Handle(H_INVOKESTATIC, className, name, descriptor, isInterface);
    }

    private final class MethodRewriter extends MethodVisitor {
        MethodRewriter(MethodVisitor next) {
            super(ASM9, next);
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean ofInterface) {
            String result = Type.getReturnType(descriptor).getDescriptor();
            switch (classify(owner, name, descriptor)) {
                case CURRENT_TIME_MILLIS -> callClock("currentTimeMillis", "(I)J");
                case NOW -> {
                    // The stack holds a time zone, or no argument.
                    callClock("system", descriptor.substring(0, descriptor.indexOf(')')) + "I)Ljava/time/Clock;");
                    super.visitMethodInsn(opcode, owner, name, "(Ljava/time/Clock;)" + result, ofInterface);
                }
                case NEW_DATE -> {
                    callClock("currentTimeMillis", "(I)J");
                    super.visitMethodInsn(opcode, owner, name, "(J)V", ofInterface);
                }
                case CLOCK_FACTORY -> {
                    super.visitMethodInsn(opcode, owner, name, descriptor, ofInterface);
                    callClock("shift", "(" + result + "I)" + result);
                }
                case COLLECTION_FACTORY -> {
                    super.visitMethodInsn(opcode, owner, name, descriptor, ofInterface);
                    super.visitLdcInsn(variation.order());
                    String collections = Type.getInternalName(ReorderedCollections.class);
                    super.visitMethodInsn(INVOKESTATIC, collections, "reorder", "(" + result + "I)" + result, false);
                }
                case OTHER -> super.visitMethodInsn(opcode, owner, name, descriptor, ofInterface);
            }
        }

        private void callClock(String name, String descriptor) {
            super.visitLdcInsn(variation.clockSteps());
            super.visitMethodInsn(INVOKESTATIC, CLOCK, name, descriptor, false);
        }

        @Override
        public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... arguments) {
            Object[] rewritten = arguments.clone();
            if (isLambda(bootstrap)) {
                Handle target = (Handle) arguments[1];
                // A serializable lambda, which has another bootstrap method, is looked up by the name of its target.
                if (bootstrap.getName().equals("metafactory")
                        && classify(target.getOwner(), target.getName(), target.getDesc()) != Call.OTHER) {
                    rewritten[1] = bridge(target);
                }
                String factory = factoryName(lambdas++);
                addedMethods.add(() -> {
                    MethodVisitor method = beginMethod(factory, descriptor);
                    method.visitInvokeDynamicInsn(name, descriptor, bootstrap, rewritten);
                    endMethod(method, ARETURN);
                });
            }
            super.visitInvokeDynamicInsn(name, descriptor, bootstrap, rewritten);
        }
    }
}
