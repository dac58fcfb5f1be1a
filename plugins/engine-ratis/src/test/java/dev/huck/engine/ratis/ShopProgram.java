package dev.huck.engine.ratis;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Compiles a typed service after edits to its source. */
final class ShopProgram {
    private static final String SOURCE = """
            import dev.huck.json.*;
            import dev.huck.raft.api.*;
            import java.util.*;

            public interface Shop {
                enum Size { SMALL, LARGE }
                record Line(String sku, int qty, Size size) {}
                record Receipt(long number, int total) {}
                sealed interface Payment {}
                record Cash() implements Payment {}
                final class SoldOut extends Exception {}

                @Write Receipt order(Line line) throws SoldOut;
                @Write void move(String from, String to);
                @Write boolean hold(int seat);
                @Write Optional<Integer> book(int seat);
                @Write default void pay(Payment payment) {}
                @Read int count();
                @Read String report();
                @Read String skus();

                final class State implements Shop {
                    long orders; int pieces;
                    double weight;
                    List<String> history = new ArrayList<>();
                    List<Line> lines = new ArrayList<>();

                    public Receipt order(Line line) throws SoldOut {
                        if (line.qty() > 100) throw new SoldOut();
                        history.add(line.sku() + "*" + line.qty() + "/" + (line.size() == Size.SMALL ? "s" : "l"));
                        lines.add(line);
                        pieces += line.qty();
                        weight += 0.25;
                        return new Receipt(++orders, pieces);
                    }
                    public void move(String from, String to) { history.add(from + ">" + to); }
                    public boolean hold(int seat) { return seat < 200 && history.add("#" + seat); }
                    public Optional<Integer> book(int seat) {
                        return seat < 300 && history.add("!" + seat) ? Optional.of(seat) : Optional.empty();
                    }
                    public String skus() { return lines.stream().map(line -> line.sku()).toList().toString(); }
                    public int count() { return history.size(); }
                    public String report() { return orders + " " + pieces + " " + history; }
                }

                final class Factory implements java.util.function.Supplier<Machine> {
                    public Machine get() { return Machines.of(Shop.class, new State()); }
                }
            }
            """;

    private ShopProgram() {}

    /** @param edits texts, each followed by its replacement */
    static ClassLoader compile(Path parent, List<String> edits) throws IOException {
        String source = SOURCE;
        for (int i = 0; i < edits.size(); i += 2) {
            assertTrue(source.contains(edits.get(i)), edits.get(i));
            source = source.replace(edits.get(i), edits.get(i + 1));
        }
        return Programs.compile(parent, "Shop", source);
    }
}
