package io.quorate.transport;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.quorate.v1.KvGrpc;
import io.quorate.v1.PutRequest;
import io.quorate.v1.PutResponse;

import java.util.ArrayList;
import java.util.List;

/** A put that notes what it is sent, and each time that it is closed. */
public final class RecordingServerCall extends ServerCall<PutRequest, PutResponse> {

    public final List<Status.Code> ends = new ArrayList<>();
    public int sent;

    @Override
    public void close(Status status, Metadata trailers) {
        ends.add(status.getCode());
    }

    @Override
    public MethodDescriptor<PutRequest, PutResponse> getMethodDescriptor() {
        return KvGrpc.getPutMethod();
    }

    @Override
    public boolean isCancelled() {
        return false;
    }

    @Override
    public void request(int messages) {}

    @Override
    public void sendHeaders(Metadata headers) {}

    @Override
    public void sendMessage(PutResponse response) {
        sent++;
    }
}
