package dev.huck.spring;

import dev.huck.raft.api.Health;
import java.util.LinkedHashMap;
import java.util.Map;

/** Huck's health in the terms of Spring Boot's actuator, whose own classes differ between Boot 3 and 4. */
record HealthReport(String status, Map<String, String> details) {
    static HealthReport of(Health health) {
        Map<String, String> details = new LinkedHashMap<>();
        for (Health.Check check : health.checks()) {
            details.merge(
                    check.name(),
                    (check.passed() ? "" : "FAILED: ") + check.detail(),
                    (first, next) -> first + "; " + next);
        }
        return new HealthReport(health.isReady() ? "UP" : "DOWN", details);
    }
}
