package dev.huck.runtime.memory;

import dev.huck.common.SharedBudget;

/** The memory that one buffer holds of a budget that it shares with others. Not thread-safe. */
public final class BudgetReservation {
    private final SharedBudget budget;
    private final long freeBytes;
    private long countedBytes;

    /** @param freeBytes the size up to which the buffer is not counted, so that usual sizes cost nothing and always fit */
    public BudgetReservation(SharedBudget budget, long freeBytes) {
        this.budget = budget;
        this.freeBytes = freeBytes;
    }

    /** Sets the buffer's size, and returns false if the buffer has grown and the budget is now exceeded. */
    public boolean resize(long bytes) {
        long before = countedBytes;
        countedBytes = Math.max(0, bytes - freeBytes);
        return before == countedBytes || budget.account(before, countedBytes);
    }

    /** Like {@link #resize}, but keeps the previous size if the budget has no room. */
    public boolean tryResize(long bytes) {
        long before = countedBytes;
        boolean fits = resize(bytes);
        if (!fits) {
            resize(freeBytes + before);
        }
        return fits;
    }

    /** Returns the size for which the budget has room now. */
    public long maxBytes() {
        return freeBytes + countedBytes + budget.room();
    }
}
