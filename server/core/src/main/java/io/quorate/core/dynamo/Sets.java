package io.quorate.core.dynamo;

import io.quorate.core.Bytes;
import io.quorate.core.causal.Row;
import io.quorate.core.causal.Sibling;
import io.quorate.core.dynamo.api.RingReply;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Observed-remove sets (OR-sets), stored as one sibling per element. A removal supersedes only the
 * additions that it has read, so a concurrent addition survives.
 */
final class Sets {

    /** The most elements in a set. The merge of five replicas' full sets still fits in one row. */
    private static final int ELEMENTS_MAX = 1_000;

    private static final int BYTES_MAX = 1 << 20;

    static final RingReply.Refused FULL =
            new RingReply.Refused(
                    RingReply.Reason.TOO_LARGE,
                    "a set has at most "
                            + ELEMENTS_MAX
                            + " elements, of "
                            + BYTES_MAX
                            + " bytes together");

    private Sets() {}

    static Predicate<Sibling> isOf(Bytes element) {
        return sibling -> sibling.value().filter(element::equals).isPresent();
    }

    /** The set as clients see it: each element once, sorted, with its latest expiry. */
    static List<Sibling> visibleValues(List<Sibling> siblings) {
        SortedMap<Bytes, Sibling> elements = new TreeMap<>();
        for (Sibling each : siblings)
            elements.merge(each.value().orElseThrow(), each, Sets::longerLived);
        return List.copyOf(elements.values());
    }

    private static Sibling longerLived(Sibling one, Sibling other) {
        return other.expiresMillis() == 0 || one.isExpiredAt(other.expiresMillis()) ? other : one;
    }

    /**
     * Whether an addition grows a set beyond its size limits. A merge of replicas can leave a set
     * above the limits. Adding an existing element to such a set is still allowed.
     */
    static boolean isOverfilled(Row before, Row after) {
        List<Sibling> elements = after.values();
        return elements.size() > before.values().size()
                && (elements.size() > ELEMENTS_MAX
                        || elements.stream().mapToLong(it -> it.value().orElseThrow().size()).sum()
                                > BYTES_MAX);
    }
}
