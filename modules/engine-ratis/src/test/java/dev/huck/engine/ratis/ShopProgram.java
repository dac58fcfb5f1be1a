package dev.huck.engine.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Machine;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import javax.tools.ToolProvider;

/** Compiles a typed service after edits to its source, so that its classes keep their names as in a real change. */
final class ShopProgram {
    private static final String SOURCE =
            """
            import dev.huck.json.*;
            import dev.huck.raft.api.*;
            import java.util.*;

            public interface Shop {
                enum Size { SMALL, LARGE }
                record Line(String sku, int qty, Size size) {}
                record Receipt(long number, int total) {}
                final class SoldOut extends Exception {}

                @Write Receipt order(Line line) throws SoldOut;
                @Write void move(String from, String to);
                @Read int count();
                @Read String report();

                final class State implements Shop {
                    long orders; int pieces;
                    double weight;
                    List<String> history = new ArrayList<>();

                    public Receipt order(Line line) throws SoldOut {
                        if (line.qty() > 100) throw new SoldOut();
                        history.add(line.sku() + "*" + line.qty() + "/" + (line.size() == Size.SMALL ? "s" : "l"));
                        pieces += line.qty();
                        weight += 0.25;
                        return new Receipt(++orders, pieces);
                    }
                    public void move(String from, String to) { history.add(from + ">" + to); }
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
    @SuppressWarnings("unchecked") // the source declares the type
    static Supplier<Machine> compile(Path parent, List<String> edits) throws IOException, ReflectiveOperationException {
        String source = SOURCE;
        for (int i = 0; i < edits.size(); i += 2) {
            assertTrue(source.contains(edits.get(i)), edits.get(i));
            source = source.replace(edits.get(i), edits.get(i + 1));
        }
        Path folder = Files.createTempDirectory(parent, "program");
        Path file = Files.writeString(folder.resolve("Shop.java"), source);
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        int status = ToolProvider.getSystemJavaCompiler()
                .run(null, errors, errors, "-parameters", "-proc:none", "-cp", classPath(), file.toString());
        assertEquals(0, status, () -> errors.toString(StandardCharsets.UTF_8));
        ClassLoader loader = new URLClassLoader(new URL[] {folder.toUri().toURL()}, ShopProgram.class.getClassLoader());
        return (Supplier<Machine>)
                loader.loadClass("Shop$Factory").getConstructor().newInstance();
    }

    private static String classPath() {
        return System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
    }
}
