package io.quorate.peer;

import io.quorate.replica.api.PeerListener;

/** Stand-ins for tests that need no real peers. */
public final class TestPeers {

    static final PeerListener SILENT = new PeerListener() {};

    private TestPeers() {}

    /** A directory that knows no peer yet. */
    public static PeerDirectory directory() {
        return new PeerDirectory(0, SILENT);
    }
}
