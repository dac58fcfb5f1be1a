package dev.huck.spring;

import static dev.huck.spring.TestApplication.assertContains;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.huck.harness.RepositoryPaths;
import dev.huck.raft.api.Durability;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.admin.RestorePoint;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

class HuckPropertiesTest {
    private static Options options(PropertySource<?> source) {
        StandardEnvironment environment = new StandardEnvironment();
        environment.getPropertySources().addFirst(source);
        UnknownPropertyCheck.check(environment);
        Options.Builder options = Options.builder();
        new HuckProperties(environment).applyTo(options);
        return options.build();
    }

    private static PropertySource<?> file(Map<String, Object> values) {
        return new MapPropertySource("file", values);
    }

    private static PropertySource<?> variables(Map<String, Object> values) {
        return new SystemEnvironmentPropertySource(StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME, values);
    }

    @Test
    void metadataListsEveryPropertyWithTheDefaultOfItsOption() throws Exception {
        JsonNode metadata = new ObjectMapper()
                .readTree(
                        Files.readString(
                                RepositoryPaths.resolve(
                                        "library/huck-spring-boot-starter/src/main/resources/META-INF/spring-configuration-metadata.json")));
        Set<String> names = new TreeSet<>(metadata.findValuesAsText("name"));
        names.remove("management.health.huck.enabled");
        assertEquals(HuckProperties.names(), names);

        for (JsonNode property : metadata.get("properties")) {
            String name = property.get("name").asText();
            if (property.has("defaultValue")
                    && name.startsWith(HuckProperties.NODE)
                    && !name.equals(HuckProperties.GROUP_REPLICAS)) {
                Method getter = Options.class.getMethod(Pattern.compile("-(.)")
                        .matcher(name.substring(HuckProperties.NODE.length()))
                        .replaceAll(letter -> letter.group(1).toUpperCase(Locale.ROOT)));
                Options documented =
                        options(file(Map.of(name, property.get("defaultValue").asText())));
                assertEquals(getter.invoke(Options.builder().build()), getter.invoke(documented), name);
            }
        }
    }

    @Test
    void valuesOfEachTypeReachTheOptions() {
        Options options = options(file(Map.of(
                "huck.node.join[0]",
                "a:1",
                "huck.node.join[1]",
                "b:2",
                "huck.node.expect",
                3,
                "huck.node.holdVersion",
                true,
                "huck.node.restore",
                "backups",
                "huck.node.restore-before",
                "7:1",
                "huck.node.durability",
                "medium",
                "huck.node.max-command-bytes",
                "2mb",
                "huck.node.backup-retention",
                "30d",
                "huck.node.zone",
                "")));
        assertEquals(Optional.of("a:1,b:2"), options.join());
        assertEquals(3, options.expect());
        assertTrue(options.holdVersion());
        assertEquals(Optional.of(Path.of("backups")), options.restore());
        assertEquals(Optional.of(new RestorePoint.Position(7, 1)), options.restoreBefore());
        assertEquals(Durability.MEDIUM, options.durability());
        assertEquals(2 << 20, options.maxCommandBytes());
        assertEquals(Duration.ofDays(30), options.backupRetention());
        assertEquals(Optional.empty(), options.zone());
    }

    @Test
    void variablesAreReadInBothSpellingsAndForeignOnesAreLeftAlone() {
        Options options = options(variables(Map.of(
                "HUCK_NODE_PEER_SECRET",
                "a, b",
                "HUCK_NODE_HOLDVERSION",
                "true",
                "HUCK_NODE_JOIN_0",
                "a:1",
                "HUCK_JVM",
                "-Xmx1g",
                "HUCK_NODE_SERVICE_HOST",
                "a",
                "HUCK_NODE_PORT_7481_TCP",
                "a")));
        assertEquals(Optional.of("a, b"), options.peerSecret());
        assertEquals(Optional.of("a:1"), options.join());
        assertTrue(options.holdVersion());
    }

    @ParameterizedTest
    @CsvSource({
        "huck.node.jion,a:1,no property huck.node.jion",
        "huck.join,a:1,no property huck.join",
        "huck.node.peer.secret,a,no property huck.node.peer.secret",
        "HUCK_NODE_JION,a:1,no property HUCK_NODE_JION",
        "huck.node.backup-retention,604800,needs a unit",
        "huck.node.expect,three,huck.node.expect is invalid",
        "huck.node.max-command-bytes,4097MB,max-command-bytes is invalid",
        "huck.node.password,${NO_SUCH_VARIABLE},placeholder",
        "huck.node.peer-secret-before,'',must not be empty",
        "huck.node.tls-cert,'',must not be empty",
        "huck.node.password,' ',must not be empty",
        "huck.node.password,'',must not be empty"
    })
    void mistakeIsRefused(String name, String value, String message) {
        PropertySource<?> source = name.contains(".") ? file(Map.of(name, value)) : variables(Map.of(name, value));
        assertContains(
                message,
                assertThrows(RuntimeException.class, () -> options(source)).getMessage());
    }
}
