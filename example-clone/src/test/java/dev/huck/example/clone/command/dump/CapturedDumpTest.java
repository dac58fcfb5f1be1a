package dev.huck.example.clone.command.dump;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import dev.huck.example.clone.rdb.RdbFile;
import dev.huck.example.clone.rdb.RdbFormat;
import dev.huck.example.clone.store.Database;
import dev.huck.example.clone.version.CommandVersionGate;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CapturedDumpTest {
    @Test
    void longStringIsWrittenWithoutACopy() {
        byte[] value = new byte[1 << 20];
        Database database = new Database(new CommandVersionGate());
        database.open(0).keys.put(new byte[] {'k'}, value);
        List<byte[]> written = new ArrayList<>();
        OutputStream out = new OutputStream() {
            @Override
            public void write(int one) {}

            @Override
            public void write(byte[] bytes, int offset, int length) {
                if (length == value.length) {
                    written.add(bytes);
                }
            }
        };
        try (CapturedDump dump = new CapturedDump(database.capture(), List.of(), 0)) {
            dump.writeKeys(RdbFormat.DEFAULT, new RdbFile.RdbFileWriter(out, RdbFormat.DEFAULT));
        }
        assertEquals(1, written.size());
        assertSame(value, written.get(0));
    }
}
