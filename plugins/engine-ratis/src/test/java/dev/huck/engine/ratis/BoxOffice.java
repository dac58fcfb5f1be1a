package dev.huck.engine.ratis;

import dev.huck.json.CallContext;
import dev.huck.json.Machines;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Read;
import dev.huck.raft.api.Write;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** A typed service whose constants differ from program to program. */
interface BoxOffice {
    @Write
    boolean hold(int seat);

    @Write
    void holdLater(int seat);

    /** Changes nothing, so only its result tells the programs apart. */
    @Write
    boolean check(int seat);

    @Write
    void checkLater(int seat);

    @Write
    void pay(String note);

    @Read
    String report();

    /** @param writes counts the executed writes */
    record Program(int limit, int fee, String error, AtomicInteger writes) implements Supplier<Machine> {
        Program(int limit, int fee) {
            this(limit, fee, "ERR no such seat", new AtomicInteger());
        }

        @Override
        public Machine get() {
            State state = new State();
            state.program = this;
            return Machines.of(BoxOffice.class, state);
        }
    }

    final class State implements BoxOffice {
        private final List<Integer> seats = new ArrayList<>();
        private long fees;
        private transient Program program = new Program(0, 0);

        @Override
        public boolean hold(int seat) {
            return check(seat) && seats.add(seat);
        }

        @Override
        public void holdLater(int seat) {
            CallContext.schedule(BoxOffice.class, Duration.ofMillis(500), office -> office.hold(seat));
        }

        @Override
        public boolean check(int seat) {
            program.writes().incrementAndGet();
            if (seat < 0) {
                throw new CommandException(program.error());
            }
            return seat <= program.limit();
        }

        @Override
        public void checkLater(int seat) {
            CallContext.schedule(BoxOffice.class, Duration.ZERO, office -> office.check(seat));
        }

        @Override
        public void pay(String note) {
            program.writes().incrementAndGet();
            fees += program.fee();
        }

        @Override
        public String report() {
            return seats + " " + fees;
        }
    }
}
