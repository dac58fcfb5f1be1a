package dev.huck.json;

import dev.huck.json.ProgramCode.Body;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.JumpInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.analysis.Analyzer;
import org.objectweb.asm.tree.analysis.AnalyzerException;
import org.objectweb.asm.tree.analysis.Frame;
import org.objectweb.asm.tree.analysis.SourceInterpreter;
import org.objectweb.asm.tree.analysis.SourceValue;

/** Tells which instructions can have produced the operands of another one, and what can run after it. */
final class DataFlow {
    private final Map<Body, Analysis> byBody = new HashMap<>();

    private static final class Analysis extends Analyzer<SourceValue> {
        final Map<Integer, Set<Integer>> successors = new HashMap<>();

        Analysis() {
            super(new Tracer());
        }

        @Override
        protected void newControlFlowEdge(int from, int to) {
            successors.computeIfAbsent(from, any -> new HashSet<>()).add(to);
        }
    }

    /** Follows a value through local variables and casts. */
    private static final class Tracer extends SourceInterpreter {
        Tracer() {
            super(Opcodes.ASM9);
        }

        @Override
        public SourceValue copyOperation(AbstractInsnNode instruction, SourceValue value) {
            return value.insns.isEmpty() ? super.copyOperation(instruction, value) : value;
        }

        @Override
        public SourceValue unaryOperation(AbstractInsnNode instruction, SourceValue value) {
            return instruction.getOpcode() == Opcodes.CHECKCAST ? value : super.unaryOperation(instruction, value);
        }
    }

    private Analysis analysisOf(Body body) {
        return byBody.computeIfAbsent(body, any -> {
            Analysis analysis = new Analysis();
            try {
                analysis.analyze(body.owner().name, body.method());
            } catch (AnalyzerException e) {
                throw new IllegalStateException("the JVM has accepted code that is invalid", e);
            }
            return analysis;
        });
    }

    /** Returns the receiver and the arguments of a call; none if it can't be reached. */
    List<SourceValue> operandsOf(MethodInsnNode call, Body body) {
        return topOfStack(
                call, body, Type.getArgumentCount(call.desc) + (call.getOpcode() == Opcodes.INVOKESTATIC ? 0 : 1));
    }

    /** Returns the uppermost values before an instruction, the lowest first; none if it can't be reached. */
    List<SourceValue> topOfStack(AbstractInsnNode instruction, Body body, int count) {
        Frame<SourceValue> frame =
                analysisOf(body).getFrames()[body.method().instructions.indexOf(instruction)];
        List<SourceValue> values = new ArrayList<>();
        for (int i = count; frame != null && i > 0; i--) {
            values.add(frame.getStack(frame.getStackSize() - i));
        }
        return values;
    }

    /** Returns the instructions that can follow only one of a condition's outcomes. */
    List<AbstractInsnNode> decidedBy(JumpInsnNode condition, Body body) {
        BitSet decided = reachableFrom(condition.label, body);
        decided.xor(reachableFrom(condition.getNext(), body));
        return decided.stream().mapToObj(body.method().instructions::get).toList();
    }

    private BitSet reachableFrom(AbstractInsnNode start, Body body) {
        BitSet reached = new BitSet();
        Deque<Integer> open =
                new ArrayDeque<>(List.of(body.method().instructions.indexOf(start)));
        for (Integer next = open.poll(); next != null; next = open.poll()) {
            if (!reached.get(next)) {
                reached.set(next);
                open.addAll(analysisOf(body).successors.getOrDefault(next, Set.of()));
            }
        }
        return reached;
    }
}
