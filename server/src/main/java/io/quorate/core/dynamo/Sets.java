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
 * Observed-remove sets whose elements are siblings. A removal supersedes the dots of its element
 * that it has read, so a concurrent addition stays.
 */
final class Sets {

    /** What each of five replicas adds apart still fits a row when it is merged. */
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

    /** Each element once, in order, with its longest life. */
    static List<Sibling> visibleValues(List<Sibling> siblings) {
        SortedMap<Bytes, Sibling> elements = new TreeMap<>();
        for (Sibling sibling : siblings) {
            elements.merge(
                    sibling.value().orElseThrow(),
                    sibling,
                    (one, other) ->
                            other.expiresMillis() == 0 || one.isExpiredAt(other.expiresMillis())
                                    ? other
                                    : one);
        }
        return List.copyOf(elements.values());
    }

    /** Whether an addition makes a set grow beyond its limits. A merge may have done that. */
    static boolean isOverfilled(Row before, Row after) {
        List<Sibling> elements = after.values();
        return elements.size() > before.values().size()
                && (elements.size() > ELEMENTS_MAX
                        || elements.stream().mapToLong(it -> it.value().orElseThrow().size()).sum()
                                > BYTES_MAX);
    }
}
