package io.quorate.adapter.http;

import java.util.concurrent.CompletionStage;

/** The authority of a cluster without users, which nobody has to ask. */
class UsersOff implements Authority {

    @Override
    public boolean areUsersOn() {
        return false;
    }

    @Override
    public CompletionStage<String> admit(Visitor visitor, Permission demand, String path) {
        throw new AssertionError("asked about " + path);
    }

    @Override
    public CompletionStage<String> signIn(Visitor visitor, String user, String password) {
        throw new AssertionError("asked to sign in " + user);
    }
}
