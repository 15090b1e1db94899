package io.quorate.core.command;

import io.quorate.core.store.RowReader;
import io.quorate.core.store.RowWriter;

/** The fields of a {@link Command.Load}: keyspace, source, base revision, step, and its fields. */
final class LoadCodec {

    private static final int BEGIN = 0;
    private static final int KEYS = 1;
    private static final int EVENTS = 2;
    private static final int LEASES = 3;
    private static final int FINISH = 4;
    private static final int LEASES_WITH_USERS = 5;

    private LoadCodec() {}

    static void write(RowWriter to, Command.Load load) {
        to.varint(load.keyspace()).text(load.source()).varint(load.base());
        switch (load.step()) {
            case LoadStep.Begin() -> to.unsignedByte(BEGIN);
            case LoadStep.BaseKeys(var keys) -> OutcomeCodec.write(to.unsignedByte(KEYS), keys);
            case LoadStep.Events(var events) ->
                    to.unsignedByte(EVENTS).list(events, event -> write(to, event));
            case LoadStep.Leases(var leases)
                    when !leases.stream().allMatch(LoadStep.SavedLease::isPlain) ->
                    to.unsignedByte(LEASES_WITH_USERS).list(leases, lease -> write(to, lease));
            case LoadStep.Leases(var leases) ->
                    to.unsignedByte(LEASES)
                            .list(leases, lease -> to.varint(lease.id()).varint(lease.ttlNanos()));
            case LoadStep.Finish(long revision) -> to.unsignedByte(FINISH).varint(revision);
        }
    }

    private static void write(RowWriter to, LoadStep.Event event) {
        to.varint(event.revision()).varint(event.position()).sized(event.key());
        to.optional(event.value(), to::sized).varint(event.lease());
    }

    private static void write(RowWriter to, LoadStep.SavedLease lease) {
        to.varint(lease.id()).varint(lease.ttlNanos()).varint(lease.user()).flag(lease.isOfKey());
    }

    static Command.Load read(RowReader from) {
        return new Command.Load(from.intVarint(), from.text(), from.varint(), step(from));
    }

    private static LoadStep step(RowReader from) {
        int step = from.unsignedByte();
        return switch (step) {
            case BEGIN -> new LoadStep.Begin();
            case KEYS -> new LoadStep.BaseKeys(OutcomeCodec.found(from));
            case EVENTS -> new LoadStep.Events(from.list(() -> event(from)));
            case LEASES ->
                    new LoadStep.Leases(
                            from.list(() -> new LoadStep.SavedLease(from.varint(), from.varint())));
            case LEASES_WITH_USERS -> new LoadStep.Leases(from.list(() -> lease(from)));
            case FINISH -> new LoadStep.Finish(from.varint());
            default -> throw from.malformed("has the unknown step " + step);
        };
    }

    private static LoadStep.SavedLease lease(RowReader from) {
        return new LoadStep.SavedLease(from.varint(), from.varint(), from.varint(), from.flag());
    }

    private static LoadStep.Event event(RowReader from) {
        return new LoadStep.Event(
                from.varint(),
                from.intVarint(),
                from.sized(),
                from.optional(from::sized),
                from.varint());
    }
}
