package io.quorate.cli.txn;

import io.quorate.cli.base.CommandGroup;
import io.quorate.cli.base.Futures;
import io.quorate.cli.base.Subcommand;
import io.quorate.cli.output.ExitCode;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Table;
import io.quorate.cli.output.Text;
import io.quorate.cli.status.MemberStatuses;
import io.quorate.cli.status.PlacedGroups;
import io.quorate.client.KvClient;
import io.quorate.client.Transactions;

import picocli.CommandLine.Command;

import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

@Command(
        name = "transactions",
        description = "Shows the open transactions across groups.",
        subcommands = TransactionsCommand.ListAll.class,
        footer = {"", "'kvctl txn' runs them.", "", "Examples:", "  kvctl transactions list"})
public final class TransactionsCommand extends CommandGroup {

    @Command(
            name = "list",
            description = "Shows the transactions that are not complete, and what they wait for.",
            footer = {
                "",
                "This works without a majority, too. A transaction goes on by itself once the"
                        + " groups",
                "that it waits for have a majority: see 'kvctl group list'.",
                "",
                "Examples:",
                "  kvctl transactions list"
            })
    static final class ListAll extends Subcommand {

        @Override
        protected int run(KvClient client) throws IOException {
            List<Transactions.Open> open = open(client);
            if (wantsJson()) {
                for (Transactions.Open txn : open) printJson(json -> fields(json, txn));
            } else if (open.isEmpty()) {
                streams().line("no transaction is open");
            } else {
                var table = new Table("ID", "STAGE", "AGE", "GROUPS", "WAITS FOR");
                for (Transactions.Open txn : open)
                    table.row(
                            txn.id(),
                            Text.lowerCase(txn.stage()),
                            String.format(Locale.ROOT, "%.1fs", txn.age().toMillis() / 1e3),
                            numbers(txn.groups()),
                            numbers(txn.waitsFor()));
                table.print(streams());
            }
            return ExitCode.DONE;
        }

        /**
         * Lists the unfinished transactions that span consensus groups.
         *
         * <p>If any group runs on only part of the cluster, a single member might not know every
         * transaction. This method then asks all members, and merges their lists. If all those
         * requests fail, it asks once more through {@code client}, so that the user sees an error
         * with the cause.
         */
        private List<Transactions.Open> open(KvClient client) {
            if (PlacedGroups.of(client).isEmpty())
                return client.transactions().list().transactions();
            var asked =
                    MemberStatuses.require(client, globals().endpoints()).members().stream()
                            .map(member ->
                                    member.through(client)
                                            .transactions()
                                            .listAsync(member.address()))
                            .toList();
            Map<String, Transactions.Open> byId = new TreeMap<>();
            List<Transactions.OpenList> lists = Futures.successful(asked);
            if (lists.isEmpty()) return client.transactions().list().transactions();
            for (Transactions.OpenList list : lists)
                list.transactions().forEach(txn -> byId.putIfAbsent(txn.id(), txn));
            return List.copyOf(byId.values());
        }

        private static void fields(Json json, Transactions.Open txn) {
            json.field("id", txn.id()).field("stage", Text.lowerCase(txn.stage()));
            json.field("age_ms", txn.age().toMillis());
            json.numbers("groups", txn.groups()).numbers("waits_for", txn.waitsFor());
        }

        private static String numbers(List<Integer> groups) {
            return groups.stream().map(String::valueOf).collect(Collectors.joining(","));
        }
    }
}
