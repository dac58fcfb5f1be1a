package dev.huck.spring;

import dev.huck.raft.api.HuckException;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.NoSuchBeanDefinitionException;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.diagnostics.FailureAnalyzer;
import org.springframework.core.annotation.Order;

/** Reports a refused start by its explanation, instead of a stack trace of nested beans. */
@Order(0)
final class HuckFailureAnalyzer implements FailureAnalyzer {
    @Override
    public @Nullable FailureAnalysis analyze(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof InvalidSetupException) {
                return new FailureAnalysis(cause.getMessage(), null, cause);
            }
            if (cause instanceof HuckException.StartFailed) {
                String reason = String.valueOf(cause.getMessage()).replaceFirst("^ERR ", "");
                return new FailureAnalysis(
                        "Huck's node can't start: " + reason,
                        "The node's options are the properties huck.node.*.",
                        cause);
            }
            Class<?> missing = cause instanceof NoSuchBeanDefinitionException e ? e.getBeanType() : null;
            if (missing != null && missing.isAnnotationPresent(HuckService.class)) {
                return new FailureAnalysis(
                        missing.getName()
                                + " is replicated state, and can't be injected: direct calls would bypass the log.",
                        "Inject the service's interface, whose bean sends each call to the cluster.",
                        cause);
            }
        }
        return null;
    }
}
