package io.quorate.cli.move;

import io.quorate.cli.base.Subcommand;
import io.quorate.cli.move.source.DumpFile;
import io.quorate.cli.move.source.DumpFormat;
import io.quorate.cli.move.source.EtcdSource;
import io.quorate.cli.move.source.Source;
import io.quorate.cli.output.FileErrors;
import io.quorate.cli.output.Streams;
import io.quorate.client.HostPort;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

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

    @Option(
            names = "--from-etcd",
            paramLabel = "HOST:PORT",
            converter = EtcdAddress.class,
            description = "Copy a running etcd at one revision, with the times of its leases.")
    private Optional<HostPort> etcd;

    /** Takes an address also as etcdctl does. */
    static final class EtcdAddress implements ITypeConverter<HostPort> {
        @Override
        public HostPort convert(String address) {
            if (address.startsWith("https://")) {
                throw new TypeConversionException(
                        "kvctl has no TLS: import etcdctl's dump instead");
            }
            try {
                return HostPort.parse(address.replaceAll("^http://|/$", ""));
            } catch (IllegalArgumentException wrong) {
                throw new TypeConversionException(wrong.getMessage());
            }
        }
    }

    void check(Subcommand command, Streams streams) {
        boolean isMissing = file.isEmpty() && etcd.isEmpty() && streams.inIsTerminal();
        if (isMissing || (file.isPresent() && etcd.isPresent())) {
            throw command.usageError("give either FILE or --from-etcd HOST:PORT");
        }
        if (etcd.isPresent()) command.rejectOptions("with --from-etcd", "--format");
    }

    Source open(Streams streams, Duration timeout) throws IOException {
        if (etcd.isPresent()) return new EtcdSource(etcd.get(), timeout);
        String named = streams.environment().getOrDefault("TMPDIR", "");
        Path temporary = Path.of(named.isEmpty() ? System.getProperty("java.io.tmpdir") : named);
        Path path = file.orElse(MoveCommand.STANDARD_STREAM);
        if (path.equals(MoveCommand.STANDARD_STREAM)) {
            return DumpFile.copyOf("standard input", streams.in(), format, temporary);
        }
        FileErrors.checkIsNoDirectory(path);
        return DumpFile.of(path, format, temporary);
    }
}
