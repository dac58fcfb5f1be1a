package dev.huck.harness;

import java.nio.file.Path;

/**
 * Resolves paths against the repository root, which the build and the launchers pass in the system property
 * {@code huck.home}.
 */
public final class RepositoryPaths {
    private RepositoryPaths() {}

    /** Returns the absolute path of the repository root. */
    public static Path root() {
        String home = System.getProperty("huck.home");
        if (home == null) {
            throw new IllegalStateException("set the system property huck.home to the root of the repository");
        }
        return Path.of(home).toAbsolutePath().normalize();
    }

    /** The absolute path of a file of the repository, such as {@code docs/README.md}. */
    public static Path resolve(String path) {
        return root().resolve(path);
    }

    /** Returns the path of the named launcher script in {@code bin}. */
    public static Path bin(String name) {
        return resolve("bin").resolve(name);
    }
}
