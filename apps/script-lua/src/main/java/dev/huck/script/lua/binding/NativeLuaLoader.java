package dev.huck.script.lua.binding;

import com.badlogic.gdx.utils.Os;
import com.badlogic.gdx.utils.SharedLibraryLoader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import party.iroiro.luajava.lua51.Lua51;

/**
 * Loads Lua's native library before luajava tries to. luajava cannot find the library on a module path, and would load
 * it from a folder whose name other users of the computer can predict.
 */
public final class NativeLuaLoader {
    private static boolean isLoaded;

    private NativeLuaLoader() {}

    /** Opens a new Lua state, and loads the native library on the first call. */
    public static synchronized Lua51 open() throws IOException {
        if (isLoaded) {
            return new Lua51();
        }
        String name = new SharedLibraryLoader().mapLibraryName("lua51");
        Os os = SharedLibraryLoader.os;
        try {
            load(name);
            // On iOS libraries are linked statically, so luajava skips its own loading.
            SharedLibraryLoader.os = Os.IOS;
            Lua51 lua = new Lua51();
            isLoaded = true;
            return lua;
        } catch (LinkageError e) {
            throw new IOException("Lua's native library " + name + " can't be loaded: " + reason(e), e);
        } finally {
            SharedLibraryLoader.os = os;
        }
    }

    private static @Nullable String reason(Throwable error) {
        Throwable cause = error;
        while (cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause.getMessage();
    }

    private static void load(String name) throws IOException {
        // Only the current user can access this temporary folder.
        Path folder = Files.createTempDirectory("huck-lua");
        Path file = folder.resolve(name);
        try (InputStream in = NativeLuaLoader.class.getResourceAsStream("/" + name)) {
            if (in == null) {
                throw new IOException("there is no Lua for this system: " + name);
            }
            Files.copy(in, file);
            System.load(file.toString());
        } finally {
            delete(file);
            delete(folder);
        }
    }

    /**
     * Deletes a file whose library is already loaded into memory. Only Windows refuses that, so there it is deleted on
     * exit.
     */
    private static void delete(Path path) {
        try {
            Files.deleteIfExists(path);
        } catch (IOException e) {
            path.toFile().deleteOnExit();
        }
    }
}
