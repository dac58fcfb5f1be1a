package dev.huck.server;

/** Where a setting was made. Later ones take precedence. */
enum Source {
    /** The configuration file. */
    FILE,
    /** An environment variable. */
    ENVIRONMENT,
    /** The command line. */
    COMMAND_LINE
}
