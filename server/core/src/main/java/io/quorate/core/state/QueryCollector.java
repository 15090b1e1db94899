package io.quorate.core.state;

import io.quorate.core.Bytes;
import io.quorate.core.command.KeyVersion;
import io.quorate.core.command.Outcome;
import io.quorate.core.command.Query;
import io.quorate.core.command.Selection;
import io.quorate.core.command.Version;
import io.quorate.core.state.batch.EntryChanges;
import io.quorate.core.state.row.RowLayout;
import io.quorate.core.state.row.VersionRow;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Collects the result of a {@link Query}, key by key. A sorted query holds all matching keys in
 * memory, and they count toward the memory budget of the log entry being applied.
 */
final class QueryCollector implements EntryChanges.Visitor {

    private final Query query;
    private final EntryBudget budget;
    private final Function<VersionRow, Version> copy;
    private final List<KeyVersion> found = new ArrayList<>();
    private long count;
    private boolean more;

    /** {@code copy} copies a row's version, with its value. */
    QueryCollector(Query query, EntryBudget budget, Function<VersionRow, Version> copy) {
        this.copy = copy;
        this.query = query;
        this.budget = budget;
    }

    @Override
    public boolean visit(Bytes row, VersionRow live) {
        Version version = live.versionInMemory();
        if (!query.filter().holds(version)) return true;
        if (count == query.limit() && !query.isSorted()) {
            more = true;
            return false;
        }
        count++;
        if (query.content() == Query.Content.COUNT) return true;
        boolean isValueHeld = query.content() == Query.Content.VALUES || isSortedByValue();
        Version held = isValueHeld ? copy.apply(live) : version.withoutValue();
        found.add(new KeyVersion(RowLayout.key(row), held));
        return budget.countHeld(row.size() + (isValueHeld ? live.size() : 0));
    }

    private boolean isSortedByValue() {
        return query.order().by() == Selection.SortBy.VALUE;
    }

    /** The result of the read at the given revision, after all keys were visited. */
    Outcome.Read outcome(long revision) {
        if (query.isSorted()) sort();
        if (query.content() == Query.Content.KEYS && isSortedByValue())
            found.replaceAll(KeyVersion::withoutValue);
        return new Outcome.Read(revision, found, count, more);
    }

    private void sort() {
        found.sort(query.order().comparator());
        if (count <= query.limit()) return;
        more = true;
        count = query.limit();
        found.subList((int) count, found.size()).clear();
    }
}
