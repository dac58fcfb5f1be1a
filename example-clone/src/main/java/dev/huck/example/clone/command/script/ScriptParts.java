package dev.huck.example.clone.command.script;

import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.redis.ScriptEngine.Script;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The libraries and loaded scripts as named parts, which the shards exchange. */
public final class ScriptParts {
    private static final String LIBRARY_PART = "library ";

    private final ScriptCommands scripts;
    private final ReplicatedScriptCache cache;
    private final FunctionRegistry libraries;

    ScriptParts(ScriptCommands scripts, ReplicatedScriptCache cache, FunctionRegistry libraries) {
        this.scripts = scripts;
        this.cache = cache;
        this.libraries = libraries;
    }

    /** Names the libraries and then the loaded scripts, after their contents. */
    public Set<String> partNames() {
        Set<String> names = new LinkedHashSet<>();
        libraries.all().forEach(library -> names.add(partName(library)));
        names.addAll(cache.loaded().keySet());
        return names;
    }

    private static String partName(FunctionLibrary library) {
        return LIBRARY_PART + library.revision() + " " + library.code().name();
    }

    /** Returns the content of one of the {@link #partNames}. */
    public byte[] part(String name) {
        Script script = cache.loaded().get(name);
        return script != null
                ? script.source()
                : CapturedScripts.storedForm(libraries.all().stream()
                        .filter(library -> partName(library).equals(name))
                        .findAny()
                        .orElseThrow());
    }

    /**
     * Removes and adds libraries and loaded scripts.
     *
     * @param added the contents by name, as {@link #part} returns them
     * @param isFlushed whether the scripts of {@code EVAL} are removed too
     */
    public void updateParts(Set<String> removed, Map<String, byte[]> added, boolean isFlushed) throws IOException {
        List<FunctionLibrary> next = new ArrayList<>(libraries.all());
        next.removeIf(library -> removed.contains(partName(library)));
        for (Map.Entry<String, byte[]> part : added.entrySet()) {
            if (part.getKey().startsWith(LIBRARY_PART)) {
                byte[] stored = part.getValue();
                if (stored.length == 0 || (stored[0] != '#' && stored[0] != ScriptEngineLoader.CURRENT_REVISION)) {
                    throw CommandException.syntax();
                }
                next.add(scripts.storedLibrary(stored));
            }
        }
        libraries.add(next, true, true);
        if (isFlushed) {
            cache.clearEvaluated();
        }
        removed.forEach(cache::unload);
        added.forEach((name, source) -> {
            if (!name.startsWith(LIBRARY_PART)) {
                cache.load(new Script(ReplicatedScriptCache.name(source), source));
            }
        });
    }
}
