package dev.huck.json;

import org.slf4j.LoggerFactory;

/**
 * Notices that a typed service applies writes although no node has asked for its schema. That happens behind a wrapper with a
 * command table of its own, through which the node can't find the service. There is one instance for each class of
 * implementation, because a node asks only some of its state machines. Thread-safe.
 */
final class SchemaUse {
    private static final ClassValue<SchemaUse> BY_CLASS = new ClassValue<>() {
        @Override
        protected SchemaUse computeValue(Class<?> implementation) {
            return new SchemaUse(implementation.getName());
        }
    };

    private final String implementation;
    private volatile boolean needsWarning = true;

    private SchemaUse(String implementation) {
        this.implementation = implementation;
    }

    static SchemaUse of(Class<?> implementation) {
        return BY_CLASS.get(implementation);
    }

    void onRequested() {
        if (needsWarning) {
            needsWarning = false;
        }
    }

    void warnIfUnused() {
        if (needsWarning) {
            needsWarning = false;
            LoggerFactory.getLogger(SchemaUse.class)
                    .warn(
                            "a wrapper hides the typed service {} from the node, so an incompatible change of the service is not refused:"
                                    + " let the wrapper extend ForwardingMachine",
                            implementation);
        }
    }
}
