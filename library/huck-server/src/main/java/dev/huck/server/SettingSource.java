package dev.huck.server;

/** Where a setting's value comes from. Later constants take precedence over earlier ones. */
enum SettingSource {
    /** The configuration file. */
    FILE,
    /** An environment variable. */
    ENVIRONMENT,
    /** The command line. */
    COMMAND_LINE
}
