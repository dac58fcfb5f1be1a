package dev.huck.spring;

import dev.huck.raft.testkit.cluster.TestCluster;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.AnnotatedBeanDefinitionReader;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestContextAnnotationUtils;
import org.springframework.test.context.TestExecutionListener;
import org.springframework.util.ClassUtils;

/** Connects {@link HuckTest} to Spring's test framework, which loads this class even if the test kit is missing. */
final class HuckTestSupport implements ContextCustomizerFactory, TestExecutionListener {
    /** Spring shares a context only between tests whose customizers are equal. */
    private record ClusterCustomizer(int nodes) implements ContextCustomizer {
        @Override
        public void customizeContext(ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
            if (!ClassUtils.isPresent("dev.huck.raft.testkit.cluster.TestCluster", context.getClassLoader())) {
                throw new InvalidSetupException(
                        "@HuckTest needs the artifact dev.huck:raft-testkit. Add it with the scope test.");
            }
            if (nodes < 1) {
                throw new InvalidSetupException("@HuckTest needs at least one node.");
            }
            new AnnotatedBeanDefinitionReader((BeanDefinitionRegistry) context)
                    .registerBean(TestClusterConfiguration.class, () -> new TestClusterConfiguration(nodes));
        }
    }

    @Override
    public @Nullable ContextCustomizer createContextCustomizer(
            Class<?> testClass, List<ContextConfigurationAttributes> attributes) {
        HuckTest mark = TestContextAnnotationUtils.findMergedAnnotation(testClass, HuckTest.class);
        return mark == null ? null : new ClusterCustomizer(mark.nodes());
    }

    @Override
    public void afterTestMethod(TestContext test) {
        if (TestContextAnnotationUtils.hasAnnotation(test.getTestClass(), HuckTest.class)
                && test.hasApplicationContext()) {
            ApplicationContext context = test.getApplicationContext();
            context.getBean(TestClusterConfiguration.class).restartStoppedNodes(context.getBean(TestCluster.class));
        }
    }
}
