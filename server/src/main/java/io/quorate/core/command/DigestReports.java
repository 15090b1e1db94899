package io.quorate.core.command;

import io.quorate.core.Bytes;
import io.quorate.core.NodeId;
import io.quorate.core.command.DigestReport.Said;
import io.quorate.core.command.DigestReport.Weight;
import io.quorate.core.store.RowReader;
import io.quorate.core.store.RowWriter;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * All members' reports on their states after one entry.
 *
 * @param index the entry's index; 0 if there are no reports yet
 * @param all one report for each member
 */
public record DigestReports(long index, List<DigestReport> all) {

    /** No reports yet. */
    public static final DigestReports NONE = new DigestReports(0, List.of());

    private static final int SILENT = 0;
    private static final int DAMAGED = 1;
    private static final int COMES = 2;

    /** Corrupt, followed by the digest that the state should have. */
    private static final int DAMAGED_AND_KEPT = 3;

    private static final int LEARNER = 4;

    void write(RowWriter to) {
        to.varint(index).varint(all.size());
        for (DigestReport report : all) {
            int flags = report.weight() == Weight.LEARNER ? LEARNER : 0;
            to.sized(Bytes.utf8(report.node().name()));
            switch (report.said()) {
                case Said.Silent _ -> to.unsignedByte(flags | SILENT);
                case Said.Damaged(Optional<Said.Comes> kept) -> {
                    if (kept.isEmpty()) to.unsignedByte(flags | DAMAGED);
                    else write(to.unsignedByte(flags | DAMAGED_AND_KEPT), kept.get());
                }
                case Said.Comes comes -> write(to.unsignedByte(flags | COMES), comes);
            }
        }
    }

    private static void write(RowWriter to, Said.Comes comes) {
        to.varint(comes.revision()).raw(comes.digest().encode());
    }

    /**
     * The same reports in the form that releases with only the first {@link ClusterVersion} can
     * read.
     */
    public DigestReports inTheFirstForm() {
        return new DigestReports(
                index,
                all.stream()
                        .map(
                                report ->
                                        report.said() instanceof Said.Damaged
                                                ? new DigestReport(
                                                        report.node(),
                                                        report.weight(),
                                                        new Said.Damaged())
                                                : report)
                        .toList());
    }

    static DigestReports read(RowReader from) {
        long index = from.varint();
        int count = from.intVarint();
        List<DigestReport> all = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            NodeId node = node(from);
            int flags = from.unsignedByte();
            Weight weight = (flags & LEARNER) == 0 ? Weight.VOTER : Weight.LEARNER;
            all.add(new DigestReport(node, weight, said(from, flags & ~LEARNER)));
        }
        return new DigestReports(index, all);
    }

    static NodeId node(RowReader from) {
        var name = new String(from.sized().toArray(), StandardCharsets.UTF_8);
        if (!NodeId.isValid(name)) throw from.broken("names the node '" + name + "'");
        return new NodeId(name);
    }

    private static Said said(RowReader from, int code) {
        return switch (code) {
            case SILENT -> new Said.Silent();
            case DAMAGED -> new Said.Damaged();
            case COMES -> comes(from);
            case DAMAGED_AND_KEPT -> new Said.Damaged(Optional.of(comes(from)));
            default -> throw from.broken("has the unknown report " + code);
        };
    }

    private static Said.Comes comes(RowReader from) {
        return new Said.Comes(from.varint(), Digest.decode(from.take(Digest.BYTES)));
    }
}
