package io.quorate.verify.linearizability;

import io.quorate.verify.Operation;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Searches for an order of a {@link Problem}'s operations that its model allows, as Wing and Gong
 * do. The search places any operation that need not wait for another, continues with the rest, and
 * backtracks if that fails. The calls and returns form a linked list, from which placed operations
 * are removed. The next operation is one whose call comes before the first return in the list.
 * Lowe's addition: the search remembers each combination of placed operations and state, and tries
 * it only once.
 *
 * <p>An operation that changes nothing is placed as early as possible. Delaying it would gain
 * nothing, so the search never revisits that choice. If an unplaced operation still needs the
 * current state, the search skips any operation after which that state can never return.
 *
 * <p>Open operations (writes with an unknown outcome) may take effect late or never. The search
 * tries them after the bound (completed) ones, and only right before an operation that needs them.
 * Equal open operations are placed in the order of invocation, because the earlier one can always
 * stand in for the later one. Without this rule, a history with many unknown outcomes could not be
 * decided.
 */
final class Search<S> {

    enum End {
        FOUND,
        NONE,
        OUT_OF_STEPS
    }

    /**
     * A state of the search. {@code placed} has the operations linearized so far, and {@code state}
     * is the model's state after them. {@code lastOpen} identifies the operation linearized last,
     * but only if that operation's outcome is unknown.
     */
    @SuppressWarnings("ArrayRecordComponent") // equals and hashCode read its elements
    private record Configuration(long[] placed, Object state, int lastOpen) {

        @Override
        public boolean equals(Object object) {
            return object instanceof Configuration(long[] others, Object otherState, int otherOpen)
                    && lastOpen == otherOpen
                    && Arrays.equals(placed, others)
                    && state.equals(otherState);
        }

        @Override
        public int hashCode() {
            return 31 * (31 * Arrays.hashCode(placed) + state.hashCode()) + lastOpen;
        }
    }

    /** How many final operations of the longest valid order are kept to explain a violation. */
    private static final int TAIL = 12;

    private static final int HEAD = 0;

    private final Model<S> model;
    private final Problem problem;
    private final long stepsMax;
    private final int count;

    // A circular linked list of events. 0 is its head, 2i + 1 the call of completed operation i,
    // and 2i + 2 its return.
    private final int[] next;
    private final int[] previous;

    private final Readers<S> readers;
    private final PlacedSet placedBound;
    private final PlacedSet placedOpen;
    private final int[] twins;
    private final Set<Configuration> seen = new HashSet<>();

    // The linearization so far: i for completed operation i, ~i for open (unknown) operation i.
    private final int[] order;
    private final List<S> statesBefore = new ArrayList<>();
    private int depth;
    private int boundLeft;
    private S state;
    private long steps;

    private int longest = -1;
    private List<Operation> longestTail = List.of();
    private S longestState;

    Search(Model<S> model, List<Operation> operations, long stepsMax) {
        this.model = model;
        this.problem = Problem.of(model, operations);
        this.stepsMax = stepsMax;
        count = problem.bound().size();
        next = new int[2 * count + 1];
        previous = new int[2 * count + 1];
        link();
        readers = new Readers<>(model, problem.bound());
        placedBound = new PlacedSet(count);
        placedOpen = new PlacedSet(problem.open().size());
        twins = twins(problem.open());
        order = new int[count + problem.open().size()];
        boundLeft = count;
        state = model.initial();
        longestState = state;
    }

    private void link() {
        List<Integer> events = new ArrayList<>(2 * count);
        for (int event = 1; event <= 2 * count; event++) events.add(event);
        events.sort(Comparator.comparingLong(this::time));
        int last = HEAD;
        for (int event : events) {
            next[last] = event;
            previous[event] = last;
            last = event;
        }
        next[last] = HEAD;
        previous[HEAD] = last;
    }

    private long time(int event) {
        Operation operation = problem.bound().get((event - 1) / 2);
        return isCall(event) ? operation.invoked() : operation.completed();
    }

    private static boolean isCall(int event) {
        return event % 2 == 1;
    }

    /**
     * For each operation with an unknown outcome, the index of the previous such operation that
     * made the same request; -1 if there is none.
     */
    private static int[] twins(List<Operation> open) {
        Map<Object, Integer> last = new HashMap<>();
        int[] twins = new int[open.size()];
        for (int i = 0; i < twins.length; i++) {
            Integer before = last.put(open.get(i).invocation(), i);
            twins[i] = before == null ? -1 : before;
        }
        return twins;
    }

