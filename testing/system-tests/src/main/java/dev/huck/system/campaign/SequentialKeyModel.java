package dev.huck.system.campaign;

import dev.huck.raft.testkit.linear.Model;

/**
 * The sequential specification of one key, for the linearizability checker. The state is the key's value; empty if the
 * key does not exist.
 */
final class SequentialKeyModel implements Model<String, RecordedOperation, String> {
    @Override
    public String initial() {
        return "";
    }

    @Override
    public String step(String value, RecordedOperation call, String output) {
        return switch (call.kind()) {
            case GET -> output == null || output.equals(value) ? value : null;
            case SET -> call.value();
            case INCR -> {
                String next = "" + (value.isEmpty() ? 1 : Long.parseLong(value) + 1);
                yield output == null || output.equals(next) ? next : null;
            }
            case APPEND -> {
                String next = value + call.value();
                yield output == null || output.equals("" + next.length()) ? next : null;
            }
        };
    }
}
