package dev.huck.spring;

import dev.huck.metrics.HuckObservations;
import io.micrometer.observation.ObservationRegistry;
import java.util.Map;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.beans.factory.support.AutowireCandidateQualifier;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.Environment;

/** Finds the application's services, hides their implementations from other beans, and defines a bean for each proxy. */
final class ServiceRegistry implements BeanDefinitionRegistryPostProcessor {
    private Map<String, ServiceDefinition> services = Map.of();

    /** Returns the services by group. */
    Map<String, ServiceDefinition> services() {
        return services;
    }

    @Override
    public void postProcessBeanDefinitionRegistry(BeanDefinitionRegistry registry) {
        ListableBeanFactory beans = (ListableBeanFactory) registry;
        services = ServiceDefinition.findAll(beans);
        for (ServiceDefinition service : services.values()) {
            // A bean that got the implementation would change a private copy of the state, and lose its writes.
            registry.getBeanDefinition(service.beanName()).setAutowireCandidate(false);
            if (service.isTyped()) {
                defineProxy(registry, service.serviceInterface(), service.group());
            }
        }
        Environment environment =
                beans.getBean(ConfigurableApplicationContext.ENVIRONMENT_BEAN_NAME, Environment.class);
        for (String name : registry.getBeanDefinitionNames()) {
            for (ImportHuckProxy proxy :
                    beans.findAllAnnotationsOnBean(name, ImportHuckProxy.class, /* allowFactoryBeanInit= */ false)) {
                defineProxy(registry, proxy.value(), environment.resolveRequiredPlaceholders(proxy.group()));
            }
        }
    }

    private static <T> void defineProxy(BeanDefinitionRegistry registry, Class<T> service, String group) {
        if (!registry.containsBeanDefinition(ClusterConnection.BEAN_NAME)) {
            throw new InvalidSetupException("The proxy for " + service.getName()
                    + " has no cluster. Set huck.client.nodes, or mark the implementation @HuckService.");
        }
        String name = service.getName() + "#" + group;
        if (registry.containsBeanDefinition(name)) {
            return;
        }
        RootBeanDefinition definition =
                new RootBeanDefinition(service, () -> createProxy((BeanFactory) registry, service, group));
        definition.addQualifier(new AutowireCandidateQualifier(Qualifier.class, group));
        definition.setDependsOn(ClusterConnection.BEAN_NAME);
        // Spring applies no aspects to a synthetic bean. The methods of Calls would not recognise a wrapped proxy.
        definition.setSynthetic(true);
        // Spring must not call a write that is named "close" when the application stops.
        definition.setDestroyMethodName("");
        registry.registerBeanDefinition(name, definition);
    }

    private static <T> T createProxy(BeanFactory beans, Class<T> service, String group) {
        T proxy = beans.getBean(ClusterConnection.class)
                .client(group)
                .as(service, beans.getBean(HuckProperties.class).timeout());
        ObservationRegistry observations =
                beans.getBeanProvider(ObservationRegistry.class).getIfUnique();
        return observations == null ? proxy : HuckObservations.observe(proxy, observations);
    }
}
