package io.quorate.auth.audit;

/**
 * The keyspace, keys or other objects that a request names, as written in the audit log. It holds
 * nothing else of the request.
 *
 * @param fields as {@link JsonFields} writes them
 */
record RequestSubject(String fields) {

    /** The empty subject, for a call that was refused before its request was read. */
    static final RequestSubject NONE = new RequestSubject("");

    static RequestSubject of(Object request) {
        return new RequestSubject(JsonFields.of(json -> new SubjectWriter(json).write(request)));
    }
}
