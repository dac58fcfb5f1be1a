package dev.huck.json;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Emits;
import dev.huck.raft.api.Read;
import dev.huck.raft.api.Write;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The checked methods of a typed service, which nodes and proxies share. */
final class ServiceInterface {
    private static final ClassValue<ServiceInterface> CACHE = new ClassValue<>() {
        @Override
        protected ServiceInterface computeValue(Class<?> type) {
            return new ServiceInterface(type);
        }
    };

    private final Map<String, ServiceMethod> byCommand = new HashMap<>();
    private final Map<Method, ServiceMethod> byMethod = new HashMap<>();
    private final int oldestVersion;
    private final int callerSince;
    private final @Nullable ServiceEvents events;
    private @Nullable Command afterRecovery;

    private final Class<?> type;

    private ServiceInterface(Class<?> type) {
        this.type = type;
        if (!type.isInterface() || type.isSealed()) {
            throw new IllegalArgumentException(type.getName() + " must be an interface that is not sealed");
        }
        oldestVersion = SinceModule.since(type);
        KnowsCaller knowsCaller = type.getAnnotation(KnowsCaller.class);
        if (knowsCaller != null && knowsCaller.since() < 1) {
            throw new IllegalArgumentException("@KnowsCaller needs a version of 1 or more at " + type.getName());
        }
        callerSince = knowsCaller == null ? 0 : knowsCaller.since();
        events = eventsOf(type);
        Method[] methods = type.getMethods();
        Arrays.sort(methods, Comparator.comparing(Method::toString));
        for (Method method : methods) {
            try {
                add(type, method);
            } catch (IllegalArgumentException e) {
                throw unsupported(type, method.getName(), e);
            }
        }
        if (byCommand.isEmpty()) {
            throw new IllegalArgumentException(type.getName() + " has no method that is marked @Write or @Read");
        }
    }

    /**
     * Returns the methods of an interface.
     *
     * @throws IllegalArgumentException if a method can't be supported; the message names the method
     */
    static ServiceInterface of(Class<?> type) {
        return CACHE.get(type);
    }

    /** Like {@link #of}, but also checks that a node can serve the methods with its kind of state. */
    static ServiceInterface served(Class<?> type, boolean isOnDisk) {
        ServiceInterface service = of(type);
        for (ServiceMethod method : service.methods()) {
            try {
                method.checkState(isOnDisk);
            } catch (IllegalArgumentException e) {
                throw unsupported(type, method.javaName(), e);
            }
        }
        return service;
    }

    private static @Nullable ServiceEvents eventsOf(Class<?> type) {
        Emits emits = type.getAnnotation(Emits.class);
        try {
            return emits == null ? null : ServiceEvents.of(emits);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "@Emits of " + type.getSimpleName() + " is not supported: " + e.getMessage(), e);
        }
    }

    private static IllegalArgumentException unsupported(Class<?> type, String method, IllegalArgumentException reason) {
        return new IllegalArgumentException(
                type.getSimpleName() + "." + method + " is not supported: " + reason.getMessage(), reason);
    }

    Class<?> type() {
        return type;
    }

    private void add(Class<?> type, Method method) {
        boolean isWrite = method.isAnnotationPresent(Write.class);
        boolean isRead = method.isAnnotationPresent(Read.class);
        boolean isAfterRecovery = method.isAnnotationPresent(AfterRecovery.class);
        boolean hasBody = !Modifier.isAbstract(method.getModifiers()) || KotlinFunction.defaultBody(method) != null;
        boolean isGenerated = method.isBridge() || (method.isSynthetic() && Modifier.isStatic(method.getModifiers()));
        if (isGenerated || (!isWrite && !isRead && !isAfterRecovery && hasBody)) {
            return;
        }
        if (isWrite == isRead || Modifier.isStatic(method.getModifiers())) {
            throw new IllegalArgumentException("it must be an instance method with either @Write or @Read");
        }
        ServiceMethod checked = new ServiceMethod(type, method);
        for (String name : checked.names()) {
            if (byCommand.put(name, checked) != null) {
                throw new IllegalArgumentException(
                        "another method is the command '" + name + "' too: rename one of the methods");
            }
        }
        byMethod.put(method, checked);
        if (isAfterRecovery) {
            if (!checked.isInternal() || !checked.arity().accepts(0) || afterRecovery != null) {
                throw new IllegalArgumentException(
                        "@AfterRecovery belongs on one @Write(internal = true) method without parameters");
            }
            afterRecovery = Command.of(checked.name());
        }
    }

    /** Returns the call of the {@link AfterRecovery} method; empty if a version has no such method. */
    Optional<Command> afterRecovery(int version) {
        return Optional.ofNullable(afterRecovery)
                .filter(call -> Objects.requireNonNull(find(call)).since() <= version);
    }

    boolean isRecovery(ServiceMethod method) {
        return afterRecovery != null && method.name().equals(afterRecovery.name());
    }

    /** Whether a command is the very object that {@link #afterRecovery} has given to the node, which no client can send. */
    @SuppressWarnings("ReferenceEquality") // An equal command of a client must be refused.
    boolean isRecoveryByNode(Command command) {
        return command == afterRecovery;
    }

    /** Returns the version from which writes know their callers; 0 without {@link KnowsCaller}. */
    int callerSince() {
        return callerSince;
    }

    /** Returns null without {@link Emits}. */
    @Nullable
    ServiceEvents events() {
        return events;
    }

    /** Returns the methods, sorted by name. */
    Collection<ServiceMethod> methods() {
        return new TreeMap<>(byCommand).values().stream().distinct().toList();
    }

    @Nullable
    ServiceMethod find(Command command) {
        return byCommand.get(command.name());
    }

    @Nullable
    ServiceMethod find(Method method) {
        return byMethod.get(method);
    }

    /** Returns the oldest version that the interface supports. */
    int oldestVersion() {
        return oldestVersion;
    }

    /** Returns the newest version that the interface names. */
    int newestVersion() {
        int annotated = Math.max(callerSince, events == null ? 0 : events.newestVersion());
        return methods().stream()
                .mapToInt(ServiceMethod::newestVersion)
                .reduce(Math.max(oldestVersion, annotated), Math::max);
    }
}
