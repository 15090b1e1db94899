package io.quorate.deploy.overload;

import com.google.protobuf.Message;

import io.grpc.MethodDescriptor;

import java.util.List;

/** What a call sends: one request, or a stream of them. */
record CallSpec(MethodDescriptor<?, ?> method, List<Message> requests) {

    /** The size that a member certainly accepts. It reads a little more. */
    private static final int FRAME_BYTES_MAX = (1 << 20) + (64 << 10);

    /** Whether a request has too many bytes. */
    boolean exceedsAFrame() {
        return requests.stream().anyMatch(request -> request.getSerializedSize() > FRAME_BYTES_MAX);
    }

    /** About what the requests take, in KiB. */
    int kibibytes() {
        return requests.stream().mapToInt(Message::getSerializedSize).sum() >> 10;
    }

    /** The method, and the bytes of each request. */
    @Override
    public String toString() {
        return method.getFullMethodName()
                + requests.stream().map(Message::getSerializedSize).toList();
    }
}
