package dev.huck.raft.api.spi;

/**
 * A setting of the process that can be changed at run time, for {@code CONFIG GET} and {@code CONFIG SET}. Found by
 * {@link java.util.ServiceLoader}, or provided by the {@link Transport}. Thread-safe.
 */
public interface LiveSetting {

    /**
     * The setting's name, which is the name in Redis's configuration file if Redis has this setting.
     *
     * @return the name, in lower case
     */
    String name();

    /**
     * The setting's current value.
     *
     * @return the value as text
     */
    String value();

    /**
     * Validates a new value without applying it. One command may change several settings, and changes none of them if
     * one value is invalid.
     *
     * @param text the new value, as a client sent it
     * @return an action that applies the value and does not fail
     * @throws IllegalArgumentException if the value is invalid; the message says what is allowed
     */
    Runnable change(String text);
}
