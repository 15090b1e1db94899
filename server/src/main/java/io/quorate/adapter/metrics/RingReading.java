package io.quorate.adapter.metrics;

import io.quorate.core.dynamo.RingStatus;
import io.quorate.core.engine.GroupId;

/** One quorum keyspace, as this node sees it. */
public record RingReading(GroupId id, String keyspace, RingStatus status) {}
