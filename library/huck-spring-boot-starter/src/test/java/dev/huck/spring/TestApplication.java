package dev.huck.spring;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.testkit.cluster.Ports;
import java.nio.file.Path;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.context.annotation.Configuration;

/** Starts applications with only the auto-configurations that the starter works with. */
@Configuration(proxyBeanMethods = false)
@ImportAutoConfiguration({
    HuckAutoConfiguration.class,
    ApplicationAvailabilityAutoConfiguration.class,
    SslAutoConfiguration.class
})
class TestApplication {
    static SpringApplicationBuilder with(Class<?>... beans) {
        return new SpringApplicationBuilder(TestApplication.class)
                .sources(beans)
                .properties("spring.main.banner-mode=off");
    }

    static SpringApplicationBuilder node(Path directory, Class<?>... beans) {
        return with(beans)
                .properties("huck.node.directory=" + directory, "huck.node.address=127.0.0.1:" + Ports.free());
    }

    /** Returns what Spring Boot prints about the application's refusal to start. */
    static String refusal(SpringApplicationBuilder application, String... arguments) {
        RuntimeException failure = assertThrows(
                RuntimeException.class, () -> application.run(arguments).close());
        FailureAnalysis analysis = new HuckFailureAnalyzer().analyze(failure);
        if (analysis == null) {
            throw failure;
        }
        return analysis.getDescription();
    }

    static void assertContains(String expected, String text) {
        assertTrue(text.contains(expected), text);
    }

    public static void main(String[] arguments) {
        with(Counter.InDefaultGroup.class, ReportsDestruction.class).run(arguments);
    }

    static class ReportsDestruction implements DisposableBean {
        @Override
        public void destroy() {
            System.out.println("the beans are destroyed");
        }
    }
}
