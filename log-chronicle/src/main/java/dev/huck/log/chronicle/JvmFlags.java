package dev.huck.log.chronicle;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks the JVM flags that Chronicle needs, before its first class is used. Without the flags, Chronicle fails with
 * unrelated errors, or treats the queue as read-only and reports that only in its own log.
 */
final class JvmFlags {
    private static final String CHRONICLE_CLASS = "net.openhft.chronicle.core.Jvm";

    private JvmFlags() {}

    /**
     * Disables Chronicle's usage analytics, its advertisements in the log, and its disk monitor thread, unless the user
     * has configured them.
     */
    static void disableOptionalFeatures() {
        setIfAbsent("chronicle.analytics.disable");
        setIfAbsent("chronicle.announcer.disable");
        setIfAbsent("chronicle.disk.monitor.disable");
    }

    private static void setIfAbsent(String property) {
        if (System.getProperty(property) == null) {
            System.setProperty(property, "true");
        }
    }

    /**
     * Checks that the JVM was started with the flags that Chronicle needs.
     *
     * @throws IOException if flags are missing; the message lists them, ready to be copied into a command line
     */
    static void check() throws IOException {
        Module chronicle;
        try {
            chronicle = Class.forName(CHRONICLE_CLASS, false, JvmFlags.class.getClassLoader())
                    .getModule();
        } catch (ClassNotFoundException e) {
            throw new IOException("Chronicle Queue is not on the module path or the class path", e);
        }
        List<String> missing = missingFlags(Object.class.getModule(), chronicle);
        if (!missing.isEmpty()) {
            throw new IOException("the log store 'chronicle' needs JVM flags that are missing; start the JVM with: "
                    + String.join(" ", missing));
        }
    }

    private static List<String> missingFlags(Module base, Module chronicle) {
        String target = "=" + (chronicle.isNamed() ? chronicle.getName() : "ALL-UNNAMED");
        List<String> missing = new ArrayList<>();
        if (!base.isOpen("java.lang.reflect", chronicle)) {
            missing.add("--add-opens java.base/java.lang.reflect" + target);
        }
        if (!base.isExported("sun.nio.ch", chronicle)) {
            missing.add("--add-exports java.base/sun.nio.ch" + target);
        }
        // This flag only silences a warning, so it is reported only when a required flag is missing too.
        if (!missing.isEmpty() && !base.isExported("jdk.internal.ref", chronicle)) {
            missing.add("--add-exports java.base/jdk.internal.ref" + target);
        }
        return missing;
    }
}
