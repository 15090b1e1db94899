package io.quorate.client;

/** A chunk of a snapshot's file. */
record SnapshotContent(Header header, Bytes content) implements CallResult {}
