package dev.huck.log.lmdb;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Provides LMDB's native library before lmdbjava looks for it. By default lmdbjava unpacks a new copy into the
 * temporary folder at each start, and a killed process leaves that copy behind. This class unpacks the library once,
 * into the store's own directory, where other users can't replace it.
 */
final class LmdbLibraryLoader {
    private static final String LIBRARY_PROPERTY = "lmdbjava.native.lib";

    private static final String JFFI_DIR_PROPERTY = "jffi.extract.dir";
    private static final String LMDBJAVA_DIR_PROPERTY = "lmdbjava.extract.dir";

    /**
     * The library path that this class has set. The file may be gone if a damaged log was moved away before LMDB was
     * first used.
     */
    private static @Nullable String unpackedLibrary;

    private LmdbLibraryLoader() {}

    /**
     * Sets the properties that tell lmdbjava and jffi where to find their libraries. Only has an effect before the
     * first use of lmdbjava or jffi. The user's settings take precedence.
     */
    static synchronized void prepare(Path directory) throws IOException {
        // Otherwise jffi uses sun.misc.Unsafe, which newer JDKs warn about and later ones will refuse.
        setIfAbsent("jffi.unsafe.disabled", "true");
        // jffi unpacks its own library into the temporary folder, which may be mounted noexec or not be writable.
        if (System.getProperty(JFFI_DIR_PROPERTY) == null
                && !allowsExecution(tempDirectory())
                && allowsExecution(directory)) {
            System.setProperty(JFFI_DIR_PROPERTY, directory.toString());
        }
        boolean chosen = isLibraryConfigured(System.getProperty(LIBRARY_PROPERTY))
                || System.getProperty("lmdbjava.embedded.lib") != null
                || System.getProperty(LMDBJAVA_DIR_PROPERTY) != null
                || (!allowsExecution(directory)
                        && allowsExecution(tempDirectory())); // lmdbjava then uses the temporary folder.
        String name = libraryName(System.getProperty("os.name", ""), System.getProperty("os.arch", ""));
        if (!chosen && name != null) {
            byte[] content = content(name);
            if (content != null) {
                Path file = directory.resolve("liblmdb-" + name);
                unpack(file, content);
                System.setProperty(LIBRARY_PROPERTY, file.toString());
                unpackedLibrary = file.toString();
            }
        }
    }

    private static Path tempDirectory() {
        return Path.of(System.getProperty("java.io.tmpdir", "/tmp"));
    }

    /**
     * Whether a library can be written to a directory and loaded from there. This fails if the file system is mounted
     * {@code noexec}.
     */
    private static boolean allowsExecution(Path directory) {
        Path probe = null;
        try {
            if (!directory.getFileSystem().supportedFileAttributeViews().contains("posix")) {
                return true;
            }
            probe = Files.createTempFile(
                    directory,
                    "huck",
                    ".probe",
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            return Files.isExecutable(probe);
        } catch (IOException e) {
            return false;
        } finally {
            delete(probe);
        }
    }

    private static void delete(@Nullable Path probe) {
        try {
            if (probe != null) {
                Files.delete(probe);
            }
        } catch (IOException e) {
            // A leftover probe file is empty and harmless.
        }
    }

    /** Returns a one-line message that tells the user why the native libraries could not be loaded, and what to do. */
    static String loadFailureMessage(Path directory, Throwable cause) {
        boolean nowhere = !allowsExecution(directory) && !allowsExecution(tempDirectory());
        String why = nowhere
                ? "neither " + directory + " nor " + tempDirectory() + " allows running it (probably mounted noexec)"
                : String.valueOf(cause.getMessage()).lines().findFirst().orElse("");
        return "LMDB's native library can't be loaded: " + why + ". Start the JVM with -D" + JFFI_DIR_PROPERTY
                + "=DIR -D" + LMDBJAVA_DIR_PROPERTY + "=DIR, where DIR is a directory on a file system without noexec";
    }

    private static boolean isLibraryConfigured(@Nullable String library) {
        return library != null && !(library.equals(unpackedLibrary) && !Files.exists(Path.of(library)));
    }

    /** Returns the name of the native library for an operating system and architecture, or null if none is shipped. */
    static @Nullable String libraryName(String os, String architecture) {
        String arch = switch (architecture) {
            case "amd64", "x86_64" -> "x86_64";
            case "aarch64", "arm64" -> "aarch64";
            default -> null;
        };
        String system = os.toLowerCase(Locale.ROOT);
        if (arch == null) {
            return null;
        }
        if (system.startsWith("linux")) {
            return arch + "-linux-gnu.so";
        }
        return system.startsWith("mac os") ? arch + "-macos-none.so" : null;
    }

    private static byte @Nullable [] content(String name) throws IOException {
        try (InputStream in = LmdbLibraryLoader.class.getResourceAsStream("/org/lmdbjava/native/" + name)) {
            return in == null ? null : in.readAllBytes();
        }
    }

    /**
     * Writes the library unless it is up to date. A different version is renamed into place and never written over the
     * old file, which a running process may have loaded.
     */
    static void unpack(Path file, byte[] content) throws IOException {
        if (Files.isRegularFile(file) && Arrays.equals(Files.readAllBytes(file), content)) {
            return;
        }
        Path fresh = file.resolveSibling(file.getFileName() + ".new");
        Files.write(fresh, content);
        Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }

    private static void setIfAbsent(String property, String value) {
        if (System.getProperty(property) == null) {
            System.setProperty(property, value);
        }
    }
}
