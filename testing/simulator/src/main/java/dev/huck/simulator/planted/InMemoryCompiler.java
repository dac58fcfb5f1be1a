package dev.huck.simulator.planted;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.StringWriter;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.tools.FileObject;
import javax.tools.ForwardingJavaFileManager;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileManager;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;

/** Compiles sources in memory. */
final class InMemoryCompiler {
    /** The source of JSpecify's annotation, which is declared here because its library may be missing at run time. */
    private static final String NULLABLE = "package org.jspecify.annotations;"
            + " @java.lang.annotation.Target({java.lang.annotation.ElementType.TYPE_USE}) public @interface Nullable {}";

    private InMemoryCompiler() {}

    /**
     * Compiles Java sources without writing any file.
     *
     * @param sources the source texts by path, such as {@code a/b/C.java}
     * @param classPath the class path of the classes that the sources use
     * @return class files by binary name
     */
    static Map<String, byte[]> compile(Map<String, String> sources, String classPath) throws IOException {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        if (compiler == null) {
            throw new IllegalStateException("planting bugs needs a JDK, not a JRE: there is no compiler here");
        }
        List<JavaFileObject> units = new ArrayList<>();
        sources.forEach((path, content) -> units.add(new StringSourceFile(path, content)));
        units.add(new StringSourceFile("org/jspecify/annotations/Nullable.java", NULLABLE));
        StringWriter messages = new StringWriter();
        try (InMemoryFileManager output = new InMemoryFileManager(compiler.getStandardFileManager(null, null, null))) {
            List<String> options = List.of("-proc:none", "-nowarn", "--release", "17", "-cp", classPath);
            if (!compiler.getTask(messages, output, null, options, null, units).call()) {
                throw new IllegalStateException("the planted bug does not compile:\n" + messages);
            }
            return output.classes();
        }
    }

    private static final class StringSourceFile extends SimpleJavaFileObject {
        private final String content;

        StringSourceFile(String path, String content) {
            super(URI.create("memory:///" + path), Kind.SOURCE);
            this.content = content;
        }

        @Override
        public CharSequence getCharContent(boolean ignoreEncodingErrors) {
            return content;
        }
    }

    private static final class InMemoryFileManager extends ForwardingJavaFileManager<JavaFileManager> {
        private final Map<String, ByteArrayOutputStream> written = new HashMap<>();

        InMemoryFileManager(JavaFileManager manager) {
            super(manager);
        }

        @Override
        public JavaFileObject getJavaFileForOutput(
                Location location, String className, JavaFileObject.Kind kind, FileObject sibling) {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            written.put(className, bytes);
            return new SimpleJavaFileObject(URI.create("memory:///" + className.replace('.', '/') + ".class"), kind) {
                @Override
                public OutputStream openOutputStream() {
                    return bytes;
                }
            };
        }

        Map<String, byte[]> classes() {
            Map<String, byte[]> classes = new HashMap<>();
            written.forEach((name, bytes) -> classes.put(name, bytes.toByteArray()));
            return classes;
        }
    }
}
