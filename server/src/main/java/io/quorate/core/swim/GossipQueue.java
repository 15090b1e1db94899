package io.quorate.core.swim;

import io.quorate.core.NodeId;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The gossip queue: the updates that this member still piggybacks on its messages, at most one for
 * each member (SWIM, 4.1).
 */
final class GossipQueue {

    /** An update is sent so many times the binary logarithm of the number of members. */
    private static final int RETRANSMIT_FACTOR = 3;

    private static final class Item {
        private final MemberUpdate news;
        private int transmissions;

        Item(MemberUpdate news) {
            this.news = news;
        }
    }

    private final List<Item> items = new ArrayList<>();

    void add(MemberUpdate news) {
        drop(news.member());
        items.addFirst(new Item(news));
    }

    void drop(NodeId member) {
        items.removeIf(item -> item.news.member().equals(member));
    }

    /** Fills a message up with the updates that were sent least often. */
    void addTo(List<MemberUpdate> news, int members) {
        if (items.isEmpty()) return;
        int freeBytes = SwimMessage.UPDATES_BYTES_MAX;
        for (MemberUpdate each : news) freeBytes -= each.bytes();
        for (Item item : items) {
            if (!news.contains(item.news)) {
                freeBytes -= item.news.bytes();
                if (freeBytes < 0) break;
                news.add(item.news);
            }
            item.transmissions++;
        }
        int enough = RETRANSMIT_FACTOR * (Integer.SIZE - Integer.numberOfLeadingZeros(members));
        items.removeIf(item -> item.transmissions >= enough);
        items.sort(Comparator.comparingInt(item -> item.transmissions));
    }
}
