package io.quorate.replica.watch;

import io.quorate.core.state.mvcc.KeyEvent;

import java.util.List;

/**
 * One batch of events, sent to a watch as one message.
 *
 * @param events the events, in the order of the changes
 * @param through the watch has now received every event up to this revision. If the message also
 *     has events of a later revision, the next message continues that revision
 * @param term the term or ballot round that this node is in
 * @param revision the newest revision that this node has applied
 */
public record WatchBatch(List<KeyEvent> events, long through, long term, long revision) {}
