package dev.huck.example.clone;

import dev.huck.example.clone.migrate.MigrationCli;

/** The main class of {@code bin/clone import}, {@code follow}, {@code promote} and {@code export}. */
public final class CloneMigration {
    private CloneMigration() {}

    /**
     * Runs one of the programs, and exits the process.
     *
     * @param arguments the program's name, followed by the options that {@code --help} lists
     */
    public static void main(String[] arguments) throws InterruptedException {
        MigrationCli.execute(arguments, () -> new CloneMachine().commands());
    }
}
