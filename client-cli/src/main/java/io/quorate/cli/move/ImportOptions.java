package io.quorate.cli.move;

import io.quorate.cli.base.Subcommand;
import io.quorate.cli.move.source.DumpFile;
import io.quorate.cli.move.source.DumpFormat;
import io.quorate.cli.move.source.EtcdAccess;
import io.quorate.cli.move.source.EtcdSource;
import io.quorate.cli.move.source.Source;
import io.quorate.cli.output.FileErrors;
import io.quorate.cli.output.Streams;
import io.quorate.client.Bytes;

import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/** Where an import gets its keys: from a file, from standard input or from etcd. */
final class ImportOptions {

    @Parameters(
            arity = "0..1",
            paramLabel = "FILE",
            description =
                    "The dump: JSON, or CSV or TSV with the columns key and value. In UTF-8 or"
                            + " UTF-16, also in gzip. Default: standard input")
    private Optional<Path> file;

    @Option(
            names = "--format",
            paramLabel = "NAME",
            defaultValue = "auto",
            description =
                    "Who wrote the dump: ${COMPLETION-CANDIDATES}. The default, auto, recognizes"
                            + " all but Redis, and tables without a header.")
    private DumpFormat format;

    @Mixin private EtcdOptions etcdOptions;

    /** How to reach etcd, if it is the source. Set by {@code check}. */
    private Optional<EtcdAccess> etcd = Optional.empty();

    void check(Subcommand command, Streams streams) {
        etcd = etcdOptions.access(command);
        boolean isMissing = file.isEmpty() && etcd.isEmpty() && streams.inIsTerminal();
        if (isMissing || (file.isPresent() && etcd.isPresent())) {
            throw command.usageError("give either FILE or --from-etcd HOST:PORT");
        }
        if (etcd.isPresent()) command.rejectOptions("with --from-etcd", "--format");
    }

    Source open(Streams streams, Bytes prefix, Duration timeout) throws IOException {
        if (etcd.isPresent()) return new EtcdSource(etcd.get(), prefix, timeout);
        Path temporary = streams.temporaryDirectory();
        Path path = file.orElse(MoveCommand.STANDARD_STREAM);
        if (path.equals(MoveCommand.STANDARD_STREAM)) {
            return DumpFile.copyOf("standard input", streams.in(), format, temporary);
        }
        FileErrors.checkIsNoDirectory(path);
        return DumpFile.of(path, format, temporary);
    }
}
