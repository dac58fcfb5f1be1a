package dev.huck.spring;

import dev.huck.raft.api.Read;
import dev.huck.raft.api.Write;

/** The service of the starter's tests. */
public interface Counter {
    @Write
    long increment();

    @Read
    long value();

    class Plain implements Counter {
        private long value;

        @Override
        public long increment() {
            return ++value;
        }

        @Override
        public long value() {
            return value;
        }
    }

    @HuckService
    class InDefaultGroup extends Plain {}

    @HuckService(group = "other")
    class InOtherGroup extends Plain {}
}
