package io.quorate.cli.txn;

import io.quorate.cli.base.Arguments;
import io.quorate.cli.base.ByteOrderMark;
import io.quorate.cli.kv.WriteCommand;
import io.quorate.cli.output.ExitCode;
import io.quorate.cli.output.Json;
import io.quorate.cli.output.Text;
import io.quorate.client.Header;
import io.quorate.client.KeyValue;
import io.quorate.client.Kv;
import io.quorate.client.MultiTxn;
import io.quorate.client.MultiTxnResult;
import io.quorate.client.Txn;
import io.quorate.client.TxnResult;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

@Command(
        name = "txn",
        description = "Does several operations as one change, depending on compares.",
        footer = {
            "",
            "The transaction is the argument or, without one, standard input:",
            "  if COMPARE; COMPARE; ... then OPERATION; OPERATION; ... else OPERATION; ...",
            "A new line separates like a semicolon, and '#' begins a comment. If all compares",
            "hold, the 'then' part is done, else the 'else' part. You can leave out any part.",
            "",
            "Compares, where = can also be !=, < or >:",
            "  value(K) = V      the value of key K",
            "  version(K) = N    how many times K was written since it was created",
            "  create(K) = N     the revision that created K",
            "  mod(K) = N        the revision that last changed K",
            "  lease(K) = N      the lease that K is attached to",
            "  exists(K)         absent(K)",
            "Operations; each sees the effects of those before it:",
            "  put K V           put --lease ID K V",
            "  get K             range START END     range --prefix P",
            "  delete K          delete START END    delete --prefix P",
            "'range' also takes --limit N, --sort-by WHAT and --order asc|desc, as 'kvctl range'",
            "does. Write them before START or --prefix.",
            "",
            "Put words with spaces in '...' or \"...\". In \"...\", \\n, \\r, \\t, \\\", \\\\ and",
            "\\xNN are escapes. Quote 'then' and 'else' where they are a key or a value.",
            "",
            "A transaction across keyspaces has a part for each, which begins with 'in KEYSPACE:'",
            "after a new line or a semicolon. If all compares hold, all parts are done, and else",
            "none. It has no 'else', no --lease and no --fence.",
            "",
            "The exit code is 0 if the 'then' part was done, and 6 if the 'else' part was done.",
            "",
            "Examples:",
            "  kvctl txn 'if absent(owner) then put owner me else get owner'",
            "  kvctl txn 'put a 1; put b 2'        two keys at one revision",
            "  kvctl txn --session mine 'put a 3'  as part of a session",
            "  kvctl txn 'in stock: if mod(pen) = 7 then put pen 4; in orders: put 17 pen'",
            "  kvctl txn < transaction.txt"
        })
public final class TxnCommand extends WriteCommand {

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "TRANSACTION",
            description = "The transaction. Default: standard input")
    private Optional<String> text;

    @Override
    protected int run(Kv store) throws IOException {
        String given = text();
        try {
            Optional<MultiTxn> parts = TxnParser.readParts(given);
            return parts.isPresent() ? run(store, parts.get()) : run(store, TxnParser.read(given));
        } catch (TxnParser.SyntaxException unreadable) {
            throw usageError(unreadable.getMessage());
        }
    }

    private int run(Kv store, MultiTxn txn) throws IOException {
        rejectOptions("on a transaction with parts", "--fence");
        if (isGiven("--keyspace"))
            throw usageError("--keyspace has no effect on a transaction with parts");
        MultiTxnResult result = store.txn(txn);
        if (wantsJson()) printJson(json -> fields(json, result));
        else print(result);
        return result.succeeded() ? ExitCode.DONE : ExitCode.COMPARE_FAILED;
    }

    private void print(MultiTxnResult result) throws IOException {
        Optional<String> failed =
                result.failed().map(it -> "compare " + (it.index() + 1) + " in " + it.keyspace());
        streams().line(failed.map(it -> "failure: " + it + " does not hold").orElse("success"));
        for (var part : result.headers().entrySet()) {
            streams().line("in " + part.getKey() + ": revision " + part.getValue().revision());
            if (result.succeeded()) print(result.in(part.getKey()).results());
        }
    }

    private static void fields(Json json, MultiTxnResult result) {
        json.field("succeeded", result.succeeded());
        if (result.failed().isPresent()) {
            var failed = result.failed().get();
            json.field("failed_keyspace", failed.keyspace())
                    .field("failed_compare", failed.index() + 1);
        }
        json.objects("parts", result.headers().keySet(), keyspace -> part(json, result, keyspace));
        json.header(result.header());
    }

    private static void part(Json json, MultiTxnResult result, String keyspace) {
        Header header = result.headers().get(keyspace);
        json.field("keyspace", keyspace)
                .field("group", header.group())
                .field("revision", header.revision());
        if (result.succeeded()) results(json, result.in(keyspace).results());
    }

    private int run(Kv store, Txn txn) throws IOException {
        if (txn.equals(Txn.when())) throw usageError("the transaction is empty");
        Optional<TxnResult> decided = runTxn(store, txn);
        if (decided.isEmpty()) return ExitCode.OUTCOME_UNKNOWN;
        TxnResult result = decided.get();
        if (wantsJson()) {
            printJson(json -> branch(json, result.branch()).header(result.header()));
        } else {
            String done = result.succeeded() ? "success" : "failure";
            streams().line(done + ", revision " + result.header().revision());
            print(result.results());
        }
        return result.succeeded() ? ExitCode.DONE : ExitCode.COMPARE_FAILED;
    }

    private String text() throws IOException {
        if (text.isPresent()) return text.get();
        if (streams().inIsTerminal()) printNote("type the transaction, and then Ctrl-D.");
        return Arguments.string(ByteOrderMark.strip(streams().in().readAllBytes()));
    }

    private void print(List<TxnResult.Each> results) throws IOException {
        for (TxnResult.Each each : results) {
            switch (each) {
                case TxnResult.Put _ -> streams().line("stored");
                case TxnResult.Deleted deleted -> streams().line("deleted " + deleted.count());
                case TxnResult.Read read -> {
                    streams().line("found " + read.kvs().size());
                    for (KeyValue kv : read.kvs()) streams().line(Text.pair(kv.key(), kv.value()));
                }
                case TxnResult.Branch nested -> print(nested.results());
            }
        }
    }

    private static Json branch(Json json, TxnResult.Branch branch) {
        return results(json.field("succeeded", branch.succeeded()), branch.results());
    }

    private static Json results(Json json, List<TxnResult.Each> results) {
        return json.objects("results", results, result -> fields(json, result));
    }

    private static void fields(Json json, TxnResult.Each result) {
        switch (result) {
            case TxnResult.Put _ -> json.field("operation", "put");
            case TxnResult.Deleted deleted ->
                    json.field("operation", "delete").field("deleted", deleted.count());
            case TxnResult.Read read ->
                    json.field("operation", "read").objects("kvs", read.kvs(), json::fields);
            case TxnResult.Branch nested -> branch(json.field("operation", "txn"), nested);
        }
    }
}
