package dev.huck.harness;

import java.util.List;
import java.util.Map;

/** The environment in which the launchers of {@code bin} run. */
final class Launchers {
    private Launchers() {}

    /** Without the caller's settings for Huck. The launcher builds nothing, and uses the Java that runs this code. */
    static ProcessBuilder builder(List<String> command) {
        ProcessBuilder builder = new ProcessBuilder(command);
        Map<String, String> environment = builder.environment();
        environment.keySet().removeIf(key -> key.startsWith("HUCK_"));
        environment.put("HUCK_BUILD", "never");
        environment.put("JAVA_HOME", System.getProperty("java.home"));
        return builder;
    }
}
