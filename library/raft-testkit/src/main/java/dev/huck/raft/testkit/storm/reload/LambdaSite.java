package dev.huck.raft.testkit.storm.reload;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.Handle;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/**
 * The place in a class file that creates a lambda or a method reference. The JDK does not tell the place of a lambda
 * object, so it is found by the lambda's type and captured values and, among equal suppliers, by watching a call.
 *
 * @param number the position among the lambdas of the class file
 * @param target the method that the lambda calls
 */
record LambdaSite(int number, Handle target) {
    private static final String MARKER = "$$Lambda";
    private static final Duration SAMPLING_TIMEOUT = Duration.ofSeconds(2);

    static boolean isLambda(Class<?> type) {
        return type.isHidden() && type.getName().contains(MARKER);
    }

    /** Returns the class whose code has created a lambda. */
    static Class<?> host(Class<?> lambda) throws ClassNotFoundException {
        return Class.forName(
                lambda.getName().substring(0, lambda.getName().indexOf(MARKER)), false, lambda.getClassLoader());
    }

    /** Returns the fields with a lambda's captured values. Their names end in their position. */
    static List<Field> captured(Class<?> lambda) {
        return Arrays.stream(lambda.getDeclaredFields())
                .filter(field -> !Modifier.isStatic(field.getModifiers()))
                .sorted(Comparator.comparingInt((Field field) -> field.getName().length())
                        .thenComparing(Field::getName))
                .toList();
    }

    static LambdaSite of(Object lambda) throws ReflectiveOperationException {
        Class<?> type = lambda.getClass();
        String descriptor = Type.getMethodDescriptor(
                Type.getType(type.getInterfaces()[0]),
                captured(type).stream()
                        .map(field -> Type.getType(field.getType()))
                        .toArray(Type[]::new));
        List<LambdaSite> sites = find(host(type), descriptor);
        if (sites.size() > 1 && lambda instanceof Supplier<?> supplier) {
            Object sample = supplier.get();
            String created = sample == null ? "" : Type.getInternalName(sample.getClass());
            sites.removeIf(site -> site.target.getTag() == Opcodes.H_NEWINVOKESPECIAL
                    && !site.target.getOwner().equals(created));
            LambdaSite seen = sites.size() > 1 ? sample(supplier, sites) : null;
            if (seen != null) {
                return seen;
            }
        }
        if (sites.size() != 1) {
            throw new ReflectiveOperationException(
                    "a lambda of " + host(type).getName() + " can't be told from the others: use a class instead");
        }
        return sites.get(0);
    }

    /** Returns the sites with a descriptor, one for each target. */
    private static List<LambdaSite> find(Class<?> host, String wanted) {
        List<LambdaSite> sites = new ArrayList<>();
        MethodVisitor finder = new MethodVisitor(Opcodes.ASM9) {
            private int lambdas;

            @Override
            public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... arguments) {
                if (CallRewriter.isLambda(bootstrap)) {
                    LambdaSite site = new LambdaSite(lambdas++, (Handle) arguments[1]);
                    if (descriptor.equals(wanted)
                            && sites.stream().noneMatch(other -> other.target.equals(site.target))) {
                        sites.add(site);
                    }
                }
            }
        };
        ClassVisitor methods = new ClassVisitor(Opcodes.ASM9) {
            @Override
            public MethodVisitor visitMethod(
                    int access, String name, String descriptor, String signature, String[] thrown) {
                return finder;
            }
        };
        new ClassReader(ProgramClasses.classFile(host)).accept(methods, ClassReader.SKIP_DEBUG);
        return sites;
    }

    /** Calls a supplier until another thread has seen its target on the stack; returns null after a timeout. */
    private static @Nullable LambdaSite sample(Supplier<?> supplier, List<LambdaSite> sites) {
        Thread caller = Thread.currentThread();
        CompletableFuture<@Nullable LambdaSite> seen = new CompletableFuture<>();
        Thread sampler = new Thread(
                () -> {
                    while (!seen.isDone()) {
                        StackTraceElement frame = calledFrame(caller.getStackTrace());
                        List<LambdaSite> matches = sites.stream()
                                .filter(site -> frame != null && site.isTarget(frame))
                                .toList();
                        if (matches.size() == 1) {
                            seen.complete(matches.get(0));
                        }
                    }
                },
                "huck-storm-sampler");
        sampler.setDaemon(true);
        sampler.start();
        try {
            // The array keeps the compiler from removing the calls.
            @Nullable Object[] results = new Object[1];
            long deadline = System.nanoTime() + SAMPLING_TIMEOUT.toNanos();
            while (!seen.isDone() && System.nanoTime() - deadline < 0) {
                callSampled(supplier, results);
            }
        } finally {
            seen.complete(null);
        }
        return seen.join();
    }

    private static void callSampled(Supplier<?> supplier, @Nullable Object[] results) {
        results[0] = supplier.get();
    }

    /** Returns the frame of the method that the lambda has called; null if there is none. */
    private static @Nullable StackTraceElement calledFrame(StackTraceElement[] stack) {
        StackTraceElement inner = null;
        for (StackTraceElement frame : stack) {
            if (frame.getClassName().equals(LambdaSite.class.getName())) {
                return frame.getMethodName().equals("callSampled") ? inner : null;
            }
            inner = frame.getClassName().contains(MARKER) ? inner : frame;
        }
        return null;
    }

    private boolean isTarget(StackTraceElement frame) {
        boolean mayBeOverridden =
                target.getTag() == Opcodes.H_INVOKEVIRTUAL || target.getTag() == Opcodes.H_INVOKEINTERFACE;
        return frame.getMethodName().equals(target.getName())
                && (mayBeOverridden
                        || frame.getClassName().equals(target.getOwner().replace('/', '.')));
    }
}
