package io.quorate.cli.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.cli.KvctlRun;
import io.quorate.fake.Behaviour;
import io.quorate.fake.FakeCluster;
import io.quorate.v1.AddMembersRequest;
import io.quorate.v1.ErrorReason;
import io.quorate.v1.Member;
import io.quorate.v1.NewMember;
import io.quorate.v1.OperationOutcome;
import io.quorate.v1.PromoteMembersRequest;
import io.quorate.v1.RemoveMembersRequest;
import io.quorate.v1.ReplaceMemberRequest;
import io.quorate.v1.SetWriteQuorumRequest;
import io.quorate.v1.Standing;
import io.quorate.v1.StatusResponse;
import io.quorate.v1.UpdateMembersRequest;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * What {@code kvctl member} and {@code kvctl transfer-leader} send, and what they print of scripted
 * responses. MembershipIT changes the members of a real cluster.
 */
final class MemberCommandTest {

    private final FakeCluster cluster = new FakeCluster(3);

    @AfterEach
    void stop() {
        cluster.close();
    }

    private KvctlRun kvctl(String... args) {
        var all = new ArrayList<>(List.of("--endpoints", String.join(",", cluster.addresses())));
        all.addAll(List.of(args));
        return KvctlRun.kvctl(all.toArray(String[]::new));
    }

    /** From now on each status also lists n4. */
    private void listN4(Standing standing) {
        var n4 =
                Member.newBuilder()
                        .setId("n4")
                        .setPeerAddress("10.0.0.4:7201")
                        .setStanding(standing)
                        .setNext(standing);
        cluster.addedToStatus = StatusResponse.newBuilder().addMembers(n4).build();
    }

    private <T> T sent(Class<T> request) {
        return assertInstanceOf(request, cluster.lastChange);
    }

    private static List<String> words(List<NewMember> members) {
        return members.stream().map(each -> each.getId() + "=" + each.getPeerAddress()).toList();
    }

    @Test
    void theListShowsEachMembersRoleAndProgress() {
        KvctlRun list = kvctl("member", "list");
        assertEquals(0, list.code(), list.err());
        List<String> lines = list.out().lines().toList();
        assertEquals(4, lines.size());
        assertTrue(lines.get(1).startsWith("n1  voter   leader  41     0    000000000000f00d"));
        assertTrue(lines.get(2).startsWith("n2  voter   up      39     2    "), lines.get(2));
    }

    @Test
    void scriptsGetTheColumnOfLivenessOnlyIfTheyAsk() {
        listN4(Standing.STANDING_VOTER);
        assertTrue(kvctl("member", "list").out().endsWith(" 10.0.0.4:7201\n"));
        assertEquals(
                List.of("LIVENESS", "alive", "alive", "alive", "unknown"),
                kvctl("member", "list", "--liveness")
                        .out()
                        .lines()
                        .map(line -> line.substring(line.lastIndexOf(' ') + 1))
                        .toList());
    }

    @Test
    void withoutALeaderTheListNamesItsSource() {
        cluster.depose();
        KvctlRun list = kvctl("member", "list");
        assertEquals(0, list.code());
        assertTrue(list.out().contains("No leader is known: this is what n"), list.out());
        assertTrue(list.out().contains("  ?      ?    "), list.out());
    }

    @Test
    void membersAreAddedAndTheCommandSaysHowTheyAreStarted() {
        KvctlRun add = kvctl("member", "add", "n4=10.0.0.4:7201", "n5=10.0.0.5:7201");
        assertEquals(0, add.code(), add.err());
        assertTrue(add.out().startsWith("added n4, n5; accepted"), add.out());
        String join = " --join " + String.join(",", cluster.addresses());
        assertTrue(
                add.out().contains("kvd --id n5" + join + " --peer-listen 10.0.0.5:7201"),
                add.out());
        var request = sent(AddMembersRequest.class);
        assertEquals(
                List.of("n4=10.0.0.4:7201", "n5=10.0.0.5:7201"), words(request.getMembersList()));
        assertFalse(request.getAsLearners());
    }

