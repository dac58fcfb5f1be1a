package dev.huck.spring;

import dev.huck.json.Machines;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Read;
import dev.huck.raft.api.Write;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.ClassUtils;

/** A class that is marked {@link HuckService}. */
record ServiceDefinition(String beanName, Class<?> type, String group) {
    /** Returns the application's services by group, without creating any bean. */
    static Map<String, ServiceDefinition> findAll(ListableBeanFactory beans) {
        Map<String, ServiceDefinition> services = new TreeMap<>();
        for (String name : beans.getBeanDefinitionNames()) {
            Class<?> type = beans.getType(name, /* allowFactoryBeanInit= */ false);
            HuckService mark = type == null ? null : AnnotatedElementUtils.getMergedAnnotation(type, HuckService.class);
            if (type == null || mark == null) {
                continue;
            }
            ServiceDefinition other = services.put(mark.group(), new ServiceDefinition(name, type, mark.group()));
            if (other != null) {
                throw new InvalidSetupException(
                        "The beans '" + other.beanName + "' and '" + name + "' are both the service of the group '"
                                + mark.group() + "'. Give one of them its own group: @HuckService(group = \"name\").");
            }
        }
        return services;
    }

    boolean isTyped() {
        return !Machine.class.isAssignableFrom(type);
    }

    /** Returns the interface that has all of the class's writes and reads. */
    Class<?> serviceInterface() {
        List<Class<?>> candidates = ClassUtils.getAllInterfacesForClassAsSet(type).stream()
                .filter(each -> Stream.of(each.getMethods())
                        .anyMatch(method ->
                                method.isAnnotationPresent(Write.class) || method.isAnnotationPresent(Read.class)))
                .toList();
        return candidates.stream()
                .filter(each -> candidates.stream().allMatch(other -> other.isAssignableFrom(each)))
                .findFirst()
                .orElseThrow(() -> new InvalidSetupException("The @HuckService " + type.getName()
                        + " must implement Machine, or one interface with @Write or @Read methods, which may extend others. It has "
                        + candidates.size() + " such interfaces."));
    }

    /** Creates an empty state machine. A node calls this method on its own threads, so it must not use the bean factory. */
    Machine newMachine() {
        Object state = BeanUtils.instantiateClass(type);
        return isTyped() ? typedMachine(serviceInterface(), state) : (Machine) state;
    }

    private static <T> Machine typedMachine(Class<T> service, Object state) {
        return Machines.of(service, service.cast(state));
    }
}
