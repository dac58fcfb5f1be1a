package dev.huck.spring;

import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Constructor;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.aop.framework.AopConfigException;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Refuses a {@link HuckService} that depends on the application context, which is not replicated. */
final class ReplicatedStateCheck {
    /** The annotations by which Spring injects into a member, calls it, or intercepts it. */
    private static final Pattern CONTAINER_ANNOTATION = Pattern.compile(
            "org\\.springframework\\.(?!lang\\.).*"
                    + "|(jakarta|javax)\\.(inject\\..*|persistence\\.Persistence.*|annotation\\.(Resource|PostConstruct|PreDestroy))");

    private static final String PROXIED =
            "Spring would wrap it in a proxy, as for @Transactional, @Validated or an aspect";

    private ReplicatedStateCheck() {}

    static void check(ServiceDefinition service, ConfigurableListableBeanFactory beans) {
        Class<?> type = service.type();
        if (beans.getBeanDefinition(service.beanName()).getFactoryMethodName() != null) {
            throw refusal(type, "a @Bean method creates it, instead of component scanning or @Import");
        }
        if (Stream.of(type.getDeclaredConstructors()).noneMatch(each -> each.getParameterCount() == 0)) {
            throw refusal(type, "its constructor has parameters, which Spring would inject");
        }
        for (Constructor<?> constructor : type.getDeclaredConstructors()) {
            checkAnnotations(type, constructor, "constructor");
        }
        ReflectionUtils.doWithFields(type, field -> checkAnnotations(type, field, "field '" + field.getName() + "'"));
        ReflectionUtils.doWithMethods(
                type, method -> checkAnnotations(type, method, "method '" + method.getName() + "'"));
        for (Class<?> callback : ClassUtils.getAllInterfacesForClassAsSet(type)) {
            if (callback.getName().startsWith("org.springframework.")) {
                throw refusal(type, "it implements Spring's " + callback.getSimpleName());
            }
        }
        if (isProxied(service, beans)) {
            throw refusal(type, PROXIED);
        }
    }

    /** Lets Spring create a trial instance, because an aspect leaves no mark on the classes to which it applies. */
    private static boolean isProxied(ServiceDefinition service, BeanFactory beans) {
        try {
            return beans.getBean(service.beanName()).getClass() != service.type();
        } catch (BeanCreationException e) {
            if (e.contains(AopConfigException.class)) {
                return true; // Spring has tried to extend a final class.
            }
            throw e;
        }
    }

    private static void checkAnnotations(Class<?> type, AnnotatedElement member, String description) {
        for (Annotation annotation : member.getAnnotations()) {
            if (CONTAINER_ANNOTATION
                    .matcher(annotation.annotationType().getName())
                    .matches()) {
                throw refusal(
                        type,
                        "its " + description + " is marked @"
                                + annotation.annotationType().getSimpleName());
            }
        }
    }

    private static InvalidSetupException refusal(Class<?> type, String reason) {
        return new InvalidSetupException(type.getName() + " can't be replicated state: " + reason + ".\n\n" + """
                The fields of a @HuckService are saved in snapshots and sent to other nodes. Each write runs on every \
                node, and again when a node replays its log, and must always have the same effect. Other beans and \
                properties are not in the log: they may differ between nodes and restarts, and each node would repeat \
                the calls to them. The same holds for the advice of a proxy.

                Keep the class a plain object. Pass settings as arguments of a write. Move transactions, caches and \
                schedules to a bean that calls the service's interface. To reach another system, emit an event, and \
                let a LeaderTask bean pass it on.""");
    }
}
