package dev.huck.harness;

import java.util.List;
import java.util.Map;

/** Sets up the environment variables with which tests run the launcher scripts in {@code bin}. */
final class LauncherEnvironment {
    private LauncherEnvironment() {}

    /**
     * Returns a process builder without the caller's {@code HUCK_} variables, whose launcher builds nothing and uses
     * the current JVM.
     */
    static ProcessBuilder builder(List<String> command) {
        ProcessBuilder builder = new ProcessBuilder(command);
        Map<String, String> environment = builder.environment();
        environment.keySet().removeIf(key -> key.startsWith("HUCK_"));
        environment.put("HUCK_BUILD", "never");
        environment.put("JAVA_HOME", System.getProperty("java.home"));
        MinioServer.configure(environment);
        return builder;
    }
}
