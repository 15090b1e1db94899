package io.quorate.adapter.grpc.audit;

/**
 * What a request names, as it stands in the audit log. It holds nothing else of the request.
 *
 * @param fields as {@link JsonFields} writes them
 */
record RequestSubject(String fields) {

    /** Of a call that was refused before its request was read. */
    static final RequestSubject NONE = new RequestSubject("");

    static RequestSubject of(Object request) {
        return new RequestSubject(JsonFields.of(json -> new SubjectWriter(json).write(request)));
    }
}
