package dev.huck.bench.report;

import java.nio.file.Path;

/** Paths in the project's checkout, whose location the launcher script passes as {@code huck.home}. */
public final class ProjectPaths {
    /** The project's folder. */
    public static final Path FOLDER =
            Path.of(System.getProperty("huck.home", ".")).toAbsolutePath().normalize();
    /** The results folder, with a subfolder for each measured commit. */
    public static final Path RESULTS = FOLDER.resolve(Path.of("target", "bench"));

    private ProjectPaths() {}
}
