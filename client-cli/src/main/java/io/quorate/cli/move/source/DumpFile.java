package io.quorate.cli.move.source;

import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.io.JsonEOFException;

import io.quorate.cli.move.source.MoveException.Why;
import io.quorate.client.Bytes;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import java.util.zip.ZipException;

/**
 * A dump in a file. An import reads it twice: first to check it, so that a corrupt dump changes no
 * key, and then to store the keys.
 */
public final class DumpFile implements Source {

    private static final String NO_HEADER =
            ", line 1: this is neither JSON nor a header that names the columns key and value; for"
                    + " two columns without a header, give --format csv or --format tsv";

    private final String name;
    private final FileChannel file;
    private final DumpFormat format;
    private final CRC32C checksum = new CRC32C();
    private long checked;
    private long etcdRevision;
    private long toSkip;

    private DumpFile(String name, FileChannel file, DumpFormat format) {
        this.name = name;
        this.file = file;
        this.format = format;
    }

    /** Opens a file or a named pipe. A pipe is copied into the directory {@code temporary}. */
    public static DumpFile of(Path path, DumpFormat format, Path temporary) throws IOException {
        if (Files.notExists(path)) throw new MoveException(Why.NO_FILE, "there is no file " + path);
        if (Files.isRegularFile(path)) {
            return new DumpFile(path.toString(), FileChannel.open(path), format);
        }
        try (InputStream pipe = Files.newInputStream(path)) {
            return copyOf(path.toString(), pipe, format, temporary);
        }
    }

    /** Copies a stream to an unlinked temporary file, which disappears with the process. */
    public static DumpFile copyOf(String name, InputStream in, DumpFormat format, Path temporary)
            throws IOException {
        Path path = Files.createTempFile(temporary, "kvctl-import", "");
        var copy = FileChannel.open(path, READ, WRITE, DELETE_ON_CLOSE);
        try {
            in.transferTo(Channels.newOutputStream(copy));
            return new DumpFile(name, copy, format);
        } catch (IOException failed) {
            copy.close();
            String what = name + " could not be copied to " + temporary + " (TMPDIR): ";
            throw new IOException(what + failed.getMessage(), failed);
        }
    }

    @Override
    public Checked check(BooleanSupplier isInterrupted) throws IOException {
        parse(_ -> MoveException.check(isInterrupted));
        checked = checksum.getValue();
        return new Checked(
                format + " dump of " + file.size() + " bytes, CRC " + checked, 0, etcdRevision);
    }

    @Override
    public List<String> read(Bytes prefix, Position after, Entry.Sink sink) throws IOException {
        Bytes end = prefix.prefixEnd();
        toSkip = after.entries();
        List<String> warnings =
                parse(entry -> {
                    if (entry.key().compareTo(prefix) < 0) return;
                    if (!end.isEmpty() && entry.key().compareTo(end) >= 0) return;
                    if (toSkip > 0) toSkip--;
                    else sink.accept(entry);
                });
        if (checksum.getValue() != checked) throw invalid(" changed while kvctl read it");
        return warnings;
    }

    private List<String> parse(Entry.Sink sink) throws IOException {
        checksum.reset();
        var in =
                new CheckedInputStream(Channels.newInputStream(file.position(0)), checksum) {
                    // Do not close the file: the import reads it more than once.
                    @Override
                    public void close() {}
                };
        try {
            return parse(new DumpText(in), sink);
        } catch (ZipException | EOFException damaged) {
            throw invalid(" is a gzip file that is damaged or cut off");
        }
    }

    private List<String> parse(DumpText text, Entry.Sink sink) throws IOException {
        Optional<String> other = text.otherFormat();
        if (other.isPresent()) throw invalid(" is " + other.get());
        String head = text.head();
        if (!isTable(head)) {
            try (JsonParser json = JsonInput.of(text.reader(format))) {
                return parse(json, sink);
            }
        }
        CsvLayout layout = CsvLayout.of(head, format).orElseThrow(() -> invalid(NO_HEADER));
        if (layout.isBelowAPair(head, format)) {
            throw invalid(", line " + layout.headerLine() + ": " + CsvDump.DOUBTFUL_HEADER);
        }
        try {
            return new CsvDump(name, layout, sink).read(text.reader(format));
        } catch (CharacterCodingException notText) {
            throw invalid(" is not UTF-8; save it as \"CSV UTF-8\"");
        }
    }

    private boolean isTable(String head) {
        if (head.isBlank()) return false;
        return switch (format) {
            case AUTO -> "{[".indexOf(head.stripLeading().charAt(0)) < 0;
            case CSV, TSV -> true;
            case QUORATE, ETCD, CONSUL, REDIS -> false;
        };
    }

    private List<String> parse(JsonParser json, Entry.Sink sink) throws IOException {
        try {
            // Even an empty store's dump has content, so empty input means that the dump failed.
            if (json.nextToken() == null) throw invalid(" is empty");
            if (format != DumpFormat.REDIS) {
                var dump = new ObjectDump(json, format, sink);
                List<String> warnings = dump.read();
                etcdRevision = dump.etcdRevision();
                return warnings;
            }
            new RedisDump(json, sink).read();
            return List.of();
        } catch (JsonProcessingException wrong) {
            throw invalid(line(json) + ": " + words(wrong));
        } catch (CharacterCodingException notText) {
            throw invalid(
                    line(json)
                            + " or later: the bytes are not UTF-8; save the file as UTF-8, or give"
                            + " --format redis for a dump of Redis");
        }
    }

    private static String line(JsonParser json) {
        return ", line " + json.currentLocation().getLineNr();
    }

    /** Jackson's error message, without hints about its settings and without control characters. */
    private static String words(JsonProcessingException wrong) {
        if (wrong instanceof JsonEOFException) return "the JSON is cut off";
        return wrong.getOriginalMessage()
                .replaceAll(
                        ", from `[^`]*`| \\((for \\w+ starting|not recognized).*|: enable `.*", "")
                .replaceAll("\\p{Cc}", "?");
    }

    private MoveException invalid(String problem) {
        return new MoveException(Why.NOT_SOUND, name + problem);
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
