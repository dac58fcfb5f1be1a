package dev.huck.javac;

import static javax.tools.StandardLocation.ANNOTATION_PROCESSOR_PATH;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import org.codehaus.plexus.compiler.javac.InProcessCompiler;
import org.codehaus.plexus.compiler.javac.JavacCompiler;
import org.codehaus.plexus.compiler.javac.JavaxToolsCompiler;
import org.jspecify.annotations.Nullable;

/**
 * Runs javac with one class loader for each processor path. Plain javac creates a class loader for each compilation, so
 * the JVM would load, interpret and compile Error Prone twice for each module.
 */
public final class CachingJavac extends JavacCompiler {
    private static final Map<List<Path>, ClassLoader> LOADERS = new ConcurrentHashMap<>();

    @Override
    protected InProcessCompiler inProcessCompiler() {
        return new JavaxToolsCompiler() {
            @Override
            protected JavaCompiler newJavaCompiler() {
                return withCache(super.newJavaCompiler());
            }
        };
    }

    private static JavaCompiler withCache(JavaCompiler javac) {
        return proxy(JavaCompiler.class, (self, method, arguments) -> {
            Object result = forward(javac, method, arguments);
            return result instanceof StandardJavaFileManager files ? withCache(files) : result;
        });
    }

    private static StandardJavaFileManager withCache(StandardJavaFileManager files) {
        return proxy(StandardJavaFileManager.class, (self, method, arguments) -> {
            if (method.getName().equals("getClassLoader") && arguments[0] == ANNOTATION_PROCESSOR_PATH) {
                return processorLoader(files);
            }
            return forward(files, method, arguments);
        });
    }

    private static ClassLoader processorLoader(StandardJavaFileManager files) {
        List<Path> jars = new ArrayList<>();
        files.getLocationAsPaths(ANNOTATION_PROCESSOR_PATH).forEach(jars::add);
        ClassLoader cached = LOADERS.computeIfAbsent(jars, key -> files.getClassLoader(ANNOTATION_PROCESSOR_PATH));
        // javac would close the cached loader, so it gets a child that is not Closeable.
        return new ClassLoader(cached) {};
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(CachingJavac.class.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private static @Nullable Object forward(Object target, Method method, Object @Nullable [] arguments)
            throws Throwable {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getTargetException();
        }
    }
}
