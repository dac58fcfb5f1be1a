package dev.huck.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.core.type.TypeReference;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Read;
import dev.huck.raft.api.Since;
import dev.huck.raft.api.Write;
import dev.huck.raft.testkit.solo.SoloNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class SealedInterfacesTest {
    sealed interface Shape {}

    record Circle(int radius) implements Shape {}

    sealed interface Polygon extends Shape {}

    record Square(int side) implements Polygon {}

    enum Mark implements Shape {
        DOT,
        CROSS {}
    }

    sealed interface Tree<T> {}

    record Leaf<T>(T value) implements Tree<T> {}

    record Fork<T>(List<Tree<T>> children) implements Tree<T> {}

    record Drawing(Map<String, Shape> named, Optional<Polygon> frame, Tree<Shape> layers, Circle plain) {}

    static final class Misfit extends Exception {
        private static final long serialVersionUID = 1;

        @SuppressWarnings("serial") // Huck sends the field as JSON
        final Shape shape;

        Misfit(Shape shape) {
            this.shape = shape;
        }
    }

    interface Canvas {
        @Write
        Drawing draw(Drawing drawing);

        @Write
        Tree<Shape> plant(Tree<Shape> tree);

        @Read
        Optional<Shape> fit(Shape shape) throws Misfit;
    }

    static final class Paper implements Canvas {
        final List<Drawing> drawings = new ArrayList<>();

        @Override
        public Drawing draw(Drawing drawing) {
            drawings.add(drawing);
            return drawing;
        }

        @Override
        public Tree<Shape> plant(Tree<Shape> tree) {
            return tree;
        }

        @Override
        public Optional<Shape> fit(Shape shape) throws Misfit {
            if (shape instanceof Polygon) {
                throw new Misfit(shape);
            }
            return Optional.of(shape);
        }
    }

    private static final Tree<Shape> TREE =
            new Fork<>(List.of(new Leaf<>(new Circle(1)), new Fork<>(List.of(new Leaf<>(Mark.CROSS)))));
    private static final Drawing DRAWING =
            new Drawing(Map.of("a", new Square(2), "b", Mark.DOT), Optional.of(new Square(3)), TREE, new Circle(4));

    private static ValueCodec codec(Class<?> type) {
        return new ValueCodec(ValueCodec.JSON.constructType(type));
    }

    private static Object read(Class<?> type, String json, int version) {
        Command call = Command.of("call", json);
        Object value = codec(type).fromArgument(call, 0);
        if (codec(type).needsVersionAbove(version, call, 0)) {
            throw new IllegalArgumentException("it needs a newer version than " + version);
        }
        return value;
    }

    private static String refusal(Class<?> type, String json, int version) {
        return String.valueOf(assertThrows(IllegalArgumentException.class, () -> read(type, json, version))
                .getMessage());
    }

    @Test
    void valuesArriveUnchangedAtEveryDepth(@TempDir Path folder) throws IOException, Misfit {
        try (SoloNode node = new SoloNode(folder, () -> Machines.of(Canvas.class, new Paper()))) {
            Canvas canvas = node.client().as(Canvas.class);
            assertEquals(DRAWING, canvas.draw(DRAWING));
            assertEquals(TREE, canvas.plant(TREE));
            assertEquals(new Leaf<>(new Square(1)), canvas.plant(new Leaf<>(new Square(1))));
            assertEquals(Optional.of(Mark.CROSS), canvas.fit(Mark.CROSS));
            assertEquals(new Square(5), assertThrows(Misfit.class, () -> canvas.fit(new Square(5))).shape);
        }
    }

    @Test
    void stateCanHoldTheSameValues() throws IOException {
        Paper paper = new Paper();
        JsonStateCodec codec = new JsonStateCodec(paper, 1);
        paper.draw(DRAWING);
        Paper restored = new Paper();
        new JsonStateCodec(restored, 1).restore(codec.capture().toByteArray());
        assertEquals(List.of(DRAWING), restored.drawings);
    }

    @Test
    void onlyADeclaredInterfaceAddsTheTypeAndHashSetsAreSorted() {
        assertEquals("{\"radius\":1}", new String((byte[]) codec(Circle.class).toArgument(new Circle(1)), UTF_8));
        ValueCodec shapes = new ValueCodec(ValueCodec.JSON.constructType(new TypeReference<Collection<Shape>>() {}));
        assertEquals(
                "[[\"Mark\",\"DOT\"],{\"@type\":\"Circle\",\"radius\":9},{\"@type\":\"Square\",\"side\":1}]",
                new String(
                        (byte[]) shapes.toArgument(new HashSet<>(List.of(new Square(1), new Circle(9), Mark.DOT))),
                        UTF_8));
    }

    @Test
    void typeMayComeLastButMustBeKnown() {
        assertEquals(new Circle(2), read(Shape.class, "{\"radius\":2,\"@type\":\"Circle\"}", 1));
        for (String json : List.of("{\"radius\":2}", "{}", "\"DOT\"", "7")) {
            assertEquals(
                    "it has a Shape without \"@type\": use one of Circle, Mark, Square", refusal(Shape.class, json, 1));
        }
        assertEquals(
                "it has a Polygon with the unknown \"@type\" 'Circle': use one of Square",
                refusal(Drawing.class, "{\"frame\":{\"@type\":\"Circle\"}}", 1));
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.CLASS)
    sealed interface Event {
        record Opened(@Since(2) int door) implements Event {}

        @Since(3)
        record Closed() implements Event {}

        @Since(4)
        sealed interface Alarm extends Event {}

        enum Fire implements Alarm {
            SMALL,
            @Since(5)
            LARGE
        }
    }

    @Test
    void addedSubclassNeedsItsVersion() {
        assertEquals(5, codec(Event.class).newestVersion());
        assertInstanceOf(Event.Opened.class, read(Event.class, "{\"@type\":\"Opened\"}", 1));
        Map.of(
                        "{\"door\":1,\"@type\":\"Opened\"}", 2,
                        "[\"Opened\",{\"door\":1}]", 2,
                        "{\"@type\":\"Closed\"}", 3,
                        "[\"Fire\",\"SMALL\"]", 4,
                        "[\"Fire\",\"LARGE\"]", 5)
                .forEach((json, version) -> {
                    assertInstanceOf(Event.class, read(Event.class, json, version));
                    assertEquals(
                            "it needs a newer version than " + (version - 1), refusal(Event.class, json, version - 1));
                });
    }

    sealed interface Open {
        non-sealed interface Anything extends Open {}
    }

    sealed interface Ambiguous {
        record Same() implements Ambiguous {}

        sealed interface Inner extends Ambiguous {
            @SuppressWarnings("SameNameButDifferent") // the test needs two classes with one name
            record Same() implements Inner {}
        }
    }

    @Test
    void interfaceWhoseValuesCannotBeToldApartIsRefused() {
        String open = refusal(Open.class, "{}", 1);
        assertTrue(open.endsWith("it permits Anything: permit only records, enums and sealed interfaces"), open);
        String ambiguous = refusal(Ambiguous.class, "{}", 1);
        assertTrue(ambiguous.endsWith("are called Same: rename one"), ambiguous);
    }
}
