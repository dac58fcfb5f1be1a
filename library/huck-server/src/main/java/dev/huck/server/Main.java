package dev.huck.server;

import dev.huck.raft.api.Machine;
import java.lang.reflect.InvocationTargetException;
import java.util.Arrays;

/** The main class of {@code bin/huck-server}, which runs a state machine or a program from a jar on the class path. */
final class Main {
    private Main() {}

    /**
     * Runs a node until the process is stopped.
     *
     * @param arguments a class name, followed by options. The class either is a state machine with a public no-argument
     *     constructor, or has a {@code main} method
     */
    public static void main(String[] arguments) {
        try {
            if (arguments.length == 0 || arguments[0].startsWith("-")) {
                throw new UsageException("the first argument must be the class of your program or state machine, as in:"
                        + " huck-server com.example.Tickets --help");
            }
            Class<?> type = find(arguments[0]);
            String[] rest = Arrays.copyOfRange(arguments, 1, arguments.length);
            if (Machine.class.isAssignableFrom(type)) {
                create(type);
                HuckServer.of(type.getSimpleName(), () -> create(type)).run(rest);
            } else {
                runMain(type, rest);
            }
        } catch (UsageException e) {
            System.err.println("huck-server: " + e.getMessage());
            System.exit(ServerRunner.USAGE_ERROR);
        }
    }

    private static Class<?> find(String name) {
        try {
            return Class.forName(name);
        } catch (ClassNotFoundException | LinkageError e) {
            throw new UsageException("can't find the class " + name + ": put its jar into the folder lib (" + e + ")");
        }
    }

    private static Machine create(Class<?> type) {
        try {
            return type.asSubclass(Machine.class).getConstructor().newInstance();
        } catch (NoSuchMethodException e) {
            throw new UsageException(type.getName() + " has no public constructor without parameters");
        } catch (ReflectiveOperationException e) {
            throw new UsageException(
                    "can't create a " + type.getName() + ": " + (e.getCause() == null ? e : e.getCause()));
        }
    }

    private static void runMain(Class<?> type, String[] arguments) {
        try {
            type.getMethod("main", String[].class).invoke(null, (Object) arguments);
        } catch (InvocationTargetException e) {
            throw new IllegalStateException(type.getName() + " failed", e.getCause());
        } catch (ReflectiveOperationException e) {
            throw new UsageException(type.getName() + " is neither a " + Machine.class.getName()
                    + " nor a public class with a main method");
        }
    }
}
