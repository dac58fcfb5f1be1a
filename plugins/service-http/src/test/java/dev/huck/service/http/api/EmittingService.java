package dev.huck.service.http.api;

import dev.huck.json.CallContext;
import dev.huck.json.Machines;
import dev.huck.raft.api.Emits;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Read;
import dev.huck.raft.api.Write;

/** A service that numbers its events. */
@Emits(EmittingService.Note.class)
public interface EmittingService {
    record Note(long number, String text) {}

    @Write
    long emit(String text, int times);

    @Read
    long emitted();

    static Machine machine() {
        return Machines.of(EmittingService.class, new State());
    }

    final class State implements EmittingService {
        private long emitted;

        @Override
        public long emit(String text, int times) {
            for (int i = 0; i < times; i++) {
                CallContext.emit(new Note(++emitted, text));
            }
            return emitted;
        }

        @Override
        public long emitted() {
            return emitted;
        }
    }
}
