package io.quorate.replica.dynamo;

import io.quorate.core.NodeId;
import io.quorate.core.command.ClusterVersion;
import io.quorate.core.dynamo.api.RingEnvelope;
import io.quorate.core.dynamo.api.RingMessage;
import io.quorate.core.engine.GroupId;
import io.quorate.replica.api.Outbox;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Sends a ring's messages. The rows and acknowledgements that one turn has for a peer leave as one
 * message. The order of the messages to each peer is kept.
 */
final class RingOutbox {

    /** A batch ends before it exceeds this size. So a large row travels alone. */
    private static final int BATCH_BYTES_MAX = 64 << 10;

    private final GroupId group;
    private final Outbox outbox;
    private final Map<NodeId, OpenBatch> batches = new LinkedHashMap<>();
    private boolean isBatching;

    RingOutbox(GroupId group, Outbox outbox) {
        this.group = group;
        this.outbox = outbox;
    }

    void setClusterVersion(int version) {
        isBatching = version >= ClusterVersion.WITH_RING_BATCHES;
    }

    void send(NodeId to, RingEnvelope envelope) {
        OpenBatch batch = batches.computeIfAbsent(to, OpenBatch::new);
        if (isBatching && RingMessage.Batch.accepts(envelope.message())) {
            batch.add(envelope);
        } else {
            batch.send();
            outbox.send(group, to, envelope);
        }
    }

    /** Ends a turn. */
    void flush() {
        batches.values().forEach(OpenBatch::send);
        batches.clear();
        outbox.flush();
    }

    private final class OpenBatch {
        private final NodeId to;
        private final List<RingMessage> messages = new ArrayList<>();
        private long ringVersion;
        private int bytes;

        OpenBatch(NodeId to) {
            this.to = to;
        }

        void add(RingEnvelope envelope) {
            int size = envelope.bytes();
            if (envelope.version() != ringVersion
                    || bytes + size > BATCH_BYTES_MAX
                    || messages.size() == RingMessage.Batch.MESSAGES_MAX) send();
            ringVersion = envelope.version();
            bytes += size;
            messages.add(envelope.message());
        }

        void send() {
            if (messages.isEmpty()) return;
            RingMessage message =
                    messages.size() == 1
                            ? messages.getFirst()
                            : new RingMessage.Batch(List.copyOf(messages));
            outbox.send(group, to, new RingEnvelope(ringVersion, message));
            messages.clear();
            bytes = 0;
        }
    }
}
