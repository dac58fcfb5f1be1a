package dev.huck.spring;

import dev.huck.raft.api.Options;
import dev.huck.raft.api.admin.RestorePoint;
import dev.huck.raft.api.spi.BackupStore;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.convert.ApplicationConversionService;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.core.env.Environment;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.unit.DataSize;

/**
 * Reads the properties {@code huck.*}. Each setter of {@link Options.Builder} with a simple value is a property
 * {@code huck.node.*}, so the builder remains the only place that has defaults and ranges.
 */
final class HuckProperties {
    static final String NODE = "huck.node.";
    static final String NODE_SSL_BUNDLE = NODE + "ssl-bundle";
    static final String GROUP_REPLICAS = NODE + "group-replicas";
    static final String CLIENT = "huck.client.";
    static final String CLIENT_NODES = CLIENT + "nodes";
    static final String CLIENT_USERNAME = CLIENT + "username";
    static final String CLIENT_PASSWORD = CLIENT + "password";
    static final String CLIENT_SSL_BUNDLE = CLIENT + "ssl-bundle";
    static final List<String> HTTP = List.of("huck.http.names", "huck.http.origins");
    private static final String TIMEOUT = "huck.timeout";

    /** Proxies need a node that forwards, and that is never opened again. The other options serve Redis's clients. */
    private static final Set<String> UNSUPPORTED_OPTIONS = Set.of(
            "forward",
            "redirect",
            "joinsIfInvited",
            "refusesHiddenCommands",
            "standalone",
            "shards",
            "relaxedShards",
            "clusterPort",
            "clusterAnnouncePort");

    private static final Set<Class<?>> VALUE_TYPES =
            Set.of(String.class, Path.class, Duration.class, RestorePoint.class);
    private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{[\\w.-]+}");
    private static final Map<String, Method> SETTERS = findSetters();

    private final Binder binder;

    HuckProperties(Environment environment) {
        binder = Binder.get(environment);
    }

    private static Map<String, Method> findSetters() {
        Map<String, Method> setters = new TreeMap<>();
        for (Method method : Options.Builder.class.getMethods()) {
            if (method.getReturnType() == Options.Builder.class
                    && method.getParameterCount() == 1
                    && !UNSUPPORTED_OPTIONS.contains(method.getName())) {
                Class<?> type = method.getParameterTypes()[0];
                if (type.isPrimitive() || type.isEnum() || VALUE_TYPES.contains(type)) {
                    setters.put(
                            NODE + method.getName().replaceAll("[A-Z]", "-$0").toLowerCase(Locale.ROOT), method);
                }
            }
        }
        return setters;
    }

    static Set<String> names() {
        Set<String> names = new TreeSet<>(SETTERS.keySet());
        names.addAll(List.of(
                TIMEOUT,
                NODE_SSL_BUNDLE,
                GROUP_REPLICAS,
                CLIENT_NODES,
                CLIENT_USERNAME,
                CLIENT_PASSWORD,
                CLIENT_SSL_BUNDLE));
        names.addAll(HTTP);
        return names;
    }

    /** Refuses the properties with the prefix, which would have no effect for the given reason. */
    void requireUnset(String prefix, String reason) {
        for (String name : names()) {
            if (name.startsWith(prefix) && text(name).isPresent()) {
                throw new InvalidSetupException("The property " + name + " has no effect, because " + reason + ".");
            }
        }
    }

    Duration timeout() {
        Duration timeout = parse(TIMEOUT, HuckProperties::parseDuration).orElse(Duration.ofSeconds(30));
        if (timeout.compareTo(Duration.ZERO) <= 0) {
            throw invalid(TIMEOUT, "it must be positive");
        }
        return timeout;
    }

    int groupReplicas() {
        int replicas = parse(GROUP_REPLICAS, Integer::valueOf).orElse(3);
        if (replicas < 1) {
            throw invalid(GROUP_REPLICAS, "it must be positive");
        }
        return replicas;
    }

    void applyTo(Options.Builder options) {
        SETTERS.forEach((name, setter) -> parse(name, text -> convert(setter, text))
                .ifPresent(value -> ReflectionUtils.invokeMethod(setter, options, value)));
    }

    /** Returns a property's value. An empty value counts as unset, except for a secret or a TLS file, which must not vanish by accident. */
    Optional<String> text(String name) {
        String text = name.equals(CLIENT_NODES) || name.equals(NODE + "join") || HTTP.contains(name)
                ? String.join(
                        ",", binder.bind(name, Bindable.listOf(String.class)).orElseGet(List::of))
                : binder.bind(name, String.class).orElse(null);
        if (text != null && PLACEHOLDER.matcher(text).find()) {
            // Spring would pass the placeholder on, and "${PASSWORD}" would be the password.
            throw invalid(name, "it has a placeholder whose variable is not set");
        }
        if (text != null && text.isBlank() && name.startsWith(NODE + "tls-")) {
            throw invalid(name, "it must not be empty");
        }
        boolean isSecret = name.endsWith("password") || name.contains("secret");
        return Optional.ofNullable(text).filter(value -> isSecret || !value.isBlank());
    }

    private <T> Optional<T> parse(String name, Function<String, T> parser) {
        Optional<String> text = text(name);
        try {
            return text.map(parser);
        } catch (RuntimeException e) {
            throw invalid(name, String.valueOf(e.getMessage()));
        }
    }

    private static Object convert(Method setter, String text) {
        Class<?> type = setter.getParameterTypes()[0];
        if (type == Duration.class) {
            return parseDuration(text);
        }
        if (setter.getName().equals("backupDirectory") || setter.getName().equals("restore")) {
            return BackupStore.path(text);
        }
        if (type == Path.class) {
            return Path.of(text); // Spring's conversion would look on the class path first.
        }
        if (type == RestorePoint.class) {
            return RestorePoint.parse(text);
        }
        Object value = setter.getName().contains("Bytes")
                ? DataSize.parse(text.toUpperCase(Locale.ROOT)).toBytes()
                : text;
        return Objects.requireNonNull(
                ApplicationConversionService.getSharedInstance().convert(value, type));
    }

    private static Duration parseDuration(String text) {
        // Spring would take a retention that is meant in seconds for milliseconds, and backups would be deleted early.
        if (text.strip().matches("\\+?0*[1-9]\\d*")) {
            throw new IllegalArgumentException("'" + text + "' needs a unit, such as ms, s, m, h or d");
        }
        return DurationStyle.detectAndParse(text.strip());
    }

    private static InvalidSetupException invalid(String name, String reason) {
        return new InvalidSetupException("The property " + name + " is invalid: " + reason + ".");
    }
}
