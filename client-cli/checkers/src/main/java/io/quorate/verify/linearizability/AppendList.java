package io.quorate.verify.linearizability;

import io.quorate.verify.Invocation;
import io.quorate.verify.Level;
import io.quorate.verify.Operation;
import io.quorate.verify.Outcome;
import io.quorate.verify.Response;

import java.util.List;
import java.util.Optional;

/**
 * The model of an append-only list. The longest list in any response fixes the order of the appends
 * that it shows. So the model's state is a prefix of the longest list, and the model accepts only
 * the append of that list's next element. Appends that no response shows come last, in any order.
 */
public final class AppendList implements Model<AppendList.Prefix> {

    /**
     * The state of the list during the linearizability search.
     *
     * @param size the list's length, capped at one more than the longest list that any read
     *     returned
     * @param last the list's last element; empty if there is none
     */
    public record Prefix(int size, String last) {

        @Override
        public String toString() {
            return size == 0 ? "an empty list" : "a list of " + size + " that ends in " + last;
        }
    }

    private static final String BEYOND = "what nobody read";

    private final List<String> longest;

    private AppendList(List<String> longest) {
        this.longest = longest;
    }

    /** Creates the model for checking these operations on one list. */
    public static AppendList of(List<Operation> operations) {
        List<String> longest = List.of();
        for (Operation operation : operations) {
            List<String> elements = elements(operation);
            if (elements.size() > longest.size()) longest = elements;
        }
        return new AppendList(longest);
    }

    private static List<String> elements(Operation operation) {
        return operation.outcome() instanceof Outcome.Ok(Response.Elements list, _)
                ? list.elements()
                : List.of();
    }

    @Override
    public Prefix initial() {
        return new Prefix(0, "");
    }

    @Override
    public Optional<Prefix> step(Prefix list, Operation operation) {
        Optional<Prefix> after =
                switch (operation.invocation()) {
                    case Invocation.Append(String key, String element) -> append(list, element);
                    case Invocation.ReadList(String key, Level level) -> Optional.of(list);
                    default -> throw new IllegalArgumentException("not of a list: " + operation);
                };
        return after.filter(state -> responds(operation, state));
    }

    private Optional<Prefix> append(Prefix list, String element) {
        if (list.size() > longest.size()) return Optional.of(list);
        if (list.size() == longest.size()) return Optional.of(new Prefix(list.size() + 1, BEYOND));
        if (!longest.get(list.size()).equals(element)) return Optional.empty();
        return Optional.of(new Prefix(list.size() + 1, element));
    }

    private boolean responds(Operation operation, Prefix list) {
        if (!(operation.outcome() instanceof Outcome.Ok(Response response, _))) return true;
        return switch (response) {
            case Response.Elements(List<String> elements) ->
                    list.size() == elements.size()
                            && elements.equals(longest.subList(0, list.size()));
            case Response.Stored stored -> true;
            default -> false;
        };
    }

    @Override
    public Optional<String> name(Prefix list) {
        return Optional.of(Integer.toString(list.size()));
    }

    @Override
    public Optional<String> nameNeeded(Operation operation) {
        return operation.outcome() instanceof Outcome.Ok(Response.Elements list, _)
                ? Optional.of(Integer.toString(list.elements().size()))
                : Optional.empty();
    }

    @Override
    public Optional<String> mark(Operation operation) {
        return operation.invocation() instanceof Invocation.Append(String key, String element)
                ? Optional.of(element)
                : Optional.empty();
    }

    @Override
    public List<String> marksSeen(Operation operation) {
        return elements(operation);
    }

    /**
     * Always true: the checker may drop an append with an unknown outcome if no read shows its
     * element. A read returns the whole list, so an append has no other visible effect.
     */
    @Override
    public boolean isUnseenWithoutTrace(List<Operation> operations) {
        return true;
    }
}
