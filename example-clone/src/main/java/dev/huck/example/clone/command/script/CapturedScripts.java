package dev.huck.example.clone.command.script;

import dev.huck.raft.api.StateChecksum;
import java.io.DataOutput;
import java.io.IOException;
import java.util.List;

/**
 * A copy of the cached scripts and the function libraries, for a snapshot.
 *
 * @param stored the source of each library; unless the legacy engine has loaded it, its first byte, which is always
 *     {@code #}, is replaced by the engine's revision
 */
public record CapturedScripts(ReplicatedScriptCache.CapturedScriptCache cache, List<byte[]> stored) {
    /** Returns the source of each library. */
    public List<byte[]> libraries() {
        return stored.stream().map(each -> withFirstByte(each, '#')).toList();
    }

    /** Adds the scripts and libraries, without their order. */
    public void addTo(StateChecksum checksum) {
        cache.loaded().forEach(checksum.part("loaded scripts")::add);
        cache.evaluated().forEach(checksum.part("scripts of EVAL")::add);
        stored.forEach(checksum.part("functions")::add);
    }

    /**
     * Writes the snapshot section that follows the keys. An empty last section is omitted, as 1.0.0 omits it.
     */
    public void write(DataOutput out, boolean hasLaterSection) throws IOException {
        if (hasLaterSection || !cache.isEmpty() || !stored.isEmpty()) {
            cache.write(out);
            ReplicatedScriptCache.write(stored, out);
        }
    }

    /** Returns the form in which a library is stored. */
    static byte[] storedForm(FunctionLibrary library) {
        return library.revision() == ScriptEngineLoader.LEGACY_REVISION
                ? library.source()
                : withFirstByte(library.source(), library.revision());
    }

    static byte[] withFirstByte(byte[] source, int first) {
        byte[] changed = source.clone();
        changed[0] = (byte) first;
        return changed;
    }
}
