package dev.huck.example.clone.command.script;

import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.redis.ScriptEngine.Function;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The loaded function libraries, indexed by library name and by function name. */
final class FunctionRegistry {
    private Map<String, FunctionLibrary> byName = new TreeMap<>();
    private Map<String, FunctionLibrary> byFunction = new HashMap<>();

    /** Returns all libraries, ordered by name. */
    Collection<FunctionLibrary> all() {
        return Collections.unmodifiableCollection(byName.values());
    }

    @Nullable
    FunctionLibrary withFunction(String function) {
        return byFunction.get(key(function));
    }

    private static String key(String function) {
        return function.toLowerCase(Locale.ROOT);
    }

    /** Throws if a library with this name exists and may not be replaced. */
    void check(String name, boolean replaces) {
        if (!replaces && byName.containsKey(name)) {
            throw new CommandException("ERR Library '" + name + "' already exists");
        }
    }

    /**
     * Adds libraries atomically: if this method throws, no library is added.
     *
     * @param replaces whether a library may replace an existing library of the same name
     * @param flushesFirst whether all existing libraries are removed first
     * @throws CommandException if a library name or function name is already in use
     */
    void add(List<FunctionLibrary> more, boolean replaces, boolean flushesFirst) {
        if (!flushesFirst && more.size() == 1 && isNew(more.get(0))) { // This case needs no copy of all libraries.
            FunctionLibrary library = more.get(0);
            byName.put(library.name(), library);
            library.functions().forEach(function -> byFunction.put(key(function.name()), library));
            return;
        }
        Map<String, FunctionLibrary> libraries = flushesFirst ? new TreeMap<>() : new TreeMap<>(byName);
        for (FunctionLibrary library : more) {
            if (libraries.put(library.name(), library) != null && !replaces) {
                throw new CommandException("ERR Library " + library.name() + " already exists");
            }
        }
        Map<String, FunctionLibrary> functions = new HashMap<>();
        for (FunctionLibrary library : libraries.values()) {
            for (Function function : library.functions()) {
                if (functions.put(key(function.name()), library) != null) {
                    throw new CommandException("ERR Function " + function.name() + " already exists");
                }
            }
        }
        byName = libraries;
        byFunction = functions;
    }

    /** Whether the names of a library and its functions are all distinct and unused. */
    private boolean isNew(FunctionLibrary library) {
        Set<String> names = new HashSet<>();
        for (Function function : library.functions()) {
            if (!names.add(key(function.name())) || withFunction(function.name()) != null) {
                return false;
            }
        }
        return !byName.containsKey(library.name());
    }

    /** Removes a library. Returns false if no library has that name. */
    boolean remove(String name) {
        FunctionLibrary removed = byName.remove(name);
        if (removed != null) {
            removed.functions().forEach(function -> byFunction.remove(key(function.name())));
        }
        return removed != null;
    }

    /** Gives each of the two registries the other's libraries. */
    void exchange(FunctionRegistry other) {
        Map<String, FunctionLibrary> names = byName;
        Map<String, FunctionLibrary> functions = byFunction;
        byName = other.byName;
        byFunction = other.byFunction;
        other.byName = names;
        other.byFunction = functions;
    }

    void clear() {
        byName.clear();
        byFunction.clear();
    }
}
