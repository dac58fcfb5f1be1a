package dev.huck.json;

/**
 * Lets the state of {@link Machines#json}, or the implementation of a {@linkplain Machines#of typed service}, rebuild its
 * {@code transient} fields, such as an index. Snapshots do not contain those fields.
 */
public interface RestoreListener {
    /**
     * Called when all saved fields have their values: once when the state machine is created, and again after it has
     * loaded a snapshot. Discard the old content of the {@code transient} fields, also in nested objects, and derive the
     * new content from the saved fields. Do not change a saved field, because nodes restore at different times.
     */
    void afterRestore();
}
