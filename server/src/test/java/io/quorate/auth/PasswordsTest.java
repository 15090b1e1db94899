package io.quorate.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.call.GrpcErrors;
import io.quorate.core.access.User;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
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

    @Test
    void anAddressGetsThePlacesOfItsAnsweredSignInsBack() throws Exception {
        for (int i = 0; i < Passwords.WAITING_PER_ADDRESS_MAX; i++) {
            String hash = Secrets.hashPassword("right", 1);
            var ann = new User(2, "ann", 0, hash, new TreeMap<>(), new TreeSet<>(), User.NO_HOME);
            check(Optional.of(ann), "right", "192.0.2.1");
        }
        for (int i = 0; i < Passwords.WAITING_PER_ADDRESS_MAX; i++) loop.take().run();
        answers.clear();

        guess("wrong", "192.0.2.1");

        assertEquals(List.of(), answers, "the guess waits for its hash");
    }

    @Test
    void aNewPasswordIsHashedUnlessItIsEmptyOrTooLong() throws Exception {
        String longest = "x".repeat(1_024);
        for (String password : List.of("", longest + "x", longest))
            passwords.hash(
                    password,
                    why -> answers.add(GrpcErrors.detailOf(why).getReason().name()),
                    answers::add);
        assertEquals(List.of("", "INVALID"), answers);

        loop.take().run();

        assertTrue(Secrets.matches(longest, answers.getLast()));
        assertTrue(Secrets.whyInvalidPassword("").isPresent());
    }

    /** A cheaper hash would tell by its time which users exist. */
    @Test
    void theHashOfNoPasswordHasTheMethodAndRoundsOfARealOne() {
        for (String hash : List.of(Secrets.hashPassword("right", 3), Secrets.hashOfNoPassword(3)))
            assertTrue(hash.startsWith("pbkdf2-sha256$3$"), hash);
    }

    private void guess(String password, String address) {
        check(Optional.empty(), password, address);
    }

    private void check(Optional<User> ann, String password, String address) {
        passwords.check(
                ann,
                "ann",
                password,
                address,
                why -> answers.add(GrpcErrors.detailOf(why).getReason().name()),
                user -> answers.add(user.name()));
    }
}
