package com.example.inventory;

import dev.huck.json.CallContext;
import dev.huck.json.Table;

public final class InventoryState implements Inventory {
    private final Table<String, Long> items = Table.create();

    @Override
    public long add(String item, int pieces) throws Refused {
        requirePositive(pieces);
        return items.merge(item, (long) pieces, Long::sum);
    }

    @Override
    public long take(String item, int pieces) throws Refused {
        requirePositive(pieces);
        if (CallContext.write().version() >= 2 && pieces > 10) {
            throw new Refused("at most 10 at once");
        }
        if (pieces > stock(item)) {
            throw new Refused("only " + stock(item) + " left");
        }
        return items.merge(item, (long) -pieces, Long::sum);
    }

    @Override
    public void discontinue(String item) {
        items.remove(item);
    }

    @Override
    public long stock(String item) {
        return items.getOrDefault(item, 0L);
    }

    private static void requirePositive(int pieces) throws Refused {
        if (pieces <= 0) {
            throw new Refused("pieces must be positive");
        }
    }
}
