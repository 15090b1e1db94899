package io.quorate.core.state.mvcc;

import static io.quorate.core.command.Previous.WANTED;

import io.quorate.core.Bytes;
import io.quorate.core.command.Version;
import io.quorate.core.state.row.ChangeId;
import io.quorate.core.state.row.RowLayout;
import io.quorate.core.state.row.VersionRow;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.StoreCursor;
import io.quorate.core.store.StoreView;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reads past changes for watches, in the order in which they were made. A row of CHANGES (the table
 * of changes by revision) holds the changed key and its previous version. {@link
 * VersionChain#madeBy} finds the new version.
 */
final class ChangeFeed {

    /** A page ends once this many bytes of changes were read, whether or not they matched. */
    private static final int READ_BYTES_MAX = 4 << 20;

    /** A page ends once the events that it has collected for all watches total this many bytes. */
    private static final int EVENT_BYTES_MAX = 1 << 20;

    /** One watch's request, and the events collected for it in this page. */
    private static final class Share {
        private final int number;
        private final FeedReader reader;
        private final List<KeyEvent> events = new ArrayList<>();
        private long bytes;

        /** The first change that did not fit this watch's page; its next page starts there. */
        private Optional<ChangeId> cut = Optional.empty();

        Share(int number, FeedReader reader) {
            this.number = number;
            this.reader = reader;
        }

        FeedPage page(ChangeId end) {
            ChangeId from = reader.from();
            return new FeedPage(events, cut.orElse(from.compareTo(end) > 0 ? from : end));
        }
    }

    private final StoreView view;
    private final int bytesMax;
    private final List<Share> shares = new ArrayList<>();

    /** The watches whose page of events is not full yet, indexed by key range. */
    private final IntervalTree<Share> open = new IntervalTree<>();

    private long eventBytes;

    /** Limits each reader's page to {@code bytesMax} bytes. A page's first event may be larger. */
    ChangeFeed(StoreView view, List<FeedReader> readers, int bytesMax) {
        this.view = view;
        this.bytesMax = bytesMax;
        for (FeedReader reader : readers) {
            var share = new Share(shares.size(), reader);
            shares.add(share);
            open.add(reader.filter().span(), share.number, share);
        }
    }

    /**
     * Returns a page of changes for each reader, from one shared scan of the change log. The scan
     * covers at most {@code rowsMax} changes, up to and including revision {@code through}.
     */
    List<FeedPage> pages(long through, int rowsMax) {
        ChangeId end = scan(ChangeId.first(through + 1), rowsMax);
        return shares.stream().map(share -> share.page(end)).toList();
    }

    /** Scans the change log once for all readers. Returns the id of the first unscanned change. */
    private ChangeId scan(ChangeId end, int rowsMax) {
        ChangeId from =
                shares.stream()
                        .map(share -> share.reader.from())
                        .min(ChangeId::compareTo)
                        .orElse(end);
        long read = 0;
        int rows = 0;
        try (StoreCursor changes =
                view.cursor(ColumnFamily.CHANGES, RowLayout.change(from), RowLayout.change(end))) {
            for (; changes.isValid(); changes.next()) {
                ChangeId change = RowLayout.changeId(changes.key());
                if (rows++ == rowsMax || read > READ_BYTES_MAX || open.isEmpty()) return change;
                if (isPageFull()) return change;
                Bytes value = changes.value();
                read += value.size();
                offer(change, value);
            }
        }
        return end;
    }

    private boolean isPageFull() {
        return shares.size() > 1 && eventBytes > EVENT_BYTES_MAX;
    }

    private void offer(ChangeId change, Bytes value) {
        Bytes row = RowLayout.changedKey(value);
        Bytes superseded = RowLayout.supersededVersion(value);
        boolean isDelete = !superseded.isEmpty() && VersionRow.headOf(superseded).deleted();
        List<Share> wanting = new ArrayList<>();
        open.find(row, wanting::add);
        wanting.removeIf(share ->
                change.compareTo(share.reader.from()) < 0
                        || !share.reader.filter().matches(row, isDelete));
        if (wanting.isEmpty()) return;
        boolean wantsPrevious =
                wanting.stream().anyMatch(share -> share.reader.filter().previous() == WANTED);
        Optional<Version> previous =
                superseded.isEmpty() || !wantsPrevious
                        ? Optional.empty()
                        : Optional.of(VersionRow.whole(superseded).version(view));
        Optional<Version> version =
                isDelete
                        ? Optional.empty()
                        : Optional.of(VersionChain.madeBy(view, row, change).version(view));
        var event = new KeyEvent(change, row, version, previous);
        for (Share share : wanting) add(share, share.reader.filter().project(event));
    }

    private void add(Share share, KeyEvent event) {
        share.bytes += event.bytes();
        // A change may match many watches, so the page may become full before every watch has got
        // the change. The remaining watches get the change in their next page.
        if (isPageFull() || (share.bytes > bytesMax && !share.events.isEmpty())) {
            share.cut = Optional.of(event.change());
            open.remove(share.reader.filter().span(), share.number);
        } else {
            share.events.add(event);
            eventBytes += event.bytes();
        }
    }
}
