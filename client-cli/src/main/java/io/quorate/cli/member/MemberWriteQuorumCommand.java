package io.quorate.cli.member;

import io.quorate.cli.output.Streams;
import io.quorate.client.ChangeResult;
import io.quorate.client.KvClient;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;

@Command(
        name = "write-quorum",
        description = "Sets how many voters must hold a write. Only Paxos allows that.",
        footer = {
            "",
            "With a write quorum of W among N voters, an election needs N - W + 1 of them, and at",
            "least a majority. W lost disks may lose an acknowledged write. With 2 of 5, a leader",
            "goes on while three voters are down, but cannot be replaced while two are down.",
            "'kvctl group describe' shows a write quorum while it is less than a majority.",
            "",
            "Examples:",
            "  kvctl member write-quorum 2",
            "  kvctl member write-quorum majority"
        })
public final class MemberWriteQuorumCommand extends MemberChangeCommand {

    private static final String MAJORITY = "majority";

    @Parameters(
            index = "0",
            paramLabel = "VOTERS",
            description = "A number from 2 to a majority of the voters, or 'majority'.")
    private String voters;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "GROUP",
            description = "The number of the group; 1 if none is named.")
    private int group = 1;

    @Override
    CompletableFuture<ChangeResult> request(KvClient client) {
        if (!voters.matches(MAJORITY + "|[2-9]|[1-9][0-9]"))
            throw usageError(
                    "'" + voters + "' is no write quorum: name 2 or more voters, or 'majority'");
        if (group < 1) throw usageError("groups are numbered from 1");
        int size = voters.equals(MAJORITY) ? 0 : Integer.parseInt(voters);
        return client.inGroup(group).cluster().writeQuorum(size);
    }

    @Override
    String summary() {
        return voters.equals(MAJORITY)
                ? "writes need a majority of the voters"
                : meaning(Integer.parseInt(voters)) + ", while that is less than a majority";
    }

    /** Explains a write quorum of this size to the user. Prints nothing for 0 (a majority). */
    public static void print(int size, Streams streams) throws IOException {
        if (size > 0) streams.line("Write quorum: " + meaning(size) + ".");
    }

    /**
     * Explains to the user what a write quorum of this size means for writes, elections and lost
     * disks. The sentence has no full stop.
     */
    private static String meaning(int size) {
        return "writes need %s voters and elections all but %s, and %s lost disks may lose a write"
                .formatted(size, size - 1, size);
    }
}
