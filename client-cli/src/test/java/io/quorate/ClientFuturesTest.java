package io.quorate;

import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import com.tngtech.archunit.lang.syntax.ArchRuleDefinition;

import io.quorate.client.KvClient;

import org.junit.jupiter.api.Test;

import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** No public method hands out a future whose stages would run on the event loop. */
final class ClientFuturesTest {

    private static final ArchCondition<JavaMethod> RESPONSE_A_USER_FUTURE =
            new ArchCondition<>("answer a UserFuture") {
                @Override
                public void check(JavaMethod method, ConditionEvents events) {
                    boolean isKept = makesOne(method, new HashSet<>());
                    events.add(new SimpleConditionEvent(method, isKept, method.getFullName()));
                }
            };

    /** Whether it makes one, or another method of its class that it calls does. */
    private static boolean makesOne(JavaMethod method, Set<JavaMethod> seen) {
        if (!seen.add(method)) return false;
        return method.getMethodCallsFromSelf().stream()
                .anyMatch(call ->
                        Set.of("userFuture", "readFuture").contains(call.getTarget().getName())
                                || call.getTargetOwner().getSimpleName().equals("UserFuture")
                                || call.getTarget()
                                        .resolveMember()
                                        .filter(to -> isOfTheApi(method, to))
                                        .filter(to -> makesOne(to, seen))
                                        .isPresent());
    }

    private static boolean isOfTheApi(JavaMethod method, JavaMethod called) {
        return called.getRawReturnType().isAssignableTo(CompletableFuture.class)
                && (called.getOwner().equals(method.getOwner())
                        || called.getModifiers().contains(JavaModifier.PUBLIC));
    }

    @Test
    void publicMethodsAnswerFuturesThatCompleteOnTheExecutor() {
        ArchRuleDefinition.methods()
                .that()
                .arePublic()
                .and()
                .haveRawReturnType(CompletableFuture.class)
                .and()
                .areDeclaredInClassesThat()
                .arePublic()
                .and()
                .areDeclaredInClassesThat()
                .areNotInterfaces()
                .should(RESPONSE_A_USER_FUTURE)
                .check(new ClassFileImporter().importPackagesOf(KvClient.class));
    }
}