    End run() {
        int event = next[HEAD];
        while (boundLeft > 0) {
            if (steps > stepsMax) return End.OUT_OF_STEPS;
            if (isCall(event)) {
                event = placeBound((event - 1) / 2) ? next[HEAD] : next[event];
                continue;
            }
            int resumeOpen = 0;
            while (!placeNextOpen(resumeOpen, time(event))) {
                if (depth == 0) return End.NONE;
                S after = state;
                int undone = undo();
                boolean wasForced = undone >= 0 && after.equals(state);
                if (wasForced) {
                    resumeOpen = twins.length;
                    continue;
                }
                if (undone >= 0) {
                    event = next[2 * undone + 1];
                    resumeOpen = -1;
                    break;
                }
                event = firstReturn();
                resumeOpen = ~undone + 1;
            }
            if (resumeOpen >= 0) event = next[HEAD];
        }
        remember();
        return End.FOUND;
    }

    private int firstReturn() {
        int event = next[HEAD];
        while (isCall(event)) event = next[event];
        return event;
    }

    private boolean placeBound(int operation) {
        Optional<S> after = stepped(operation);
        if (after.isEmpty()) return false;
        placedBound.add(operation);
        if (!seen.add(configuration(after.get(), 0))) {
            placedBound.remove(operation);
            return false;
        }
        push(operation, after.get());
        readers.placed(operation);
        boundLeft--;
        lift(2 * operation + 1);
        lift(2 * operation + 2);
        return true;
    }

    /**
     * Appends one operation with an unknown outcome to the linearization. Searches from index
     * {@code from}, and takes the first operation that the model allows. The operation must have
     * been invoked no later than {@code before}.
     */
    private boolean placeNextOpen(int from, long before) {
        for (int i = from; i < twins.length; i++) {
            Operation operation = problem.open().get(i);
            if (operation.invoked() > before) return false;
            if (placedOpen.contains(i)) continue;
            if (twins[i] >= 0 && !placedOpen.contains(twins[i])) continue;
            Optional<S> after = stepped(~i);
            if (after.isEmpty() || after.get().equals(state)) continue;
            placedOpen.add(i);
            if (seen.add(configuration(after.get(), ~i))) {
                push(~i, after.get());
                return true;
            }
            placedOpen.remove(i);
        }
        return false;
    }

    /** The state after operation {@code next}; empty if the model or a pruning rule rejects it. */
    private Optional<S> stepped(int next) {
        steps++;
        Optional<S> after = model.step(state, operation(next));
        if (after.isPresent() && readers.areLeftBehind(state, after.get())) return Optional.empty();
        boolean isAfterOpen = depth > 0 && order[depth - 1] < 0;
        return isAfterOpen && after.isPresent() && couldPrecede(order[depth - 1], next, after.get())
                ? Optional.empty()
                : after;
    }

    /**
     * Whether the search can skip the order "{@code open}, then {@code next}", where {@code open}
     * is a write with an unknown outcome. It can if placing {@code next} first reaches the same
     * state. That is so if {@code next} is valid without {@code open}, and either overwrites {@code
     * open} or commutes with it. If two commuting writes both have unknown outcomes, only the order
     * in which they were invoked is tried.
     */
    private boolean couldPrecede(int open, int next, S after) {
        steps++;
        Optional<S> without = model.step(statesBefore.getLast(), operation(next));
        if (without.isEmpty()) return false;
        if (without.get().equals(after)) return true;
        boolean mayBeSwapped = next >= 0 || ~next < ~open;
        return mayBeSwapped
                && model.step(without.get(), operation(open)).filter(after::equals).isPresent();
    }

    private Operation operation(int placed) {
        return placed >= 0 ? problem.bound().get(placed) : problem.open().get(~placed);
    }

    private Configuration configuration(S reached, int lastOpen) {
        long[] bound = placedBound.words();
        long[] open = placedOpen.words();
        long[] both = Arrays.copyOf(bound, bound.length + open.length);
        System.arraycopy(open, 0, both, bound.length, open.length);
        return new Configuration(both, reached, lastOpen);
    }

    private void push(int operation, S after) {
        order[depth++] = operation;
        statesBefore.add(state);
        state = after;
    }

    /** Pops the last operation off the linearization {@link #order}, and returns that entry. */
    private int undo() {
        remember();
        int operation = order[--depth];
        state = statesBefore.removeLast();
        if (operation >= 0) {
            placedBound.remove(operation);
            readers.waits(operation);
            boundLeft++;
            unlift(2 * operation + 2);
            unlift(2 * operation + 1);
        } else {
            placedOpen.remove(~operation);
        }
        return operation;
    }

    private void lift(int event) {
        next[previous[event]] = next[event];
        previous[next[event]] = previous[event];
    }

    private void unlift(int event) {
        next[previous[event]] = event;
        previous[next[event]] = event;
    }

    private void remember() {
        int placed = count - boundLeft;
        if (placed <= longest) return;
        longest = placed;
        longestState = state;
        List<Operation> tail = new ArrayList<>();
        for (int i = Math.max(0, depth - TAIL); i < depth; i++) tail.add(operation(order[i]));
        longestTail = tail;
    }

    /** The last operations of the longest valid order that the search has found. */
    List<Operation> longestTail() {
        return longestTail;
    }

    /** The state at the end of the longest partial linearization that the search has found. */
    S longestState() {
        return longestState;
    }
}
