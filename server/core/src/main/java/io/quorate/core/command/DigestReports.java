package io.quorate.core.command;

import io.quorate.core.NodeId;
import io.quorate.core.command.DigestReport.Result;
import io.quorate.core.command.DigestReport.Weight;
import io.quorate.core.store.RowReader;
import io.quorate.core.store.RowWriter;

import java.util.List;
import java.util.Optional;

/** All members' state hashes at one log index. The index is 0 before the first comparison. */
public record DigestReports(long index, List<DigestReport> all) {

    public static final DigestReports NONE = new DigestReports(0, List.of());

    private static final int MISSING = 0;
    private static final int CORRUPT = 1;
    private static final int COMPUTED = 2;

    /** The type tag of an encoded corruption report that includes the expected digest. */
    private static final int CORRUPT_WITH_EXPECTED = 3;

    private static final int LEARNER = 4;

    void write(RowWriter to) {
        to.varint(index).varint(all.size());
        for (DigestReport report : all) {
            int flags = report.weight() == Weight.LEARNER ? LEARNER : 0;
            to.node(report.node());
            switch (report.result()) {
                case Result.Missing _ -> to.unsignedByte(flags | MISSING);
                case Result.Corrupt(Optional<Result.Computed> expected) -> {
                    if (expected.isEmpty()) to.unsignedByte(flags | CORRUPT);
                    else write(to.unsignedByte(flags | CORRUPT_WITH_EXPECTED), expected.get());
                }
                case Result.Computed computed -> write(to.unsignedByte(flags | COMPUTED), computed);
            }
        }
    }

    private static void write(RowWriter to, Result.Computed computed) {
        to.varint(computed.revision()).raw(computed.digest().encode());
    }

    /** These reports without the expected digests, which cluster version 1 cannot decode. */
    public DigestReports inVersion1Format() {
        return new DigestReports(index, all.stream().map(DigestReports::withoutExpected).toList());
    }

    private static DigestReport withoutExpected(DigestReport report) {
        if (!(report.result() instanceof Result.Corrupt)) return report;
        return new DigestReport(report.node(), report.weight(), new Result.Corrupt());
    }

    static DigestReports read(RowReader from) {
        return new DigestReports(from.varint(), from.list(() -> report(from)));
    }

    private static DigestReport report(RowReader from) {
        NodeId node = from.node();
        int flags = from.unsignedByte();
        Weight weight = (flags & LEARNER) == 0 ? Weight.VOTER : Weight.LEARNER;
        return new DigestReport(node, weight, readResult(from, flags & ~LEARNER));
    }

    private static Result readResult(RowReader from, int code) {
        return switch (code) {
            case MISSING -> new Result.Missing();
            case CORRUPT -> new Result.Corrupt();
            case COMPUTED -> computed(from);
            case CORRUPT_WITH_EXPECTED -> new Result.Corrupt(Optional.of(computed(from)));
            default -> throw from.malformed("has the unknown report " + code);
        };
    }

    private static Result.Computed computed(RowReader from) {
        return new Result.Computed(from.varint(), Digest.decode(from.take(Digest.BYTES)));
    }
}
