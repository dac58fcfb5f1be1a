package dev.huck.spring;

import static dev.huck.spring.TestApplication.assertContains;
import static dev.huck.spring.TestApplication.node;
import static dev.huck.spring.TestApplication.refusal;

import dev.huck.raft.testkit.cluster.Ports;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.aop.framework.autoproxy.BeanNameAutoProxyCreator;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import org.springframework.scheduling.annotation.Scheduled;

class RefusedApplicationTest {
    @TempDir
    Path folder;

    @HuckService
    static class InjectedField extends Counter.Plain {
        @Value("${fee:1}")
        long fee;
    }

    @HuckService
    static class InjectedConstructor extends Counter.Plain {
        InjectedConstructor(Environment environment) {}
    }

    @HuckService
    static class ScheduledMethod extends Counter.Plain {
        @Scheduled(fixedRate = 1)
        void sweep() {}
    }

    @HuckService
    static class Callback extends Counter.Plain implements InitializingBean {
        @Override
        public void afterPropertiesSet() {}
    }

    @HuckService
    static class Advised extends Counter.Plain {}

    @HuckService
    static final class FinalAdvised extends Counter.Plain {}

    static class Factory {
        @Bean
        Counter.InDefaultGroup counter() {
            return new Counter.InDefaultGroup();
        }
    }

    static class Aspect {
        @Bean
        static BeanNameAutoProxyCreator proxies() {
            BeanNameAutoProxyCreator creator = new BeanNameAutoProxyCreator();
            creator.setBeanNames("*Advised");
            creator.setProxyTargetClass(true);
            return creator;
        }
    }

    record BypassesLog(Counter.InDefaultGroup state) {}

    @ImportHuckProxy(Counter.class)
    static class ImportsProxy {}

    @ParameterizedTest
    @CsvSource({
        "InjectedField,its field 'fee' is marked @Value",
        "InjectedConstructor,its constructor has parameters",
        "ScheduledMethod,its method 'sweep' is marked @Scheduled",
        "Callback,it implements Spring's InitializingBean",
        "Advised,Spring would wrap it in a proxy",
        "FinalAdvised,Spring would wrap it in a proxy",
        "Factory,a @Bean method"
    })
    void stateThatDependsOnSpringIsRefusedWithTheReason(String type, String reason) throws Exception {
        String message = refusal(node(folder, Class.forName(getClass().getName() + "$" + type), Aspect.class));
        assertContains("can't be replicated state: " + reason, message);
        assertContains("Each write runs on every node", message);
    }

    @Test
    void implementationCannotBeInjected() {
        assertContains("bypass the log", refusal(node(folder, BypassesLog.class, Counter.InDefaultGroup.class)));
    }

    @Test
    void defaultGroupNeedsExactlyOneService() {
        assertContains("are both the service", refusal(node(folder, Counter.InDefaultGroup.class, Advised.class)));
        assertContains("a service for the default group", refusal(node(folder, Counter.InOtherGroup.class)));
    }

    @Test
    void propertiesWithoutEffectAreRefused() {
        assertContains("no class that is marked @HuckService", refusal(node(folder, Counter.Plain.class)));
        assertContains(
                "makes the application a client",
                refusal(node(folder), "--huck.client.nodes=127.0.0.1:" + Ports.free()));
        assertContains(
                "no property huck.node.jion",
                refusal(node(folder, Counter.InDefaultGroup.class), "--huck.node.jion=a"));
    }

    @Test
    void proxyNeedsCluster() {
        assertContains("has no cluster", refusal(TestApplication.with(ImportsProxy.class)));
    }
}
