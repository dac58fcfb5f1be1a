package dev.huck.script.lua;

import com.badlogic.gdx.utils.Os;
import com.badlogic.gdx.utils.SharedLibraryLoader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import party.iroiro.luajava.lua51.Lua51;

/**
 * Provides Lua's native library before luajava looks for it. That can't find it on a module path, and would load it from a
 * folder whose name other users of the computer know.
 */
final class Library {
    private static boolean isLoaded;

    private Library() {}

    /** Opens a new Lua. */
    static synchronized Lua51 open() throws IOException {
        if (isLoaded) {
            return new Lua51();
        }
        String name = new SharedLibraryLoader().mapLibraryName("lua51");
        Os os = SharedLibraryLoader.os;
        try {
            load(name);
            SharedLibraryLoader.os = Os.IOS; // There, a library is a part of the program: nothing is left to load.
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
        // Only this user may enter the folder.
        Path folder = Files.createTempDirectory("huck-lua");
        Path file = folder.resolve(name);
        try (InputStream in = Library.class.getResourceAsStream("/" + name)) {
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

    /** What is loaded stays in memory. Only Windows refuses. */
    private static void delete(Path path) {
        try {
            Files.deleteIfExists(path);
        } catch (IOException e) {
            path.toFile().deleteOnExit();
        }
    }
}
