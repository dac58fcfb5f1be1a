package dev.huck.spring;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** Refuses misspelt properties. A node that ignored a misspelt {@code join}, for example, would create a second cluster. */
final class UnknownPropertyCheck {
    private static final Pattern ANY_PROPERTY = Pattern.compile("(?i)huck\\..*");

    /** Variables and system properties are shared with other programs, such as Huck's launchers. */
    private static final Pattern NODE_OR_CLIENT_PROPERTY = Pattern.compile("(?i)huck[._](node|client)[._].*");

    /** Kubernetes sets these variables for a service whose name begins with huck-node or huck-client. */
    private static final Pattern SERVICE_LINK = Pattern.compile("\\w+_(SERVICE_HOST|PORT)(_\\w+)?");

    private UnknownPropertyCheck() {}

    static void check(ConfigurableEnvironment environment) {
        Set<String> known = new HashSet<>();
        for (String name : HuckProperties.names()) {
            known.add(name.replace("-", ""));
            String variable = name.toUpperCase(Locale.ROOT).replace('.', '_');
            known.add(variable.replace("-", ""));
            known.add(variable.replace('-', '_'));
        }
        List<String> unknown = new ArrayList<>();
        for (PropertySource<?> source : environment.getPropertySources()) {
            if (source instanceof EnumerablePropertySource<?> listed) {
                boolean isShared = source instanceof SystemEnvironmentPropertySource
                        || source.getName().equals(StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME);
                Stream.of(listed.getPropertyNames())
                        .filter((isShared ? NODE_OR_CLIENT_PROPERTY : ANY_PROPERTY).asMatchPredicate())
                        .filter(name -> !SERVICE_LINK.matcher(name).matches() && !known.contains(normalize(name)))
                        .forEach(name -> unknown.add(name + " (from " + source.getName() + ")"));
            }
        }
        if (!unknown.isEmpty()) {
            throw new InvalidSetupException("Huck has no property " + String.join(", ", unknown)
                    + ".\n\nIts properties are " + String.join(", ", HuckProperties.names()) + ".");
        }
    }

    /** Removes the index of a list, and the differences that Spring's relaxed binding ignores. */
    private static String normalize(String name) {
        String bare = name.replaceFirst(
                "(?i)(join|[._]client[._]nodes|[._]http[._](?:names|origins))(\\[\\d+]|_\\d+_?)$", "$1");
        return bare.contains(".")
                ? bare.replaceAll("[-_]", "").toLowerCase(Locale.ROOT)
                : bare.toUpperCase(Locale.ROOT);
    }
}
