package io.quorate.replica.dynamo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.adapter.rocks.RocksStore;
import io.quorate.adapter.rocks.StoreOpenException;
import io.quorate.adapter.rocks.TestStores;
import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.causal.Dot;
import io.quorate.core.causal.Ring;
import io.quorate.core.causal.RingSettings;
import io.quorate.core.causal.Row;
import io.quorate.core.dynamo.api.Hint;
import io.quorate.core.dynamo.api.RingEffect;
import io.quorate.core.dynamo.api.RingLimits;
import io.quorate.core.dynamo.api.RingMetadata;
import io.quorate.core.dynamo.api.StoreEdit;
import io.quorate.core.placement.Zones;
import io.quorate.core.store.ColumnFamily;
import io.quorate.core.store.Store;
import io.quorate.core.store.StoreBatch;
import io.quorate.core.store.StoreCursor;
import io.quorate.core.store.StoreView;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The batches of a ring on the real store. */
final class RedoRecordTest {

    private static final NodeId N1 = new NodeId("n1");
    private static final Ring RING =
            Ring.create(
                    new RingSettings(1, 1, 1, RingSettings.Conflict.SIBLINGS),
                    Bytes.wrap(new byte[Ring.SECRET_BYTES]),
                    List.of(N1),
                    Zones.NONE);

    private static void write(Store store, Stream<StoreEdit> edits) {
        var keep = new RingEffect.Persist(edits.toList(), RingMetadata.initial(RING, N1));
        StoreBatch batch = store.batch();
        RedoRecord.replay(1, RedoRecord.encode(keep, 0), batch);
        assertTrue(store.write(batch) && store.flush());
    }

    private static Hint hint(int dot) {
        return new Hint(new Hint.Id(0, new Dot(dot)), Bytes.utf8("cart"), Row.NONE, 0);
    }

    @Test
    void deliveredHintsAreNotInTheWayOfTheNextPage(@TempDir Path directory)
            throws StoreOpenException {
        try (RocksStore store = TestStores.open(directory)) {
            write(
                    store,
                    IntStream.range(0, 10_000).mapToObj(dot -> new StoreEdit.SetHint(hint(dot))));
            write(
                    store,
                    IntStream.range(0, 9_999)
                            .filter(dot -> dot != 9_995)
                            .mapToObj(dot -> new StoreEdit.DropHint(hint(dot).id())));

            assertEquals(
                    List.of(hint(9_995), hint(9_999)),
                    new RingStore(store, RingLimits.defaults()).hints(0, 10));
            try (StoreView view = store.view();
                    StoreCursor first =
                            view.cursor(
                                    ColumnFamily.HISTORY,
                                    RingStoreLayout.hintPrefix(0),
                                    RingStoreLayout.hintPrefix(1))) {
                assertEquals(0, first.skipped());
            }
        }
    }
}