    /** Ctrl-C during --wait has the same effect: kvctl can then ask no member. */
    @Test
    void anAcceptedChangeIsNoFailureIfNoMemberAnswersAfterIt() {
        var out =
                new ByteArrayOutputStream() {
                    @Override
                    public synchronized void write(byte[] bytes, int offset, int length) {
                        super.write(bytes, offset, length);
                        cluster.close();
                    }
                };
        String endpoints = String.join(",", cluster.addresses());
        KvctlRun add =
                KvctlRun.into(out, "member", "add", "n4=10.0.0.4:7201", "--endpoints", endpoints);
        assertTrue(out.toString(StandardCharsets.UTF_8).startsWith("added n4; accepted"));
        assertEquals("", add.err());
        assertEquals(0, add.code());
    }

    @Test
    void aWriteQuorumIsSetAndShownWithWhatItCosts() {
        String cost = "writes need 2 voters and elections all but 1, and 2 lost disks may lose";
        assertTrue(kvctl("member", "write-quorum", "2").out().startsWith(cost));
        assertEquals(2, sent(SetWriteQuorumRequest.class).getVoters());
        cluster.addedToStatus = StatusResponse.newBuilder().setWriteQuorum(2).build();
        assertTrue(kvctl("member", "list").out().contains(cost));
        assertTrue(kvctl("member", "list", "-o", "json").out().contains("\"write_quorum\":2"));
        assertEquals(0, kvctl("member", "write-quorum", "majority").code());
        assertEquals(0, sent(SetWriteQuorumRequest.class).getVoters());
        cluster.addedToStatus = StatusResponse.getDefaultInstance();
        assertFalse(kvctl("member", "list").out().contains("quorum"));
        for (String bad : List.of("0", "1", "all", "99999999999"))
            assertEquals(2, kvctl("member", "write-quorum", bad).code(), bad);
        assertEquals(2, kvctl("member", "write-quorum", "2", "0").code());
    }

    @Test
    void aLearnerIsAddedPromotedAndRemoved() {
        assertEquals(0, kvctl("member", "add", "--learner", "n4=10.0.0.4:7201").code());
        assertEquals(
                List.of("n4=10.0.0.4:7201"), words(sent(AddMembersRequest.class).getMembersList()));
        assertTrue(sent(AddMembersRequest.class).getAsLearners());
        listN4(Standing.STANDING_LEARNER);
        assertTrue(kvctl("member", "list").out().contains("n4  learner"));
        KvctlRun promoted = kvctl("member", "promote", "n4", "--wait");
        assertEquals("promoted n4; done\n", promoted.out());
        assertEquals(List.of("n4"), sent(PromoteMembersRequest.class).getIdsList());
        listN4(Standing.STANDING_VOTER);
        assertTrue(kvctl("member", "list").out().contains("n4  voter"));
        assertEquals("removed n4; done\n", kvctl("member", "remove", "n4", "--wait").out());
        assertEquals(List.of("n4"), sent(RemoveMembersRequest.class).getIdsList());
        cluster.addedToStatus = StatusResponse.newBuilder().addRemovedIds("n4").build();
        assertTrue(kvctl("member", "list", "-o", "json").out().contains("\"removed\":[\"n4\"]"));
    }

    @Test
    void aMemberIsReplaced() {
        KvctlRun replaced = kvctl("member", "replace", "n2", "n4=10.0.0.4:7201", "-o", "json");
        assertEquals(0, replaced.code(), replaced.err());
        assertTrue(
                replaced.out().startsWith("{\"accepted\":true,\"over\":false,\"header\":"),
                replaced.out());
        var request = sent(ReplaceMemberRequest.class);
        assertEquals("n2", request.getId());
        assertEquals(List.of("n4=10.0.0.4:7201"), words(List.of(request.getReplacement())));
    }

