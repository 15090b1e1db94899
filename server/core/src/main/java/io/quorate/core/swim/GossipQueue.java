package io.quorate.core.swim;

import io.quorate.core.NodeId;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** The updates that this member still piggybacks on messages: at most one per member (SWIM 4.1). */
final class GossipQueue {

    /** With n members, each update is gossiped about {@code RETRANSMIT_FACTOR * log2(n)} times. */
    private static final int RETRANSMIT_FACTOR = 3;

    private static final class Item {
        private final MemberUpdate update;
        private int transmissions;

        Item(MemberUpdate update) {
            this.update = update;
        }
    }

    private final List<Item> items = new ArrayList<>();

    void add(MemberUpdate update) {
        drop(update.member());
        items.addFirst(new Item(update));
    }

    void drop(NodeId member) {
        items.removeIf(item -> item.update.member().equals(member));
    }

    /** Fills a message up with the updates that were sent least often. */
    void addTo(List<MemberUpdate> updates, int members) {
        if (items.isEmpty()) return;
        int freeBytes = SwimMessage.UPDATES_BYTES_MAX;
        for (MemberUpdate each : updates) freeBytes -= each.bytes();
        for (Item item : items) {
            if (!updates.contains(item.update)) {
                freeBytes -= item.update.bytes();
                if (freeBytes < 0) break;
                updates.add(item.update);
            }
            item.transmissions++;
        }
        int enough = RETRANSMIT_FACTOR * (Integer.SIZE - Integer.numberOfLeadingZeros(members));
        items.removeIf(item -> item.transmissions >= enough);
        items.sort(Comparator.comparingInt(item -> item.transmissions));
    }
}
