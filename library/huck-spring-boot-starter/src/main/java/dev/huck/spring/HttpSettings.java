package dev.huck.spring;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Copies the properties {@code huck.http.*} to the system properties that {@code service-http} reads, until the application stops. */
final class HttpSettings implements AutoCloseable {
    private final Map<String, @Nullable String> replaced = new HashMap<>();

    HttpSettings(HuckProperties properties) {
        for (String name : HuckProperties.HTTP) {
            properties.text(name).ifPresent(value -> replaced.put(name, System.setProperty(name, value)));
        }
    }

    @Override
    public void close() {
        replaced.forEach((name, value) -> {
            if (value == null) {
                System.clearProperty(name);
            } else {
                System.setProperty(name, value);
            }
        });
    }
}
