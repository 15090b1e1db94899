package io.quorate.cli.doctor;

import io.quorate.cli.output.Json;
import io.quorate.cli.output.Text;

import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Formats the doctor's advised actions as text and as JSON.
 *
 * @param credentials the authentication options that the operator passed to the doctor; they are
 *     appended to each advised kvctl command that contacts the cluster
 */
record ActionFormatter(List<String> credentials, String engine) {

    /**
     * Where to run an action: a member's id, "anywhere", "all" (every member) or "new" (a new
     * machine).
     */
    static String machine(Action action) {
        return switch (action) {
            case Action.Kvctl _,
                    Action.Restore _,
                    Action.StopClients _,
                    Action.MustFinish _,
                    Action.Wait _ ->
                    "anywhere";
            case Action.Manual(var members) ->
                    members.size() == 1 ? members.getFirst() : "anywhere";
            case Action.Start(String member, _) -> member;
            case Action.Stop(String member) -> member;
            case Action.Kvd(String member, _) -> member;
            case Action.FreeSpace(String member, _) -> member;
            case Action.Join _ -> "new";
        };
    }

    String command(Action action) {
        return switch (action) {
            case Action.Kvctl(var argv) ->
                    "kvctl "
                            + words(argv)
                            + (credentials.isEmpty() || !argv.contains("--endpoints")
                                    ? ""
                                    : " " + words(credentials));
            case Action.Restore(var argv) -> "kvctl " + words(argv);
            case Action.Start(_, var argv) ->
                    "start kvd with its usual flags"
                            + (argv.isEmpty() ? "" : " and " + words(argv));
            case Action.Stop _ -> "stop kvd";
            case Action.Kvd(_, var argv) -> "run kvd once with its usual flags and " + words(argv);
            case Action.Join(String id, String address, var argv) ->
                    ("kvd --id %s --peer-listen %s %s%s   # with an empty --data-dir,"
                                    + " its own --client-listen, and the others' flags but"
                                    + " --initial-cluster")
                            .formatted(
                                    id,
                                    address,
                                    words(argv),
                                    engine.equals("paxos") ? " --engine paxos" : "");
            case Action.FreeSpace(_, long bytes) ->
                    "free " + (bytes >> 20) + " MiB on the disk of its data directory";
            case Action.StopClients(var keyspaces) ->
                    "stop the clients of "
                            + Words.keyspaces(keyspaces)
                            + " until the end of this step";
            case Action.MustFinish _ ->
                    "keep the commands below: if one fails, ask again, and go on from that one"
                            + " once no fault is left";
            case Action.Wait _ -> "wait a few seconds";
            case Action.Manual _ -> "by hand, as described";
        };
    }

    private static String words(List<String> argv) {
        return argv.stream().map(Text::shellWord).collect(Collectors.joining(" "));
    }

    void fields(Json json, Action action) {
        Function<String, Json> begin =
                name ->
                        json.field("action", name)
                                .field("machine", machine(action))
                                .field("command", command(action));
        switch (action) {
            case Action.Kvctl(var argv) -> begin.apply("kvctl").field("argv", argv);
            case Action.Restore(var argv) -> begin.apply("restore").field("argv", argv);
            case Action.Start(_, var argv) -> begin.apply("start").field("argv", argv);
            case Action.Kvd(_, var argv) -> begin.apply("kvd").field("argv", argv);
            case Action.Join(String id, String address, var argv) ->
                    begin.apply("join")
                            .field("id", id)
                            .field("peer_address", address)
                            .field("argv", argv);
            case Action.FreeSpace(_, long bytes) -> begin.apply("free_space").field("bytes", bytes);
            case Action.Manual(var members) -> begin.apply("manual").field("members", members);
            case Action.StopClients(var keyspaces) ->
                    begin.apply("stop_clients").field("keyspaces", keyspaces);
            case Action.Stop _ -> begin.apply("stop").field("argv", List.of());
            case Action.MustFinish _ -> begin.apply("must_finish").field("argv", List.of());
            case Action.Wait _ -> begin.apply("wait").field("argv", List.of());
        }
    }
}
