package io.quorate.deploy.chaos;

import java.util.List;

/** No packet passes between one member and some others until this is closed. Clients reach all. */
final class Cut implements AutoCloseable {

    private final Member one;
    private final List<Member> others;

    Cut(Member one, List<Member> others) {
        this.one = one;
        this.others = others;
        for (Member other : others) {
            one.deafenTo(other);
            other.deafenTo(one);
        }
    }

    @Override
    public void close() {
        for (Member other : others) {
            one.hearAgain(other);
            other.hearAgain(one);
        }
    }
}
