package io.quorate.cli.status;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.client.GroupList;
import io.quorate.client.GroupStatus;
import io.quorate.client.Header;
import io.quorate.client.MemberStatus;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What kvctl makes of members that see a group differently. */
final class GroupViewTest {

    private static GroupStatus group(int number, String leader, long term, long applied) {
        return new GroupStatus(
                number,
                "k" + number,
                "raft",
                MemberStatus.Role.FOLLOWER,
                leader,
                term,
                applied,
                applied,
                applied,
                0,
                List.of());
    }

    private static GroupList at(String member, GroupStatus... groups) {
        return new GroupList(new Header(1, member, 1, 0, 0, Optional.empty()), List.of(groups));
    }

    @Test
    void theLeaderIsThatOfTheLatestTerm() {
        GroupView view =
                GroupView.of(
                                List.of(
                                        at("n1", group(2, "n1", 4, 10)),
                                        at("n2", group(2, "", 5, 17)),
                                        at("n3", group(2, "n3", 5, 16))))
                        .getFirst();
        assertEquals("n3", view.best().leader());
        assertEquals(7, view.lag());
    }

    @Test
    void topShowsGroupsWithoutALeaderAndThenTheBusiest() {
        var before = at("n1", group(1, "n1", 1, 90), group(2, "n1", 1, 0), group(3, "n1", 1, 0));
        var after =
                at(
                        "n1",
                        group(1, "n1", 1, 92),
                        group(2, "n1", 1, 8),
                        group(3, "", 2, 0),
                        group(4, "n1", 1, 99));
        TopGroups top =
                new TopGroups(GroupView.of(List.of(before)), Map.of())
                        .next(GroupView.of(List.of(after)), 2);
        assertEquals(Map.of(1, 1.0, 2, 4.0, 3, 0.0), top.rates());
        assertEquals(
                List.of(3, 2, 1, 4), top.outstanding().stream().map(GroupView::number).toList());
    }

    @Test
    void healthNamesEachMemberThatAGroupCannotCountOn() {
        GroupView view =
                GroupView.of(
                                List.of(
                                        at("n1", group(2, "n1", 4, 20_000)),
                                        at("n2", group(2, "", 4, 20_000)),
                                        at("n3", group(2, "n1", 4, 16))))
                        .getFirst();
        assertEquals(
                List.of(
                        "n2 knows no leader in group 2",
                        "n3 is catching up in group 2",
                        "n4 does not hold group 2 yet"),
                ClusterHealth.problems(view, List.of("n1", "n2", "n3", "n4")));
    }
}
