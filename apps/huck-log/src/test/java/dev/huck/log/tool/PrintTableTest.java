package dev.huck.log.tool;

import static dev.huck.log.tool.GroupCluster.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.json.Machines;
import dev.huck.json.Table;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.NodeDirectory;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Write;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("ci")
class PrintTableTest {
    public record Book(String title, List<String> tags) {}

    public interface Library {
        @Write
        void add(long id, Book book);
    }

    public static final class Shelves implements Library {
        private final Table<Long, Book> books = Table.create();

        @Override
        public void add(long id, Book book) {
            books.put(id, book);
        }
    }

    @Test
    void printsTheNewestBackupOfAFolder(@TempDir Path folder) throws Exception {
        Path backups = folder.resolve("backups");
        Options options = Options.builder()
                .directory(folder.resolve("data"))
                .address("127.0.0.1:0")
                .backupDirectory(backups)
                .backupInterval(Duration.ofSeconds(1))
                .build();
        try (Node node = Node.open(options, () -> Machines.of(Library.class, new Shelves()))) {
            for (int id = 1; id <= 2; id++) {
                int books = id;
                node.client().as(Library.class).add(id, new Book("title", List.of()));
                eventually(books + " books in the newest backup", () -> {
                    HuckLogInvocation table = HuckLogInvocation.of("table", "--name", "books", backups);
                    return table.code() == 0 && table.out().lines().count() == books;
                });
            }
        }
    }

    @Test
    void printsTheRowsOfADirectoryAndOfAFile(@TempDir Path folder) {
        Path data = folder.resolve("data");
        try (Node node = Node.open(data, "127.0.0.1:0", () -> Machines.of(Library.class, new Shelves()))) {
            Library library = node.client().as(Library.class);
            library.add(2, new Book("Über\n\"x\"", List.of("a")));
            library.add(-1, new Book(null, List.of()));
        }
        String snapshot;
        try (NodeDirectory directory = NodeDirectory.open(data)) {
            snapshot = directory.info().snapshots().get(0).name();
        }
        for (Path source : List.of(data, data.resolve(snapshot))) {
            assertEquals(
                    List.of(
                            "{\"key\":-1,\"row\":{\"tags\":[]}}",
                            "{\"key\":2,\"row\":{\"tags\":[\"a\"],\"title\":\"Über\\n\\\"x\\\"\"}}"),
                    HuckLogInvocation.of("table", "--name", "books", source).lines());
        }
        HuckLogInvocation unknown = HuckLogInvocation.of("table", "--name", "book", data);
        assertEquals(HuckLog.EXIT_UNUSABLE, unknown.code());
        assertTrue(unknown.err().contains("no table book, but only books"), unknown.err());
    }
}
