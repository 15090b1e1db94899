package io.quorate.cli.kv;

import io.quorate.cli.base.SharedOption;
import io.quorate.cli.output.ExitCode;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Text;
import io.quorate.client.Kv;
import io.quorate.client.ListQuery;
import io.quorate.client.ListResult;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.util.EnumSet;
import java.util.Set;

@Command(
        name = "ls",
        description = "Lists the keys and folders of one level.",
        footer = {
            "",
            "Keys that have the delimiter after PREFIX are shown as one folder, whose name ends",
            "with it. What lies in a folder is skipped. Every 1,000 names are of one revision.",
            "",
            "Examples:",
            "  kvctl ls                      the top level",
            "  kvctl ls config/              what lies in the folder config/",
            "  kvctl ls --delimiter : user:"
        })
public final class LsCommand extends ReadCommand {

    /**
     * The number of names per page. Even if all keys have the maximum length, a page stays within
     * the client's size limit for one result.
     */
    private static final int PAGE_NAMES = 1_000;

    @Parameters(
            arity = "0..1",
            paramLabel = "PREFIX",
            description = "A folder, or any beginning of keys. Default: the top level")
    private String prefix = "";

    @Option(
            names = "--delimiter",
            paramLabel = "TEXT",
            description = "What ends a folder's name. Default: /")
    private String delimiter = "/";

    @Override
    public Set<SharedOption> uses() {
        return EnumSet.allOf(SharedOption.class);
    }

    @Override
    protected int run(Kv store) throws IOException {
        ListQuery query =
                orUsageError(() -> ListQuery.of(bytes(prefix)).delimitedBy(bytes(delimiter)))
                        .limitedTo(PAGE_NAMES);
        while (true) {
            ListResult page = store.list(query);
            for (ListResult.Entry entry : page.entries()) streams().line(line(entry));
            if (!page.more()) return ExitCode.DONE;
            query = query.startingAfter(page.entries().getLast().name());
        }
    }

    private String line(ListResult.Entry entry) {
        if (!wantsJson()) return Text.escaped(entry.name());
        return Json.of(json -> json.field("name", entry.name()).field("folder", entry.isFolder()));
    }
}
