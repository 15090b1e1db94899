package io.quorate.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorate.call.GrpcErrors;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/** How many guesses of a password may wait for their slow hash. The test is the event loop. */
@Timeout(60)
final class PasswordsTest {

    private final BlockingQueue<Runnable> loop = new LinkedBlockingQueue<>();
    private final Passwords passwords = new Passwords(loop::add, () -> 0, 1);
    private final List<String> answers = new ArrayList<>();

    @AfterEach
    void stop() {
        passwords.stop();
    }

    @Test
    void anAddressWithTooManyWaitingGuessesIsRefusedAndOthersAreNot() throws Exception {
        for (int i = 0; i < Passwords.WAITING_PER_ADDRESS_MAX; i++) guess("wrong" + i, "192.0.2.1");
        assertEquals(List.of(), answers);
        guess("one too many", "192.0.2.1");
        guess("another", "192.0.2.2");
        assertEquals(List.of("OVERLOADED"), answers);

        answers.clear();
        int waiting = Passwords.WAITING_PER_ADDRESS_MAX + 1;
        for (int i = 0; i < waiting; i++) loop.take().run();
        assertEquals(Collections.nCopies(waiting, "UNAUTHENTICATED"), answers);
    }

    private void guess(String password, String address) {
        passwords.check(
                Optional.empty(),
                "ann",
                password,
                address,
                why -> answers.add(GrpcErrors.detailOf(why).getReason().name()),
                user -> answers.add(user.name()));
    }
}
