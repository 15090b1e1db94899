package io.quorate.client;

import com.google.protobuf.ByteString;

import io.quorate.client.internal.call.LoopTask;
import io.quorate.client.internal.route.RoutedCall;
import io.quorate.v1.RangeRequest;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/**
 * Collects the pages of a range read into one result: the keys, or their count. If the read breaks
 * off midway, the collection starts again.
 */
final class RangeCollector<T> implements RangeCall.Sink {

    private final BiFunction<RangePage, List<KeyValue>, T> result;
    private final Completion<? super T> completion;
    private final List<KeyValue> kvs = new ArrayList<>();
    private Optional<RangePage> last = Optional.empty();
    private long bytes;
    private ByteString revisions = ByteString.EMPTY;
    private Consumer<Token> onRevisions = token -> {};
    private Optional<RoutedCall<RangeCall>> call = Optional.empty();

    private RangeCollector(
            BiFunction<RangePage, List<KeyValue>, T> result, Completion<? super T> completion) {
        this.result = result;
        this.completion = completion;
    }

    static RangeCollector<RangeResult> ofKeys(Completion<? super RangeResult> completion) {
        return new RangeCollector<>(
                (last, kvs) -> new RangeResult(last.header(), kvs, last.more()), completion);
    }

    static RangeCollector<ListResult> ofFolders(
            ListQuery query, Completion<? super ListResult> completion) {
        return new RangeCollector<>(
                (last, kvs) -> ListResult.of(query.folders(), last, kvs), completion);
    }

    static RangeCollector<CountResult> ofCount(Completion<? super CountResult> completion) {
        return new RangeCollector<>(
                (last, kvs) -> new CountResult(last.header(), last.count(), last.more()),
                completion);
    }

    /** Makes a range across partitions pass the revisions that it shows to {@code to}. */
    RangeCollector<T> withRevisionsTo(Consumer<Token> to) {
        onRevisions = to;
        return this;
    }

    /** Creates the call that feeds this collector. Too large a range cancels the call. */
    LoopTask read(CallFactory calls, RangeRequest request) {
        call = Optional.of(calls.pages(request, this));
        return call.get();
    }

    @Override
    public void begun() {
        kvs.clear();
        bytes = 0;
    }

    @Override
    public void revisions(ByteString token) {
        revisions = token;
    }

    @Override
    public boolean page(RangePage page) {
        for (KeyValue kv : page.kvs()) bytes += kv.key().size() + kv.value().size();
        if (isTooLarge()) {
            call.ifPresent(RoutedCall::cancelFromOutside);
            return false;
        }
        kvs.addAll(page.kvs());
        if (page.last()) last = Optional.of(page);
        return false;
    }

    private boolean isTooLarge() {
        return bytes > Limits.GATHERED_BYTES_MAX;
    }

    /**
     * Delivers the collected range, after checking its size again. The call is cancelled when the
     * range grows too large, but the call may finish before the cancellation takes effect.
     */
    @Override
    public void ended() {
        onRevisions.accept(Token.of(revisions));
        if (isTooLarge()) completion.failed(tooLarge());
        else completion.succeeded(result.apply(last.orElseThrow(), List.copyOf(kvs)));
    }

    @Override
    public void failed(KvException why) {
        completion.failed(isTooLarge() ? tooLarge() : why);
    }

    private static KvException tooLarge() {
        return KvException.invalid(
                "the range holds more than "
                        + Limits.GATHERED_BYTES_MAX
                        + " bytes: read it by pages, or set a limit");
    }
}
