package dev.huck.json;

import dev.huck.json.ProgramCode.Body;
import java.util.Collection;
import java.util.stream.Stream;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Label;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.MethodNode;

/** Hashes code without its debug information, so that a comment or a renamed variable changes nothing. */
final class CodeFingerprint {
    private static final ClassValue<Long> CONSTRUCTORS = new ClassValue<>() {
        @Override
        protected Long computeValue(Class<?> state) {
            ProgramCode code = new ProgramCode(state);
            return of(code.reachableFrom(code.superclasses(Type.getInternalName(state)).stream()
                    .flatMap(type -> type.methods.stream().map(method -> new Body(type, method)))
                    .filter(body -> body.method().name.equals("<init>"))
                    .toList()));
        }
    };

    private CodeFingerprint() {}

    /** Covers the code that a state's constructors reach, which includes the functions of its indexes; 0 if that code can't be read. */
    static long ofConstructors(Class<?> state) {
        return CONSTRUCTORS.get(state);
    }

    /** Covers some methods, and the initializers of their classes' constants. */
    static long of(Collection<Body> bodies) {
        Stream<MethodNode> initializers = bodies.stream()
                .map(Body::owner)
                .distinct()
                .flatMap(type -> type.methods.stream())
                .filter(method -> method.name.equals("<clinit>"));
        return Stream.concat(bodies.stream().map(Body::method), initializers)
                .mapToLong(CodeFingerprint::of)
                .sum();
    }

    private static long of(MethodNode method) {
        ClassWriter file = new ClassWriter(0);
        MethodVisitor code =
                new MethodVisitor(Opcodes.ASM9, file.visitMethod(0, method.name, method.desc, null, null)) {
                    @Override
                    public void visitLineNumber(int line, Label start) {}
                };
        method.instructions.resetLabels();
        method.tryCatchBlocks.forEach(block -> block.accept(code));
        method.instructions.accept(code);
        byte[] bytes = file.toByteArray();
        return Hashes.of(bytes, 0, bytes.length);
    }
}
