package dev.huck.spring;

import org.springframework.boot.actuate.health.Health;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Adds the health indicator {@code huck} to the actuator of Spring Boot 3. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(name = "org.springframework.boot.actuate.health.HealthIndicator")
@ConditionalOnBean(ClusterConnection.class)
@ConditionalOnProperty(name = "management.health.huck.enabled", matchIfMissing = true)
final class Boot3HealthConfiguration {
    @Bean
    @ConditionalOnMissingBean(name = "huckHealthIndicator")
    HealthIndicator huckHealthIndicator(ClusterConnection connection) {
        return () -> {
            HealthReport report = HealthReport.of(connection.health());
            return Health.status(report.status()).withDetails(report.details()).build();
        };
    }
}
