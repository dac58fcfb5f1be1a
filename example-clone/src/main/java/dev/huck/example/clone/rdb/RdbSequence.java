package dev.huck.example.clone.rdb;

import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Elements whose number is known, and which need not be in memory together.
 *
 * @param source passes all elements to the given action, each time that it is called
 */
public record RdbSequence<T>(long size, Consumer<Consumer<T>> source) {
    static <T> RdbSequence<T> of(List<T> elements) {
        return new RdbSequence<>(elements.size(), elements::forEach);
    }

    public void forEach(Consumer<T> action) {
        source.accept(action);
    }

    public boolean anyMatch(Predicate<T> test) {
        boolean[] isFound = {false};
        forEach(element -> isFound[0] |= test.test(element));
        return isFound[0];
    }
}
