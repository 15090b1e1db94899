package io.quorate.core.swim;

import io.quorate.core.NodeId;

/** What this member knows of another one. */
final class Peer {

    final NodeId id;
    final long addedNanos;
    News news;
    Verdict verdict = Verdict.UNKNOWN;

    /** The link, until the member has acknowledged a datagram, and after it has missed one. */
    Way way = Way.LINK;

    /** How many of its turns have passed without a probe since the last one. */
    int turnsSpared;

    Peer(NodeId id, long addedNanos) {
        this.id = id;
        this.addedNanos = addedNanos;
        this.news = News.alive(id, 0);
    }
}
