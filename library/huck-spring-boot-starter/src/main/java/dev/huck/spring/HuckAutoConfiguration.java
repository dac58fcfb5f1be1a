package dev.huck.spring;

import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * Gives the application a client if {@code huck.client.nodes} is set, and otherwise a node if it has a {@link HuckService}.
 */
@AutoConfiguration(before = ApplicationAvailabilityAutoConfiguration.class)
@Import({
    ClientConfiguration.class,
    NodeConfiguration.class,
    Boot3HealthConfiguration.class,
    Boot4HealthConfiguration.class
})
public final class HuckAutoConfiguration {
    HuckAutoConfiguration() {}

    @Bean
    static ServiceRegistry huckServiceRegistry() {
        return new ServiceRegistry();
    }

    @Bean
    @Lazy(false)
    HuckProperties huckProperties(ConfigurableEnvironment environment, BeanFactory beans) {
        UnknownPropertyCheck.check(environment);
        HuckProperties properties = new HuckProperties(environment);
        if (!beans.containsBean(ClusterConnection.BEAN_NAME)) {
            properties.requireUnset(
                    HuckProperties.NODE, "component scanning has found no class that is marked @HuckService");
            properties.requireUnset(HuckProperties.CLIENT, "huck.client.nodes is not set");
        }
        return properties;
    }
}
