package dev.huck.runtime.comparison;

import dev.huck.btree.stored.TableStoreError;
import java.io.CharConversionException;
import java.io.IOError;
import java.io.IOException;
import java.io.ObjectStreamException;
import java.io.UTFDataFormatException;
import java.io.UncheckedIOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.FileSystemException;
import java.util.Objects;
import java.util.stream.Stream;

/** Tells whether a command or its node has made a step fail. */
final class FailureCauses {
    private FailureCauses() {}

    /** Whether the members may drop the step. They never do for a disk or a full heap, which would fail the following steps too. */
    static boolean mayBeCommand(Throwable failure, boolean hasOwnStore) {
        if (failure instanceof OutOfMemoryError) {
            return isArrayTooLong(failure)
                    || (String.valueOf(failure.getMessage()).startsWith("Java heap space") && isHeapHalfFree());
        } else if (failure instanceof IOException || failure instanceof UncheckedIOException) {
            return hasOwnStore ? isAboutData(failure) : !isAboutDisk(failure);
        }
        return failure instanceof Error && !(failure instanceof TableStoreError);
    }

    /** What the failed step has allocated for itself was still in use when the JVM last collected the garbage. */
    private static boolean isHeapHalfFree() {
        Runtime heap = Runtime.getRuntime();
        heap.gc();
        return heap.totalMemory() - heap.freeMemory() < heap.maxMemory() / 2;
    }

    /** Whether a silent member may have completed a step that has failed like this on a large stack. */
    static boolean dependsOnNode(Throwable failure) {
        if (failure instanceof IOException || failure instanceof UncheckedIOException) {
            return !isAboutData(failure);
        }
        return failure instanceof LinkageError
                || failure instanceof IOError
                || (failure instanceof VirtualMachineError
                        && !(failure instanceof StackOverflowError)
                        && !isArrayTooLong(failure));
    }

    /** The JVM's message, and that of the JDK's collections, for a length that no heap allows. */
    private static boolean isArrayTooLong(Throwable failure) {
        return String.valueOf(failure.getMessage())
                .matches("Requested array size exceeds .*|Required (array )?length .*");
    }

    /** The JDK reports the errors of a write only by their text. */
    private static boolean isAboutDisk(Throwable failure) {
        Throwable cause = unwrap(failure);
        return cause instanceof FileSystemException
                || String.valueOf(cause.getMessage())
                        .matches(".*(No space left|Disk quota|Input/output error|Read-only file system).*");
    }

    private static Throwable unwrap(Throwable failure) {
        return failure instanceof UncheckedIOException ? Objects.requireNonNull(failure.getCause()) : failure;
    }

    /** Whether an I/O exception says that a value can't be parsed or encoded. */
    private static boolean isAboutData(Throwable failure) {
        Throwable cause = unwrap(failure);
        return cause.getClass().getName().startsWith("com.fasterxml.jackson.")
                || Stream.of(
                                UTFDataFormatException.class,
                                CharacterCodingException.class,
                                CharConversionException.class,
                                ObjectStreamException.class)
                        .anyMatch(type -> type.isInstance(cause));
    }
}
