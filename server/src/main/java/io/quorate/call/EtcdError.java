package io.quorate.call;

import io.grpc.Status;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;

/** The errors of etcd. Its clients compare the texts, so they must match exactly. */
public enum EtcdError {
    NO_KEY(Code.INVALID_ARGUMENT, "key is not provided"),
    VALUE_PROVIDED(Code.INVALID_ARGUMENT, "value is provided"),
    LEASE_PROVIDED(Code.INVALID_ARGUMENT, "lease is provided"),
    KEY_NOT_FOUND(Code.INVALID_ARGUMENT, "key not found"),
    INVALID_SORT(Code.INVALID_ARGUMENT, "invalid sort option"),
    TOO_MANY_OPERATIONS(Code.INVALID_ARGUMENT, "too many operations in txn request"),
    DUPLICATE_KEY(Code.INVALID_ARGUMENT, "duplicate key given in txn request"),
    TOO_LARGE(Code.INVALID_ARGUMENT, "request is too large"),
    COMPACTED(Code.OUT_OF_RANGE, "mvcc: required revision has been compacted"),
    FUTURE_REVISION(Code.OUT_OF_RANGE, "mvcc: required revision is a future revision"),
    TTL_TOO_LARGE(Code.OUT_OF_RANGE, "too large lease TTL"),
    LEASE_NOT_FOUND(Code.NOT_FOUND, "requested lease not found"),
    LEASE_EXISTS(Code.FAILED_PRECONDITION, "lease already exists"),
    MEMBER_NOT_FOUND(Code.NOT_FOUND, "member not found"),
    NOT_LEADER(Code.FAILED_PRECONDITION, "not leader"),
    NOT_LEARNER(Code.FAILED_PRECONDITION, "can only promote a learner member"),
    BAD_TRANSFEREE(Code.FAILED_PRECONDITION, "bad leader transferee"),
    NO_SPACE(Code.RESOURCE_EXHAUSTED, "mvcc: database space exceeded"),
    TOO_MANY_REQUESTS(Code.RESOURCE_EXHAUSTED, "too many requests"),
    NO_LEADER(Code.UNAVAILABLE, "no leader"),
    TIMED_OUT(Code.UNAVAILABLE, "request timed out"),
    NO_ROOT(Code.FAILED_PRECONDITION, "root user does not exist"),
    ROOT_LACKS_ROLE(Code.FAILED_PRECONDITION, "root user does not have root role"),
    AUTH_OFF(Code.FAILED_PRECONDITION, "authentication is not enabled"),
    WRONG_PASSWORD(Code.INVALID_ARGUMENT, "authentication failed, invalid user ID or password"),
    NO_USER(Code.INVALID_ARGUMENT, "user name is empty"),
    USER_EXISTS(Code.FAILED_PRECONDITION, "user name already exists"),
    USER_NOT_FOUND(Code.FAILED_PRECONDITION, "user name not found"),
    ROLE_EXISTS(Code.FAILED_PRECONDITION, "role name already exists"),
    ROLE_NOT_FOUND(Code.FAILED_PRECONDITION, "role name not found"),
    ROLE_NOT_GRANTED(Code.FAILED_PRECONDITION, "role is not granted to the user"),
    PERMISSION_NOT_GRANTED(Code.FAILED_PRECONDITION, "permission is not granted to the role"),
    INVALID_TOKEN(Code.UNAUTHENTICATED, "invalid auth token"),
    DENIED(Code.PERMISSION_DENIED, "permission denied");

    private final Code code;
    private final String text;

    EtcdError(Code code, String text) {
        this.code = code;
        this.text = text;
    }

    public Status status() {
        return code.toStatus().withDescription("etcdserver: " + text);
    }

    public boolean is(Status status) {
        return status().getDescription().equals(status.getDescription());
    }

    public StatusRuntimeException exception() {
        return status().asRuntimeException();
    }
}