    @Test
    void membersGetNewAddressesAsOneChange() {
        KvctlRun updated =
                kvctl("member", "update", "n1=10.1.0.1:7201", "n3=10.1.0.3:7201", "--wait");
        assertEquals("updated n1, n3; done\n", updated.out(), updated.err());
        assertEquals(
                List.of("n1=10.1.0.1:7201", "n3=10.1.0.3:7201"),
                words(sent(UpdateMembersRequest.class).getMembersList()));
        listN4(Standing.STANDING_VOTER);
        String members = kvctl("member", "list", "-o", "json").out();
        for (String address : List.of("127.0.0.1:7200", "10.0.0.4:7201")) {
            assertTrue(members.contains("\"peer_address\":\"" + address + "\""), members);
        }
    }

    @Test
    void leadershipIsTransferred() {
        assertEquals("n3 leads\n", kvctl("transfer-leader", "n3").out());
        assertEquals("n2 leads\n", kvctl("transfer-leader").out());
        assertTrue(kvctl("transfer-leader", "-o", "json").out().startsWith("{\"leader\":\"n2\""));
    }

    @Test
    void aRefusalSaysWhyAndWhatToDo() {
        cluster.member(1).script(Behaviour.refuse(ErrorReason.WOULD_LOSE_QUORUM));
        KvctlRun refused = kvctl("member", "remove", "n2");
        assertEquals(1, refused.code());
        assertEquals(
                "kvctl member remove: too few of the remaining voters would be up (refused:"
                        + " WOULD_LOSE_QUORUM); nothing was changed. First restart the members"
                        + " that are down, and let them catch up.\n",
                refused.err());
        cluster.member(1).script(Behaviour.refuse(ErrorReason.UNFIT_CHANGE));
        assertEquals(1, kvctl("member", "promote", "n2").code());
        cluster.member(1).script(Behaviour.refuse(ErrorReason.NOT_HANDED_OVER));
        assertEquals(1, kvctl("transfer-leader").code());
    }

    @Test
    void aChangeThatWaitsForAnEarlierOneIsTriedAgain() {
        cluster.member(1).script(Behaviour.refuse(ErrorReason.CHANGE_IN_PROGRESS));
        assertEquals(0, kvctl("member", "remove", "n2").code());
    }

    @Test
    void anUnknownOutcomeIsExitCode4AndIsNotTriedAgain() {
        cluster.member(1)
                .script(
                        new Behaviour.Refuse(
                                ErrorReason.OUTCOME_UNKNOWN, OperationOutcome.UNKNOWN, "", 0));
        KvctlRun unknown = kvctl("member", "remove", "n2");
        assertEquals(4, unknown.code());
        assertTrue(unknown.err().contains("See 'kvctl member list' before"), unknown.err());
    }

    @Test
    void aChangeThatMakesNoSenseIsNotSent() {
        for (String bad : List.of("n4", "=1.2.3.4:1", "n4=host")) {
            KvctlRun wrong = kvctl("member", "add", bad);
            assertEquals(2, wrong.code(), bad);
            assertTrue(wrong.err().contains("is not NAME=HOST:PORT"), wrong.err());
        }
        for (String bad : List.of("n4=kv_4:7201", "n4=::1:7204", "n4=a:0")) {
            assertEquals(2, kvctl("member", "add", bad).code(), bad);
            assertEquals(2, kvctl("member", "replace", "n2", bad).code(), bad);
            assertEquals(2, kvctl("member", "update", bad).code(), bad);
        }
        assertEquals(0, cluster.member(1).requests(), "nothing was sent");
        assertEquals(2, kvctl("member").code());
        assertEquals(2, kvctl("member", "remove").code());
        assertEquals(2, kvctl("member", "add", "n4=a:1", "n4=b:1").code());
    }

    @Test
    void eachCommandHasItsHelp() {
        for (String command : List.of("list", "add", "remove", "replace", "promote", "update")) {
            KvctlRun help = KvctlRun.kvctl("member", command, "--help");
            assertEquals(0, help.code());
            assertTrue(help.out().contains("kvctl member " + command), help.out());
        }
        assertTrue(KvctlRun.kvctl("transfer-leader", "--help").out().contains("SIGTERM"));
    }
}
