package dev.huck.spring;

import dev.huck.raft.api.Options;

/** A bean that sets options for which there is no property, such as a listener or further kinds of state machines. */
@FunctionalInterface
public interface HuckOptionsCustomizer {
    /**
     * Changes the options of a node, including each node of a {@link HuckTest}.
     *
     * @param options the options, to which the properties have been applied
     */
    void customize(Options.Builder options);
}
