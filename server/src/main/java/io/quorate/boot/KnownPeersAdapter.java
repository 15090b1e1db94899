package io.quorate.boot;

import io.quorate.boot.storage.KnownPeers;
import io.quorate.core.NodeId;
import io.quorate.replica.node.IncarnationCheck;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.OptionalLong;

/** Lets the peer handshake check disk ids against those recorded in the data directory. */
final class KnownPeersAdapter implements IncarnationCheck.PeerIncarnations {

    private final KnownPeers known;

    KnownPeersAdapter(KnownPeers known) {
        this.known = known;
    }

    /** Durably records a new peer's disk id. Returns the recorded id if this one differs. */
    @Override
    public Optional<Long> register(NodeId peer, long incarnation) {
        OptionalLong before = known.incarnationOf(peer);
        if (before.isPresent()) {
            long met = before.getAsLong();
            return met == incarnation ? Optional.empty() : Optional.of(met);
        }
        try {
            known.record(peer, incarnation);
            return Optional.empty();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot remember peer " + peer, e);
        }
    }
}
