package io.quorate.core.swim;

import io.quorate.core.NodeId;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** The gossip queue: the updates that this member still piggybacks on its messages, at most one for each member (SWIM, 4.1). */
final class Rumours {

    /** An update is sent so many times the binary logarithm of the number of members. */
    private static final int TELLINGS_FACTOR = 3;

    private static final class Rumour {
        private final News news;
        private int tellings;

        Rumour(News news) {
            this.news = news;
        }
    }

    private final List<Rumour> rumours = new ArrayList<>();

    void spread(News news) {
        drop(news.member());
        rumours.addFirst(new Rumour(news));
    }

    void drop(NodeId member) {
        rumours.removeIf(rumour -> rumour.news.member().equals(member));
    }

    /** Fills a message up with the updates that were sent least often. */
    void addTo(List<News> news, int members) {
        if (rumours.isEmpty()) return;
        int room = SwimMessage.NEWS_BYTES_MAX;
        for (News each : news) room -= each.bytes();
        for (Rumour rumour : rumours) {
            if (!news.contains(rumour.news)) {
                room -= rumour.news.bytes();
                if (room < 0) break;
                news.add(rumour.news);
            }
            rumour.tellings++;
        }
        int enough = TELLINGS_FACTOR * (Integer.SIZE - Integer.numberOfLeadingZeros(members));
        rumours.removeIf(rumour -> rumour.tellings >= enough);
        rumours.sort(Comparator.comparingInt(rumour -> rumour.tellings));
    }
}
