package dev.huck.log.lmdb.page;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.huck.raft.testkit.log.disk.BadSector;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LmdbPageFileTest {
    private static final int PAGE = BadSector.BYTES;
    private static final int PAGES = 100;

    @Test
    void onlyTheUnreadablePageIsReportedAsDamaged(@TempDir Path folder) throws Exception {
        Path path = folder.resolve("data.mdb");
        byte[] bytes = new byte[PAGES * PAGE];
        for (int page = 0; page < PAGES; page++) {
            Arrays.fill(bytes, page * PAGE, (page + 1) * PAGE, (byte) page);
        }
        Files.write(path, bytes);
        List<Integer> damaged = new ArrayList<>();
        try (LmdbPageFile file = new LmdbPageFile(path, new BadSector(path, 42 * PAGE))) {
            file.setPageBytes(PAGE);
            byte[] read = new byte[PAGE];
            for (int page = 0; page < PAGES; page++) {
                try {
                    file.read(page, read);
                    assertArrayEquals(Arrays.copyOfRange(bytes, page * PAGE, (page + 1) * PAGE), read);
                } catch (DamagedPageException e) {
                    assertEquals("page 42 can't be read: Input/output error", e.getMessage());
                    damaged.add(page);
                }
            }
            assertThrows(DamagedPageException.class, () -> file.checkReadable(40, 10));
        }
        assertEquals(List.of(42), damaged);
    }

    @Test
    void fileThatShrinksDuringAReadIsAnIoErrorAndNotDamage(@TempDir Path folder) throws Exception {
        Path path = folder.resolve("data.mdb");
        Files.write(path, new byte[PAGES * PAGE]);
        try (LmdbPageFile file = new LmdbPageFile(path)) {
            file.setPageBytes(PAGE);
            Files.write(path, new byte[PAGE]);
            assertThrows(IOException.class, () -> file.read(50, new byte[PAGE]));
        }
    }
}
