package com.example.inventory.v1;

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
        if (pieces > stock(item)) {
            throw new Refused("only " + stock(item) + " left");
        }
        return items.merge(item, (long) -pieces, Long::sum);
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
