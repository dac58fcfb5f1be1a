package dev.huck.server;

import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Snapshot;
import java.io.DataInput;
import java.nio.file.Path;
import java.util.Arrays;

/** A test program whose state machine fills the heap completely and retains the memory. */
final class HeapFillingMachine implements Machine {
    private static final Object[] RETAINED = new Object[2];
    private static volatile boolean keepFilling = true;

    /**
     * Runs the state machine as a server or in an embedded node.
     *
     * @param arguments {@code server} and its options, or {@code embedded} and a directory
     */
    public static void main(String[] arguments) throws InterruptedException {
        if (arguments[0].equals("server")) {
            HuckServer.of("glutton", HeapFillingMachine::new).run(Arrays.copyOfRange(arguments, 1, arguments.length));
        } else {
            embed(Path.of(arguments[1]));
            System.exit(0);
        }
    }

    private static void embed(Path directory) throws InterruptedException {
        Node node = Node.open(directory, "127.0.0.1:0", HeapFillingMachine::new);
        System.out.println("listening on " + node.address());
        try {
            node.awaitClose();
        } catch (HuckException e) {
            keepFilling = false;
            RETAINED[0] = null;
            System.out.println("ended: " + e.getMessage());
        }
    }

    /** {@code FILL} fills the heap once; after {@code REFILL}, a thread also allocates any memory that becomes free. */
    @Override
    public void command(Applier applier, Command command) {
        applier.write(
                (context, write, reply) -> {
                    if (write.name().equalsIgnoreCase("refill")) {
                        Thread thread = new Thread(HeapFillingMachine::fillForever);
                        thread.setDaemon(true);
                        thread.start();
                    }
                    if (keepFilling) {
                        throw fill(0);
                    }
                },
                command);
    }

    private static void fillForever() {
        while (keepFilling) {
            fill(1);
        }
    }

    private static OutOfMemoryError fill(int place) {
        int size = 1 << 16;
        while (true) {
            try {
                Object[] more = new Object[size];
                more[0] = RETAINED[place];
                RETAINED[place] = more;
            } catch (OutOfMemoryError e) {
                if (size == 1) {
                    return e;
                }
                size /= 16;
            }
        }
    }

    @Override
    public Snapshot snapshot() {
        return out -> {};
    }

    @Override
    public void restore(DataInput in) {}
}
