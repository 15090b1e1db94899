package io.quorate.replica.watch;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class WatchHubHistoryTest {

    private static final int HISTORIES = 300;

    @Test
    void everyWatcherGetsTheChangesInTheStore() {
        for (long seed = 1; seed <= HISTORIES; seed++) WatchHubHistory.play(seed);
    }
}
