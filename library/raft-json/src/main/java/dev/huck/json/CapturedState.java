package dev.huck.json;

import dev.huck.btree.CapturedTree;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;

/** One version of a service with tables, which reads, a snapshot and a comparison may share. Thread-safe. */
final class CapturedState {
    private final Object service;
    private final StateCopier copier;
    private final Map<TreeStore, TreeStore> stores;
    private final TimerQueue.View timers;
    private final List<CapturedTree> views;
    private final AtomicInteger users = new AtomicInteger(1);

    /** @param views what the last user releases */
    CapturedState(
            Object live,
            StateCopier copier,
            Map<TreeStore, TreeStore> stores,
            TimerQueue.View timers,
            List<CapturedTree> views) {
        this.copier = copier;
        this.service = copier.copy(live, stores);
        this.stores = stores;
        this.timers = timers;
        this.views = views;
    }

    /** Returns a new copy of the service's object, so that a read which sets a field affects nobody else. */
    Object copyService() {
        return copier.copy(service, Map.of());
    }

    TreeStore captureOf(TreeStore live) {
        return Objects.requireNonNull(stores.get(live));
    }

    TimerQueue.View timers() {
        return timers;
    }

    CapturedState retain() {
        users.incrementAndGet();
        return this;
    }

    void release() {
        if (users.decrementAndGet() == 0) {
            views.forEach(CapturedTree::release);
        }
    }
}
