package dev.huck.coordination.tree;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.coordination.CoordinatorShell;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CasCommandTest {
    @TempDir
    Path folder;

    private CoordinatorShell shell;

    @BeforeEach
    void start() throws IOException {
        shell = new CoordinatorShell(folder);
        shell.ask("create set /members");
        shell.ask("create queue /jobs/urgent");
        shell.ask("blob put /config/colour blue");
    }

    @AfterEach
    void stop() {
        shell.close();
    }

    @Test
    void casAppliesAllOperationsAtomically() {
        assertEquals(
                "[[true 1] [OK 1] [OK 0] [OK 1]]",
                shell.ask(
                        "cas /config 0 /members 0 /new missing then set insert /members me queue push /jobs/urgent wash"
                                + " create blob /new blob put /config/colour red if value blue"));
        assertEquals("[red 1]", shell.ask("blob get /config/colour"));
        assertEquals("[newest 7]", shell.ask("changes 3").replaceAll("^.oldest 1 (newest \\d+) .*", "[$1]"));
    }

    @Test
    void guardOnDirectoryDetectsChangeOfDescendant() {
        assertEquals("[OK 0]", shell.ask("blob put /config/size 5"));
        assertEquals("CONFLICT /config has version 1, not 0", shell.ask("cas /config 0 then blob put /config/size 6"));
    }

    @Test
    void lockGuardAdmitsOnlyTheCurrentHolder() {
        assertEquals("1", shell.ask("lock acquire /paint"));
        String change = " then blob put /config/colour ";
        assertEquals("[[OK 1]]", shell.ask("cas lock /paint 1 /config 0" + change + "red"));
        shell.ask("lock release /paint 1");
        assertEquals("2", shell.ask("lock acquire /paint"));
        assertEquals("CONFLICT token 1 no longer holds the lock /paint", shell.ask("cas lock /paint 1" + change + "1"));
        assertEquals("[[OK 2]]", shell.ask("cas lock /paint 2" + change + "green"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "cas /members 0 /jobs 5 then delete /members | CONFLICT /jobs has version 0, not 5",
                "cas /members missing then delete /members | CONFLICT /members has version 0, not missing",
                "cas /x 0 then delete /members | CONFLICT /x does not exist",
                "cas then delete /members queue push /members x | NOTFOUND there is no queue /members; CREATE makes one",
                "cas then delete /members blob put /config/colour 1 if value red"
                        + " | CONFLICT /config/colour has another value, with index 3",
                "cas /members 0 then | ERR after the versions, THEN and at least one change must follow",
                "cas /members 0 | ERR after the versions, THEN and at least one change must follow",
                "cas /members x then delete /members | ERR the version of /members must be a whole number, 0 or more",
                "cas /members 0 then delete | ERR wrong number of arguments for 'delete' command",
                "cas /members 0 then set insert /members | ERR wrong number of arguments for 'set' command",
                "cas /members 0 then ls | ERR 'ls' begins no change that CAS can make; it can create, delete, blob put,"
                        + " queue push, queue pop, set insert, set remove, key put, key delete, key refresh",
            })
    void failedCasChangesNothing(String command, String error) {
        assertEquals(error, shell.ask(command));
        assertEquals(
                "[/config 0 /config/colour 0 /jobs 0 /jobs/urgent 0 /members 0]", shell.ask("ls"), "nothing was done");
    }
}
